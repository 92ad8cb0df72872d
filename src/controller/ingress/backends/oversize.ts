// What an Ingress gives up if its backends exceed the size limit. Canaries and lists of hosts depend on other objects,
// so they are reduced with a warning. Access rules are never reduced: the Ingress is denied, or else answers 403.
import { type SafeText, sortBy } from 'rendergate';
import { annotationField, type Settings } from '../../annotations/table.js';
import type { Backend, Policy } from '../../backend/model.js';
import type { BackendWriter } from '../../backend/writer.js';
import { rejectAccessRule, warn } from '../../common/instance.js';
import { largest } from '../../common/search.js';
import type { BackendDraft } from './draft.js';
import { rejectMessageRules } from './messages.js';
import type { IngressInstance, IngressPlan } from '../types.js';

/** @param build Turns drafts into backends. */
export function writeReduced(
  instance: IngressInstance,
  plan: IngressPlan,
  settings: Settings,
  writer: BackendWriter<Backend>,
  given: BackendDraft[],
  build: (drafts: BackendDraft[]) => Backend[],
): SafeText {
  const drafts = given.map((draft, index) => withOwnHosts(plan, draft, index));
  const withCanary = sortBy(
    drafts.filter(({ canaries }) => canaries.length > 0),
    ({ routes, canaries }) => routes.length + canaries.length,
  );
  const keepingCanaries = (count: number) => (): Backend[] => {
    const dropped = new Set(withCanary.slice(count));
    return build(drafts.map((draft) => (dropped.has(draft) ? withoutCanaries(instance, draft) : draft)));
  };
  if (writer.fits(keepingCanaries(0)))
    return writer.write(keepingCanaries(largest(0, withCanary.length, (count) => writer.fits(keepingCanaries(count)))));

  const reduced = (): Backend[] => build(redirectingAll(instance, drafts).map((one) => withoutCanaries(instance, one)));
  const written = writer.tryWrite(reduced);
  if (written) return written;

  // The culprit is the first kind of rule without which the others fit.
  const culprits: [omitted: Policy, reject: () => void][] = [
    [{ clientCertificates: undefined }, () => rejectClientAuth(instance)],
    [{ fixedResponses: [], requestHeaders: [], responseHeaders: [] }, () => rejectMessageRules(instance, settings)],
    [{ sourceRanges: undefined }, () => rejectSourceRanges(instance, settings)],
  ];
  const omitted: Policy = {};
  const without = (): Backend[] => reduced().map((one) => ({ ...one, policy: { ...one.policy, ...omitted } }));
  const [, reject] = culprits.find(([fields]) => Object.assign(omitted, fields) && writer.fits(without)) ?? [];
  // The engine's fault names the field.
  if (!reject) return writer.write(reduced);
  reject();
  return writer.write(() => build(drafts.map((draft) => (draft.solver ? draft : blocked(draft)))));
}

/** Otherwise every backend lists all hosts, so that moving a path between backends needs no reload. */
function withOwnHosts({ fallback, hosts }: IngressPlan, draft: BackendDraft, index: number): BackendDraft {
  if (fallback === index) return draft;
  const unreachable = new Set(
    hosts.filter(({ routes }) => !routes.some(({ backend }) => backend === index)).map(({ host }) => host),
  );
  const toHttps = draft.toHttps === true || draft.toHttps.filter((host) => !unreachable.has(host));
  const clientAuth = draft.clientAuth
    .filter(({ site }) => site === undefined || !unreachable.has(site))
    .map((rule) => ({ ...rule, hosts: rule.hosts.filter((host) => host.startsWith('*') || !unreachable.has(host)) }));
  const secured = draft.loginRedirect?.hosts?.filter((host) => host.startsWith('*') || !unreachable.has(host));
  const loginRedirect = secured ? (secured.length > 0 ? { hosts: secured } : undefined) : draft.loginRedirect;
  return { ...draft, toHttps, loginRedirect, clientAuth };
}

function withoutCanaries(instance: IngressInstance, draft: BackendDraft): BackendDraft {
  if (draft.canaries.length === 0) return draft;
  const { service } = draft.upstream.target;
  warn(
    instance,
    'LimitExceeded',
    `the rules for the paths to ${service} are too large, so their canaries get no requests`,
  );
  return { ...draft, canaries: [] };
}

function redirectingAll(instance: IngressInstance, drafts: BackendDraft[]): BackendDraft[] {
  const listsHosts = ({ toHttps }: BackendDraft): boolean => toHttps !== true && toHttps.length > 0;
  if (!drafts.some((draft) => listsHosts(draft) || draft.loginRedirect?.hosts)) return drafts;
  warn(instance, 'LimitExceeded', 'too many hosts to list, so those without a certificate are redirected to HTTPS too');
  return drafts.map((draft) =>
    listsHosts(draft)
      ? { ...draft, toHttps: true, loginRedirect: undefined }
      : { ...draft, loginRedirect: draft.loginRedirect && {} },
  );
}

function rejectSourceRanges(instance: IngressInstance, settings: Settings): void {
  const { allowSourceRange: allow = [], denySourceRange: deny = [] } = settings;
  const field = annotationField(instance, allow.length >= deny.length ? 'allowSourceRange' : 'denySourceRange');
  rejectAccessRule(instance, field, `${allow.length + deny.length} source ranges are too many`, {
    expected: 'about 800000 IPv4 ranges at most, divided by the number of Service ports',
    fix: 'merge ranges into larger networks, or move some paths to another Ingress',
  });
}

function rejectClientAuth(instance: IngressInstance): void {
  const fix = 'move some hosts to another Ingress';
  rejectAccessRule(instance, 'spec.rules', 'the rules for client certificates are too large', { fix });
}

function blocked(draft: BackendDraft): BackendDraft {
  return { ...draft, settings: { ...draft.settings, blocked: true } };
}
