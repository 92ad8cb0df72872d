// Translates an Ingress into the backend model: one backend for each Service port, and one for each redirected host.
import { type SafeText, text } from 'rendergate';
import { withDefaultAnnotations } from '../../annotations/defaults.js';
import { readAnnotations } from '../../annotations/read.js';
import type { Settings } from '../../annotations/table.js';
import type { Backend, LogFormat } from '../../backend/model.js';
import type { ServerBudget } from '../../backend/server-budget.js';
import { emptyUpstream } from '../../backend/upstream.js';
import { backendWriter, type Printer } from '../../backend/writer.js';
import { type Instance, silenced, warn } from '../../common/instance.js';
import { errorPagesBackend } from '../../features/error-pages/feature.js';
import { reportLoginRedirect } from '../../features/https/login.js';
import type { Redirect } from '../../features/redirects/model.js';
import { usesCaptures } from '../../features/rewrites/policy.js';
import { isRedirectTarget } from '../../features/rewrites/rewrite-target.js';
import { addToPolicy, objectPolicyOf } from '../../policy/from-features.js';
import type { BackendDraft } from './draft.js';
import { canaryBackends } from '../canary/backends.js';
import { canaryLimit } from '../canary/limit.js';
import { canariesOf, hasCanary } from '../canary/canary.js';
import { ingressPlanOf } from '../claims.js';
import { clientAuthRules } from '../tls/client-auth.js';
import { defaultBackendOf, upstreamOrDefault } from './default-backend.js';
import { errorPagesUpstream } from './error-pages.js';
import { hostRedirects } from '../hosts/aliases.js';
import { httpsRedirects, loginRedirectOf } from './https-redirects.js';
import { DEFAULT_LOCATION } from './implicit-default.js';
import { withMessageRules } from './messages.js';
import { writeReduced } from './oversize.js';
import { policyOf } from './policy.js';
import { routesTo } from '../paths/route-patterns.js';
import { sharedBalancing } from './shared-balancing.js';
import type { IngressInstance, IngressPlan } from '../types.js';
import { targetOf } from './upstream.js';

export function writeIngressBackends(instance: Instance, printer: Printer<Backend>): SafeText {
  const plan = ingressPlanOf(instance);
  if (!plan) return text``;
  // The component `ingress` has already recorded the Events.
  const annotated = readAnnotations(silenced(withDefaultAnnotations(instance, plan.nginx)), plan.nginx);
  const writer = backendWriter(instance, printer);
  const drafts = draftsOf(instance, plan, annotated, writer.budget);
  const build = (from: BackendDraft[]): Backend[] => backendsOf(instance, plan, annotated, from);
  return writer.tryWrite(() => build(drafts)) ?? writeReduced(instance, plan, annotated, writer, drafts, build);
}

function backendsOf(
  instance: IngressInstance,
  plan: IngressPlan,
  annotated: Settings,
  drafts: BackendDraft[],
): Backend[] {
  // All backends but solvers have the same access rules.
  const settings = drafts.find(({ solver }) => !solver)?.settings;
  const access = settings && objectPolicyOf(instance, settings);
  const pages = drafts.find(({ errorPages }) => errorPages)?.errorPages;
  const { namespace, name } = instance.renderSubject;
  const backends = withMessageRules(instance, plan, annotated, [
    ...drafts.map((draft) => ({
      name: draft.name,
      policy: addToPolicy(policyOf(instance, draft), draft.solver ? undefined : access),
      upstream: draft.upstream,
    })),
    ...drafts.flatMap(({ marker }) => marker ?? []),
    ...(pages ? [errorPagesBackend(namespace, name, pages)] : []),
    ...hostRedirects(instance, plan).map(({ backend, name, host }) => ({
      name: backend,
      policy: { redirects: [wwwRedirect(name, host)] },
    })),
  ]);
  const implicit = plan.implicitFallback ? plan.fallback : null;
  return backends.flatMap((one, index) => {
    if (index === implicit)
      return { name: one.name, policy: one.policy.blocked ? one.policy : { ...one.policy, isUnrouted: true } };
    const canaries = drafts[index]?.canaries;
    return canaries?.length ? [one, ...canaryBackends(instance, one, canaries)] : one;
  });
}

/** One of the two hosts is the other with "www." in front. */
function wwwRedirect(from: string, to: string): Redirect {
  const urlOf = (host: string | LogFormat): LogFormat => text`%[req.hdr(x-forwarded-proto)]://${host}%[pathq]`;
  const computed = to.length > from.length ? text`www.%[var(txn.site)]` : text`%[var(txn.site),bytes(4)]`;
  return { code: 308, url: urlOf(to), genericUrl: urlOf(computed) };
}

function draftsOf(
  instance: IngressInstance,
  plan: IngressPlan,
  annotated: Settings,
  budget: ServerBudget,
): BackendDraft[] {
  if (plan.backends.length === 0) return [];
  if (plan.blocked) annotated.blocked = true;
  const toHttps = httpsRedirects(instance, plan, annotated);
  const loginRedirect = plan.hasLogin && loginRedirectOf(instance, plan, toHttps);
  if (loginRedirect) reportLoginRedirect(instance, annotated.backendProtocol?.startsWith('h2') === true);
  if (loginRedirect && instance.extraContext.migrationReport)
    warn(
      instance,
      'AnnotationDiffers',
      'plain HTTP is redirected before the login, because the host has HTTPS; set ssl-redirect to "false" to keep it',
    );
  const clientAuth = clientAuthRules(instance, annotated);
  const withCanary = hasCanary(instance, plan);
  const withinLimit = canaryLimit(instance);
  const fallback = defaultBackendOf(instance, annotated);
  const errorPages = errorPagesUpstream(instance, annotated, fallback);
  if (errorPages) budget.add(errorPages);
  return plan.backends.map((ref, index): BackendDraft => {
    const { name, solver = false } = ref;
    if (plan.implicitFallback && index === plan.fallback) {
      const upstream = emptyUpstream(targetOf(instance, ref));
      const routes = isRedirectTarget(annotated.rewriteTarget ?? '') ? [DEFAULT_LOCATION] : [];
      return { name, settings: annotated, solver, upstream, canaries: [], routes, clientAuth, toHttps, loginRedirect };
    }
    const { settings, followedCookie }: Pick<BackendDraft, 'settings' | 'followedCookie'> = solver
      ? { settings: {} }
      : sharedBalancing(instance, annotated, ref, plan.rank);
    const { upstream, marker } = upstreamOrDefault(budget.reader(), ref, settings, solver ? undefined : fallback);
    const candidates = withCanary || usesCaptures(settings) ? routesTo(instance, plan, index) : [];
    const canaries = withCanary ? withinLimit(ref, canariesOf(budget.reader(), plan, ref, candidates, settings)) : [];
    const routes = usesCaptures(settings) ? candidates : [];
    for (const one of [{ upstream }, marker, ...canaries]) if (one) budget.add(one.upstream);
    const rules = solver ? { clientAuth: [], toHttps: [] } : { clientAuth, toHttps, loginRedirect, errorPages };
    return { name, settings, solver, upstream, marker, followedCookie, canaries, routes, ...rules };
  });
}
