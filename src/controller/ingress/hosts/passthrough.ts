// ssl-passthrough. A connection that is passed through skips the paths and rules of every Ingress of its host. If that
// is not acceptable, HAProxy terminates TLS for the host as usual, so that all rules stay in force.
import { type SafeText, text, toJson } from 'rendergate';
import { accessSettings } from '../../annotations/access.js';
import { withDefaultAnnotations } from '../../annotations/defaults.js';
import { readAnnotations } from '../../annotations/read.js';
import { annotationField, type Settings } from '../../annotations/table.js';
import { backendWriter, type Printer } from '../../backend/writer.js';
import { type Rank, winnerOf } from '../../common/cells.js';
import { isOtherNamespace, ownerOf, parseRank } from '../../common/claims.js';
import { objectKey, rejectAccessRule, SAME_IN_NGINX, silenced, warn } from '../../common/instance.js';
import { blocking } from '../../common/prerequisites.js';
import { endpointOptionsOf } from '../../features/endpoints/feature.js';
import { externalAuthOf } from '../../features/external-auth/policy.js';
import { sourceRangesOf } from '../../features/source-ranges/feature.js';
import { declarePassthroughHost, type PassthroughBackend } from '../../policy/connection-backends.js';
import { restrictionsOf } from '../../policy/restrictions.js';
import { isNginxTrue } from '../../values/basic.js';
import { migratedIngress } from '../../values/migration.js';
import { NGINX_PREFIX } from '../../values/prefixes.js';
import { defaultServiceOf, hostCell, ingressPlanOf, routeKey } from '../claims.js';
import type { BackendRef, IngressInstance, IngressPlan, PathRule } from '../types.js';
import { ingressUpstream } from '../backends/upstream.js';

/** The access rules that need only the client's address. */
const CONNECTION_RULES = ['allowSourceRange', 'denySourceRange'];
/** The access rules that other Ingresses of the host can inherit. */
const HOST_RULE = /^(authTls|serverSnippet)/;
const NOT_PASSED = 'TLS is not passed through';

export type PassthroughHost = { host: string; backend: BackendRef };

/** Publishes the hosts of the Ingress that are passed through, and warns about the others. */
export function publishPassthrough(instance: IngressInstance): void {
  const plan = ingressPlanOf(instance);
  if (!plan || plan.blocked) return;
  const settings = settingsOf(instance, plan);
  if (!settings.sslPassthrough) return;
  const field = annotationField(instance, 'sslPassthrough');
  if (accessRulesOf(instance, settings).some((rule) => !CONNECTION_RULES.includes(rule))) {
    const fix = 'let the application enforce them and remove their annotations, or remove this annotation';
    rejectAccessRule(instance, field, 'would bypass the access rules of this Ingress', { fix }, NOT_PASSED);
    return;
  }
  if (plan.hosts.length === 0) warn(instance, 'PassthroughIgnored', `${NOT_PASSED}: no rule has a host`);
  const hosts = plan.hosts.flatMap(({ host, routes }): PassthroughHost[] => {
    const ref = backendFor(instance, plan, host, routes);
    return ref && othersAllow(instance, plan, settings, host)
      ? [{ host, backend: { ...ref, name: `tls:${ref.name}` } }]
      : [];
  });
  for (const { host, backend } of hosts) {
    declarePassthroughHost(instance.traffic, host, backend.name, field);
    instance.shared.publish('passthrough-host', host, true);
  }
  if (hosts.length === 0) return;
  instance.shared.publish('passthrough-hosts', objectKey(instance), hosts);
  if (instance.extraContext.migratedClass?.ignoresPassthrough) reportDormant(instance);
}

/** Tells `rendergate migrate` about an annotation with which ingress-nginx still terminates TLS. */
function reportDormant(instance: IngressInstance): void {
  const { get } = migratedIngress(instance);
  if (!isNginxTrue(get('ssl-passthrough'))) return;
  const problem =
    "becomes active, so clients get the Pod's own certificate; " +
    'ingress-nginx terminates TLS, because it runs without --enable-ssl-passthrough';
  // Even without the flag, the annotation makes ingress-nginx connect to the Pod with TLS.
  const hasTlsToPod = /^(HTTPS|GRPCS)$/i.test(get('backend-protocol'));
  const fix = hasTlsToPod ? 'remove the annotation' : 'replace the annotation with backend-protocol: HTTPS';
  const annotation = `${NGINX_PREFIX}ssl-passthrough`;
  warn(instance, 'AnnotationDiffers', `${problem}; to keep that, ${fix}`, { differs: true, annotation });
}

export function passthroughHostsOf(instance: Pick<IngressInstance, 'renderSubject' | 'shared'>): PassthroughHost[] {
  return instance.shared.select('passthrough', 'passthrough-hosts', objectKey(instance)) ?? [];
}

export function writePassthroughBackends(instance: IngressInstance, printer: Printer<PassthroughBackend>): SafeText {
  const refs = new Map(passthroughHostsOf(instance).map(({ backend }) => [backend.name, backend]));
  const plan = refs.size > 0 && ingressPlanOf(instance);
  if (!plan) return text``;
  const settings = settingsOf(instance, plan);
  const sourceRanges = sourceRangesOf(instance, settings);
  // The Ingress's other components record the Events about its Services.
  const { budget, tryWrite, write } = backendWriter(silenced(instance), printer);
  const backends = [...refs.values()].map((ref) => {
    const upstream = budget.add({ ...ingressUpstream(budget.reader(), ref, {}), options: text`` });
    return { name: ref.name, policy: { sourceRanges, endpoints: endpointOptionsOf(settings, false) }, upstream };
  });
  const written = tryWrite(() => backends);
  if (written) return written;
  // The HTTP backends have the same ranges, and their component denies the change.
  warn(instance, 'LimitExceeded', 'too many source ranges, so connections are rejected; merge them');
  const closed = { sourceRanges: { deny: ['0.0.0.0/0', '::/0'] } };
  return write(() => backends.map((backend) => ({ ...backend, policy: closed })));
}

