// Applies requiredProtection to the backends of one object, and reports the routes that it closes.
import { type AccessRule, type RefusedRequests, unique } from 'rendergate';
import type { Backend } from '../backend/model.js';
import { includesHost, wildcardOf } from '../common/hostnames.js';
import { type Instance, objectKey } from '../common/instance.js';
import { reportNewDefault } from '../common/new-defaults.js';
import { answersEverything } from '../features/fixed-responses/model.js';
import { entriesOf, isListed, overlapping, requiresProtection } from '../features/required-protection/entries.js';
import { answersAll } from './traffic.js';

/** A host and a path of the object, and one backend that gets their requests. */
export interface BackendRoute {
  backend: string;
  host: string;
  /** Every path starts with it. An exact one ends in an added "/". */
  path: string;
  /** The object's own name for the host, and its field. Unset if nothing is reported. */
  named?: { host: string; field: string } | undefined;
  /** `host` is an alias of this one. */
  aliasOf?: string | undefined;
  /** The backend forwards as soon as its Service exists. */
  awaitsService?: boolean | undefined;
}

const MAX_REPORTED_HOSTS = 20;
const FIX =
  'add an allow list, a password, a token or an authentication service to the route or to its Gateway, ' +
  'or ask the operator for an entry in requiredProtection.except';
const CAUSE = 'requiredProtection lists the host, and the route has no access rule';

/**
 * Every backend that forwards without an access rule gets the refusal, whatever its routes are. Those only decide what
 * is declared and reported.
 */
export function withProtection<B extends Backend>(
  instance: Instance,
  backends: B[],
  { accessOf, routes }: { accessOf: (backend: B) => AccessRule[]; routes: () => BackendRoute[] },
): B[] {
  if (!requiresProtection(instance.extraContext)) return backends;
  const all = routes();
  const byBackend = Map.groupBy(all, ({ backend }) => backend);
  const entries = entriesOf(instance.extraContext, unique(all.map(({ host }) => host)));
  const open: BackendRoute[] = [];
  const result = backends.map((backend) => {
    const { name, policy, upstream, parents } = backend;
    const rules = accessOf(backend).filter(keepsPrivate);
    const isClosed = policy.blocked === true || parents?.some(({ failure }) => failure) === true;
    if (isClosed || policy.https?.acmeOnly || answersAll(policy) || rules.some(({ hosts }) => !hosts)) return backend;
    const privateHosts = unique(rules.flatMap(({ hosts = [] }) => hosts));
    const own = (byBackend.get(name) ?? []).filter(({ host, aliasOf = host, awaitsService }) => {
      const responses = policy.fixedResponses?.filter(({ hosts }) => hosts?.includes(aliasOf));
      const isAnswered = answersEverything(responses?.map((one) => ({ ...one, hosts: undefined })));
      return (upstream ?? awaitsService) && !isAnswered && !privateHosts.includes(aliasOf);
    });
    for (const route of own) open.push(route);
    if (!upstream) return backend;
    const requests = overlapping(
      entries,
      own.flatMap(({ host, aliasOf = host }) => (host === aliasOf ? host : [])),
    );
    const declared = { cause: CAUSE, fix: FIX, requests, skipsHosts: privateHosts };
    return { ...backend, policy: { ...policy, unprotected: { privateHosts, declared } } };
  });
  report(instance, open, entries);
  return result;
}

/** A deny list or the denial of some paths leaves a host public. */
function keepsPrivate({ isPartial, pathRegex, sources, values = [] }: AccessRule): boolean {
  if (sources === 'deny') return values.includes('0.0.0.0/0') && values.includes('::/0');
  return isPartial !== true && pathRegex === undefined;
}

function report(instance: Instance, open: BackendRoute[], entries: RefusedRequests[]): void {
  const closed = open.filter(({ host, path }) => isListed(entries, host, path));
  const isNamed = ({ named, path }: BackendRoute): boolean =>
    named !== undefined && named.host !== '*' && isListed(entries, named.host, path);
  for (const [host, routes] of [...Map.groupBy(closed, (one) => one.host)].slice(0, MAX_REPORTED_HOSTS)) {
    const reason = `requiredProtection lists ${host}, and its route has no access rule`;
    const field = routes.find(isNamed)?.named?.field;
    // A change of a Gateway or a Service closes the route, and is not denied for it.
    const options = field === undefined ? undefined : { deny: { field, reason, fix: FIX, ownChangesOnly: true } };
    const message = `${objectKey(instance)}: the proxy refuses requests: ${reason}; ${FIX}`;
    instance.event('Warning', 'HostUnprotected', message, options);
    reportNewDefault(instance, { effect: `the proxy refuses requests, because ${reason}`, step: FIX, closes: true });
  }
  const wildcards = open.filter(({ host, path }) => host.startsWith('*') && !isListed(entries, host, path));
  // The wildcard of an Ingress covers one label.
  const covers = (pattern: string, host: string): boolean =>
    instance.renderSubject.alias === 'ingresses' && pattern !== '*'
      ? wildcardOf(host) === pattern
      : includesHost(pattern, host);
  const takesListed = (host: string): boolean => entries.some((one) => !one.isExempt && covers(host, one.host));
  if (!unique(wildcards.map(({ host }) => host)).some(takesListed)) return;
  const effect = 'a route for many hosts has no access rule, so it gets no requests for those of requiredProtection';
  instance.event('Normal', 'ListedHostsRefused', `${objectKey(instance)}: ${effect}`);
  reportNewDefault(instance, { effect, step: 'give each such host a route with an access rule', closes: false });
}
