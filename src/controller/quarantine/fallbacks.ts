// What is rendered in place of a quarantined object. Its last accepted revision is served only if that is at least as
// restricted as the stored one. A restricted object is never just left out, because a broader route could take its requests.
import { toJson } from 'rendergate';
import { listOf } from '../common/fields.js';
import type { Gateway, HttpRoute, ListenerSet } from '../common/gateway-api.js';
import { parseHost } from '../common/hostnames.js';
import type { Ingress, IngressPath, IngressRule, KubernetesObject, Optional, Secret } from '../common/kubernetes.js';
import { MAX_KEY_LENGTH, parsePath } from '../common/url-paths.js';
import { DELEGATE_HOSTS } from '../features/host-ownership/delegations.js';
import { EXEMPTION_KEYS } from '../gateway/access/exemptions.js';
import { isAsRestricted, type Restrictable, restrictionsOf, underStoredPolicies } from '../policy/restrictions.js';
import { CLASS_ANNOTATION } from '../values/prefixes.js';

interface Revisions<T> {
  stored: T;
  accepted: T | undefined;
}

interface Fallback {
  object: object;
  effect?: string;
}

const DENY_ALL = { 'rendergate.dev/deny-source-range': '0.0.0.0/0, ::/0' };
const REFUSED = 'its requests get a 403, because no accepted revision has its access rules';
// No Service can have this name, so a configuration that replaces the access rules forwards nothing either.
const NO_BACKEND = { service: { name: 'quarantined.invalid', port: { number: 80 } } };

export function ingressFallbacks({ stored, accepted: earlier }: Revisions<Ingress>): Fallback[] {
  // The earlier class can have another address, such as a public one.
  const accepted = earlier && classOf(earlier) === classOf(stored) ? earlier : undefined;
  const plain = [stored, ...(accepted ? [accepted] : [])].map((one) => refusingIngress(one, false));
  return underPolicies(stored, choose({ stored, accepted }, ingressRoutes, [refusingIngress(stored, true), ...plain]));
}

function classOf({ metadata, spec }: Ingress): unknown {
  return spec?.ingressClassName ?? metadata.annotations?.[CLASS_ANNOTATION];
}

export function routeFallbacks(revisions: Revisions<HttpRoute>): Fallback[] {
  const { stored, accepted } = revisions;
  const refusing = [stored, ...(accepted ? [accepted] : [])].map(refusingRoute);
  return underPolicies(stored, choose(revisions, routeMatches, refusing));
}

/** Other tenants share a Gateway, so it keeps its listeners and takes over the stored restrictions. */
export function gatewayFallbacks(revisions: Revisions<Gateway>): Fallback[] {
  const { tls, allowedListeners } = revisions.stored.spec ?? {};
  return withStoredRestrictions(revisions, { tls, allowedListeners }, 'client validation and allowedRoutes');
}

/** The last accepted listeners may not be allowed on another Gateway, or be meant for it. */
export function listenerSetFallbacks(revisions: Revisions<ListenerSet>): Fallback[] {
  const { stored, accepted } = revisions;
  const isMoved = toJson(stored.spec?.parentRef ?? null) !== toJson(accepted?.spec?.parentRef ?? null);
  return isMoved ? [] : withStoredRestrictions(revisions, {}, 'allowedRoutes');
}

function withStoredRestrictions(
  { stored, accepted }: Revisions<Gateway | ListenerSet>,
  fields: object,
  description: string,
): Fallback[] {
  if (!accepted) return [];
  const listeners = listOf(accepted.spec?.listeners).map((listener) => {
    const now = listOf(stored.spec?.listeners).find((other) => other?.name === listener?.name);
    return now ? { ...listener, allowedRoutes: now.allowedRoutes, filters: now.filters } : listener;
  });
  const exemptionsOf = ({ metadata }: KubernetesObject) =>
    EXEMPTION_KEYS.map((key) => [key, metadata.annotations?.[key]] as const);
  const annotations = {
    ...accepted.metadata.annotations,
    ...Object.fromEntries([...restrictionsOf(stored), ...exemptionsOf(stored)]),
  };
  const spec = { ...accepted.spec, listeners, ...fields };
  const isSame =
    toJson([spec, exemptionsOf(stored)]) === toJson([accepted.spec, exemptionsOf(accepted)]) &&
    isAsRestricted(accepted, stored);
  const object = { ...accepted, metadata: { ...accepted.metadata, annotations }, spec };
  const effect = `its last accepted revision is served with the stored ${description}`;
  return underPolicies(stored, [isSame ? { object: accepted } : { object, effect }]);
}

/** Another controller's policy that restricts the stored revision must restrict its fallbacks too. */
function underPolicies(stored: Restrictable, fallbacks: Fallback[]): Fallback[] {
  return fallbacks.map((fallback) => {
    const object = underStoredPolicies(fallback.object as Restrictable, stored);
    const effect = 'its last accepted revision is served with the stored labels and acknowledged policies';
    return object === fallback.object ? fallback : { effect, ...fallback, object };
  });
}