function settingsOf(instance: IngressInstance, plan: IngressPlan): Settings {
  return readAnnotations(withDefaultAnnotations(silenced(instance), plan.nginx), plan.nginx);
}

/** The access rules that apply to an Ingress, including the operator's. */
function accessRulesOf(instance: IngressInstance, settings: Settings): string[] {
  const isOn = (key: string): boolean => ![undefined, false, 'off'].includes(settings[key as keyof Settings] as string);
  const { externalAuth, blocked } = externalAuthOf(silenced(instance), settings);
  return [
    ...accessSettings(settings).filter(isOn),
    ...(externalAuth || blocked ? ['externalAuth'] : []),
    ...[...restrictionsOf(instance.item).keys()].filter((key) => key.endsWith('/config-backend')),
  ];
}

/** The backend that serves the whole host, if this Ingress has won it. At most one Ingress of a host gets a result. */
function backendFor(
  instance: IngressInstance,
  plan: IngressPlan,
  host: string,
  routes: PathRule[],
): BackendRef | undefined {
  if (host.startsWith('*')) return ignore(instance, host, 'only exact host names are supported');
  const { shared } = instance;
  const first = winnerOf(shared, 'routing', 'host', host);
  const winner = shared.select('routing', 'route', `${host}/`) ?? first;
  if (winner !== plan.rank) return ignore(instance, host, `${ownerOf(winner)} serves it`);
  const roots = routes.filter(({ path }) => path === '/');
  const index = (roots.find(({ exact }) => !exact) ?? roots[0])?.backend ?? defaultServiceOf(plan);
  return index === null ? ignore(instance, host, 'its rule needs the path "/"') : plan.backends[index];
}

/**
 * Whether the host's other Ingresses allow passthrough. A newcomer from another namespace cannot end it, and its rules
 * protect only its own Services, which the connections do not reach.
 */
function othersAllow(instance: IngressInstance, { rank }: IngressPlan, settings: Settings, host: string): boolean {
  const others = instance.shared.selectValues('routing', hostCell(host)).filter((other) => other !== rank);
  const isForeign = (other: Rank): boolean => isOtherNamespace(instance, other);
  const older = others.find((other) => isForeign(other) && other < rank);
  if (older) return Boolean(ignore(instance, host, `${ownerOf(older)} in another namespace served it first`));
  const restricted = others.filter((other) => wouldBypass(instance, settings, host, other));
  const own = restricted.find((other) => !isForeign(other));
  for (const other of own ? [own] : restricted.slice(0, 1)) {
    const reason = `passthrough for ${host} would bypass the access rules of ${ownerOf(other)}`;
    const fix = 'give the two Ingresses different hosts';
    const prerequisite = blocking('remove the passthrough or the access rules', 'add the other');
    const consequence = own ? NOT_PASSED : 'another Ingress gets no HTTPS requests';
    rejectAccessRule(instance, annotationField(instance, 'sslPassthrough'), reason, { fix, prerequisite }, consequence);
  }
  if (own) return false;
  if (others[0]) {
    warn(instance, 'PassthroughHidesPaths', `${ownerOf(others[0])} gets no HTTPS requests for ${host}`, SAME_IN_NGINX);
  }
  return true;
}

/** Whether passed-through connections would skip a rule of the Ingress with this rank. */
function wouldBypass(instance: IngressInstance, own: Settings, host: string, rank: Rank): boolean {
  const { namespace, name } = parseRank(rank);
  const item = instance.resources.ingresses.find(namespace, name);
  const plan = winnerOf(instance.shared, 'routing', 'plan', ownerOf(rank));
  if (!item || plan.blocked) return true;
  const other = { ...instance, item, renderSubject: { ...instance.renderSubject, namespace, name } };
  const settings = settingsOf(other, plan);
  const rules = accessRulesOf(other, settings);
  if (rules.length === 0) return false;
  if (rules.every((rule) => CONNECTION_RULES.includes(rule)) && hasSameRanges(own, settings)) return false;
  return rules.some((rule) => HOST_RULE.test(rule)) || getsRequests(instance, plan, host);
}

function hasSameRanges(left: Settings, right: Settings): boolean {
  const rangesOf = ({ allowSourceRange, denySourceRange }: Settings): string =>
    toJson([allowSourceRange, denySourceRange].map((ranges) => ranges?.toSorted() ?? null));
  return rangesOf(left) === rangesOf(right);
}

/** False for an Ingress whose paths older ones have, such as the new name of a renamed Ingress. */
function getsRequests({ shared }: IngressInstance, plan: IngressPlan, host: string): boolean {
  const routes = plan.hosts.find((one) => one.host === host)?.routes ?? [];
  if (routes.some((route) => shared.select('routing', 'route', routeKey(host, route)) === plan.rank)) return true;
  return plan.regex === true || (plan.fallback !== null && !shared.select('routing', 'route', `${host}/`));
}

function ignore(instance: IngressInstance, host: string, cause: string): undefined {
  warn(instance, 'PassthroughIgnored', `${NOT_PASSED} for ${host}: ${cause}`);
}
