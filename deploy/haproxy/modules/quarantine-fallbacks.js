// What is rendered in place of a quarantined object. Its last accepted revision is served only if that is at least as
// restricted as the stored one. A restricted object is never just left out, because a broader route could take its requests.
/** @import { KubernetesObject } from 'rendergate' */
import { toJson } from 'rendergate';
import { listOf } from './fields.js';
import { parseHost } from './hostnames.js';
import { isAsRestricted, restrictionsOf } from './restrictions.js';
import { MAX_KEY_LENGTH, parsePath } from './url-paths.js';

/** @typedef {{ stored: KubernetesObject, accepted: KubernetesObject | undefined }} Revisions */
/** @typedef {{ object: object, effect?: string }} Fallback */

const DENY_ALL = { 'rendergate.dev/deny-source-range': '0.0.0.0/0, ::/0' };
const REFUSED = 'its requests get a 403, because no accepted revision has its access rules';
// No Service can have this name, so a configuration that replaces the access rules forwards nothing either.
const NO_BACKEND = { service: { name: 'quarantined.invalid', port: { number: 80 } } };

/** @param {Revisions} revisions */
export function ingressFallbacks(revisions) {
  const { stored, accepted } = revisions;
  const plain = [stored, ...(accepted ? [accepted] : [])].map((one) => refusingIngress(one, false));
  return choose(revisions, ingressRoutes, [refusingIngress(stored, true), ...plain]);
}

/** @param {Revisions} revisions */
export function routeFallbacks(revisions) {
  const { stored, accepted } = revisions;
  return choose(revisions, routeMatches, [stored, ...(accepted ? [accepted] : [])].map(refusingRoute));
}

/**
 * Other tenants share a Gateway, so it keeps its listeners and takes over the stored restrictions.
 * @param {Revisions} revisions
 * @returns {Fallback[]}
 */
export function gatewayFallbacks({ stored, accepted }) {
  if (!accepted) return [];
  const listeners = listOf(accepted.spec?.listeners).map((listener) => {
    const now = listOf(stored.spec?.listeners).find((other) => other?.name === listener?.name);
    return now ? { ...listener, allowedRoutes: now.allowedRoutes } : listener;
  });
  const annotations = { ...accepted.metadata.annotations, ...Object.fromEntries(restrictionsOf(stored)) };
  const spec = { ...accepted.spec, listeners, tls: stored.spec?.tls };
  const isSame = toJson(spec) === toJson(accepted.spec) && isAsRestricted(accepted, stored);
  const object = { ...accepted, metadata: { ...accepted.metadata, annotations }, spec };
  const effect = 'its last accepted revision is served with the stored client validation and allowedRoutes';
  return [isSame ? { object: accepted } : { object, effect }];
}

/**
 * A bad renewal keeps the old certificate, but not an old CA or revocation list.
 * @param {Revisions} revisions
 * @returns {Fallback[]}
 */
export function tlsSecretFallbacks({ stored, accepted }) {
  if (!accepted) return [];
  const data = { ...accepted.data, 'ca.crt': stored.data?.['ca.crt'], 'ca.crl': stored.data?.['ca.crl'] };
  if (toJson(data) === toJson(accepted.data)) return [{ object: accepted }];
  return [{ object: { ...accepted, data }, effect: 'its last accepted certificate is served with the stored CA' }];
}

/** For objects that grant access, such as password files. An old revision could grant more than the stored one. */
export function noFallbacks() {
  return [];
}

/**
 * @param {Revisions} revisions
 * @param {(object: KubernetesObject) => string[]} routesOf
 * @param {object[]} refusing
 * @returns {Fallback[]}
 */
function choose({ stored, accepted }, routesOf, refusing) {
  if (restrictionsOf(stored).size === 0) return accepted ? [{ object: accepted }] : [];
  const fallbacks = refusing.map((object) => ({ object, effect: REFUSED }));
  if (!accepted || !isAsRestricted(accepted, stored)) return fallbacks;
  const covered = new Set(routesOf(accepted));
  return routesOf(stored).every((route) => covered.has(route)) ? [{ object: accepted }, ...fallbacks] : fallbacks;
}

/** @param {KubernetesObject} ingress */
function ingressRoutes(ingress) {
  const paths = listOf(ingress.spec?.rules).flatMap((rule) =>
    listOf(rule?.http?.paths).map((path) => toJson([rule.host ?? '', path?.path ?? '', path?.pathType ?? ''])),
  );
  return [...paths, toJson(matchingAnnotations(ingress, true)), ...(ingress.spec?.defaultBackend ? ['default'] : [])];
}

/**
 * The annotations that decide which requests an Ingress takes. Without `all`, only those that must not be lost.
 * @param {KubernetesObject} ingress
 * @param {boolean} all
 */
function matchingAnnotations({ metadata }, all) {
  const kept = all ? /\/(ingress\.class|canary|use-regex|server-alias)$/ : /\/(ingress\.class|canary)$/;
  const entries = Object.entries(metadata.annotations ?? {});
  // rewrite-target turns the paths into regular expressions too.
  const regex = entries.filter(([key]) => all && key.endsWith('/rewrite-target'));
  return Object.fromEntries([
    ...entries.filter(([key]) => kept.test(key)),
    ...regex.map(([key]) => [key.replace(/rewrite-target$/, 'use-regex'), 'true']),
  ]);
}

/**
 * An Ingress with the valid hosts and paths of this one, and nothing else that could be at fault.
 * @param {KubernetesObject} ingress
 * @param {boolean} all Whether to keep TLS, aliases and regular expressions.
 */
function refusingIngress(ingress, all) {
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

/** @param {Record<string, any> | null} rule */
function refusingPaths(rule) {
  const room = MAX_KEY_LENGTH - `=${rule?.host ?? '*'}/`.length;
  return listOf(rule?.http?.paths)
    .filter((given) => (parsed(() => parsePath(given?.path, ''))?.length ?? Infinity) <= room)
    .map((given) => ({
      path: given?.path,
      pathType: given?.pathType === 'Exact' ? 'Exact' : 'Prefix',
      backend: NO_BACKEND,
    }));
}

/** @param {KubernetesObject} route */
function routeMatches({ spec }) {
  const matches = listOf(spec?.rules).flatMap((rule) => rule?.matches ?? [null]);
  return [toJson([spec?.parentRefs ?? [], spec?.hostnames ?? []]), ...matches.map((match) => toJson(match))];
}

/** @param {KubernetesObject} route */
function refusingRoute(route) {
  const { parentRefs, hostnames, rules } = route.spec ?? {};
  return refusing(
    route,
    {},
    { parentRefs, hostnames, rules: listOf(rules).map((rule) => ({ matches: rule?.matches })) },
  );
}

/**
 * @param {KubernetesObject} object
 * @param {object} annotations
 * @param {object} spec
 */
function refusing({ apiVersion, kind, metadata: { namespace, name, uid, creationTimestamp } }, annotations, spec) {
  const metadata = { namespace, name, uid, creationTimestamp, annotations: { ...annotations, ...DENY_ALL } };
  return { apiVersion, kind, metadata, spec };
}

/** @param {() => string} parse */
function parsed(parse) {
  try {
    return parse();
  } catch {
    return undefined;
  }
}