/** A bad renewal keeps the old certificate, but not an old CA or revocation list. */
export function tlsSecretFallbacks({ stored, accepted }: Revisions<Secret>): Fallback[] {
  if (!accepted) return [];
  const data = { ...accepted.data, 'ca.crt': stored.data?.['ca.crt'], 'ca.crl': stored.data?.['ca.crl'] };
  if (toJson(data) === toJson(accepted.data)) return [{ object: accepted }];
  return [{ object: { ...accepted, data }, effect: 'its last accepted certificate is served with the stored CA' }];
}

/** For objects that grant access, such as password files. An old revision could grant more than the stored one. */
export function noFallbacks(): Fallback[] {
  return [];
}

function choose<T extends Restrictable>(
  { stored, accepted }: Revisions<T>,
  routesOf: (object: T) => string[],
  refusing: object[],
): Fallback[] {
  const isOpen = restrictionsOf(stored).size === 0 && (!accepted || isAsRestricted(accepted, stored));
  if (isOpen) return accepted ? [{ object: accepted }] : [];
  const fallbacks = refusing.map((object) => ({ object, effect: REFUSED }));
  if (!accepted || !isAsRestricted(accepted, stored)) return fallbacks;
  const covered = new Set(routesOf(accepted));
  return routesOf(stored).every((route) => covered.has(route)) ? [{ object: accepted }, ...fallbacks] : fallbacks;
}

function ingressRoutes(ingress: Ingress): string[] {
  const paths = listOf(ingress.spec?.rules).flatMap((rule) =>
    listOf(rule?.http?.paths).map((path) => toJson([rule?.host ?? '', path?.path ?? '', path?.pathType ?? ''])),
  );
  return [...paths, toJson(matchingAnnotations(ingress, true)), ...(ingress.spec?.defaultBackend ? ['default'] : [])];
}

/** The annotations that decide which requests an Ingress takes. Without `all`, only those that must not be lost. */
function matchingAnnotations({ metadata }: KubernetesObject, all: boolean): object {
  const kept = all ? /\/(ingress\.class|canary|use-regex|server-alias|server-snippet)$/ : /\/(ingress\.class|canary)$/;
  const entries = Object.entries(metadata.annotations ?? {});
  // rewrite-target turns the paths into regular expressions too.
  const regex = entries.filter(([key]) => all && key.endsWith('/rewrite-target'));
  // The snippet can be what is at fault, but it also restricts the namespace's other Ingresses on the host.
  const snippets = entries.filter(
    ([key, value]) => !all && key.endsWith('/server-snippet') && String(value ?? '').trim(),
  );
  return Object.fromEntries([
    ...snippets.map(([key]) => [key, 'return 403;'] as const),
    ...entries.filter(([key]) => kept.test(key)),
    ...regex.map(([key]) => [key.replace(/rewrite-target$/, 'use-regex'), 'true'] as const),
  ]);
}

/**
 * An Ingress with the valid hosts and paths of this one, and nothing else that could be at fault.
 * @param all Whether to keep TLS, aliases and regular expressions.
 */
function refusingIngress(ingress: Ingress, all: boolean): object {
  const { ingressClassName, defaultBackend, rules, tls } = ingress.spec ?? {};
  const validRules = listOf(rules)
    .filter((rule) => !rule?.host || parsed(() => parseHost(rule.host, '')) !== undefined)
    .map((rule) => ({ host: rule?.host, http: { paths: refusingPaths(rule) } }));
  return refusing(ingress, matchingAnnotations(ingress, all), {
    ingressClassName,
    defaultBackend: defaultBackend ? NO_BACKEND : undefined,
    rules: validRules,
    tls: all ? tls : undefined,
  });
}

function refusingPaths(rule: Optional<IngressRule>): IngressPath[] {
  const room = MAX_KEY_LENGTH - `=${rule?.host ?? '*'}/`.length;
  return listOf(rule?.http?.paths)
    .filter((given) => (parsed(() => parsePath(given?.path, ''))?.length ?? Infinity) <= room)
    .map((given) => ({
      path: given?.path,
      // ImplementationSpecific can be a string prefix, which covers more than Prefix.
      pathType: given?.pathType === 'Exact' || given?.pathType === 'Prefix' ? given.pathType : 'ImplementationSpecific',
      backend: NO_BACKEND,
    }));
}

function routeMatches({ spec }: HttpRoute): string[] {
  const matches = listOf(spec?.rules).flatMap((rule) => rule?.matches ?? [null]);
  return [toJson([spec?.parentRefs ?? [], spec?.hostnames ?? []]), ...matches.map((match) => toJson(match))];
}

function refusingRoute(route: HttpRoute): object {
  const { parentRefs, hostnames, rules } = route.spec ?? {};
  return refusing(
    route,
    {},
    { parentRefs, hostnames, rules: listOf(rules).map((rule) => ({ matches: rule?.matches })) },
  );
}

function refusing(
  { apiVersion, kind, metadata: { namespace, name, uid, creationTimestamp, annotations: own } }: KubernetesObject,
  annotations: object,
  spec: object,
): object {
  // Other namespaces keep the hosts that the object delegates to them.
  const delegation = { [DELEGATE_HOSTS]: own?.[DELEGATE_HOSTS] };
  const metadata = {
    namespace,
    name,
    uid,
    creationTimestamp,
    annotations: { ...annotations, ...delegation, ...DENY_ALL },
  };
  return { apiVersion, kind, metadata, spec };
}

function parsed(parse: () => string): string | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}
