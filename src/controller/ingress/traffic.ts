// Declares the hosts and routes of an Ingress, for traffic impacts and `explain --url`.
import type { RefusedRequests, TrafficRoute } from 'rendergate';
import { isInternal } from '../common/extra-classes.js';
import { listOf } from '../common/fields.js';
import { wildcardOf } from '../common/hostnames.js';
import { literalPrefix } from '../common/regex.js';
import { ingressEntryPoint } from '../common/traffic.js';
import { isChallengePath, parsePath } from '../common/url-paths.js';
import { declaredReach } from '../features/host-ownership/reservations.js';
import { reservesAllHosts } from '../features/host-ownership/settings.js';
import { servesHttp3 } from '../features/http3/settings.js';
import { entriesOf, overlapping, requiresProtection } from '../features/required-protection/entries.js';
import { isLeftToRoutes } from '../features/shared-gateway/cells.js';
import type { BackendRoute } from '../policy/protection.js';
import { backendNameAt, ingressPlanOf, isStringPrefix, routeKey } from './claims.js';
import { redirectBackend, servedAliases } from './hosts/aliases.js';
import { matchOf } from './paths/path-types.js';
import { activeRoutes, defaultHosts } from './paths/route-patterns.js';
import { ADD_SLASH, slashEntries } from './paths/trailing-slash.js';
import { unroutedBackend, unroutedHosts } from './snippets/server-snippets.js';
import { isTcpOnly } from './tls/tcp-only.js';
import type { IngressInstance, IngressPlan, PathRule } from './types.js';

type Reader = Pick<IngressInstance, 'item' | 'renderSubject' | 'shared' | 'traffic' | 'extraContext'>;

/** Each host has its own table, like a listener: its requests do not fall back to a wildcard. */
export function declareIngress(given: Reader, plan: IngressPlan | undefined): void {
  if (!plan) return;
  const instance = withReach(given);
  const entryPoint = ingressEntryPoint(given.extraContext);
  const { traffic, shared } = instance;
  const { rank } = plan;
  const hasHttp3 = (host: string, site = host): true | undefined => {
    if (!servesHttp3(given.extraContext) || isTcpOnly(given, site)) return undefined;
    return shared.select('passthrough', 'passthrough-host', host) ? undefined : true;
  };
  const rules = [...plan.hosts, ...(plan.challenges ?? []).filter(({ host }) => host === '*')];
  for (const host of new Set([...rules.map((one) => one.host), ...defaultHosts(plan)])) {
    if (isLeftToRoutes(instance, host)) continue;
    traffic.listener({ entryPoint, host, table: host, isSingleLabel: true, rank, hasHttp3: hasHttp3(host) });
  }
  const listed = listedAliases(given, plan);
  for (const { name, host, redirect } of servedAliases(instance, plan)) {
    if (isLeftToRoutes(instance, name)) continue;
    const listener = {
      entryPoint,
      host: name,
      isSingleLabel: true,
      rank,
      hasHttp3: hasHttp3(name, redirect ? name : host),
    };
    traffic.listener(
      redirect ? { ...listener, table: name } : { ...listener, table: host, aliasOf: host, refused: listed.get(name) },
    );
    if (redirect)
      traffic.route(defaultRoute(entryPoint, name, redirectBackend(name, plan.extraClass), 'metadata.annotations'));
  }
  const fields = fieldsOf(instance, plan);
  const needsTls = tlsTestOf(instance);
  declarePaths(instance, plan, fields, needsTls);
  declareSlashEntries(instance, plan, fields);
  const defaultField = plan.implicitFallback ? 'metadata.annotations' : 'spec.defaultBackend';
  for (const host of defaultHosts(plan)) {
    const winner = host === '*' ? shared.select('routing', 'route', '=*') : shared.select('routing', 'host', host);
    const record = defaultRoute(entryPoint, host, backendNameAt(plan, plan.fallback ?? 0), defaultField);
    if (winner === rank)
      traffic.route({
        ...record,
        isUnrouted: plan.implicitFallback === 'unrouted' || undefined,
        needsTls: needsTls(host),
      });
  }
  for (const host of unroutedHosts(instance, plan))
    traffic.route(defaultRoute(entryPoint, host, unroutedBackend(rank), 'metadata.annotations'));
}

/** The instance whose routes say who can reach them. */
function withReach(given: Reader): Reader {
  const { extraContext, traffic } = given;
  const isReserving = reservesAllHosts(extraContext);
  const internal = isInternal(extraContext) && { isInternal: true };
  if (!isReserving && !internal) return given;
  const route = (record: TrafficRoute): void =>
    traffic.route({ ...record, ...(isReserving && declaredReach(given, record)), ...internal });
  return { ...given, traffic: { ...traffic, route } };
}

/** All that the Ingress asks for, also those that others have won. */
export function ingressRoutesOf(instance: Reader): BackendRoute[] {
  const plan = ingressPlanOf(instance);
  if (!plan) return [];
  const listed = listedAliases(instance, plan);
  const aliases = (plan.aliases ?? []).filter(({ name }) => listed.has(name));
  const fallback = { backend: plan.fallback ?? 0, path: '/', exact: false };
  const defaults = defaultHosts(plan).map((host) => ({ host, routes: [fallback] }));
  return [...plan.hosts, ...(plan.challenges ?? []), ...defaults].flatMap(({ host, routes }) => {
    const own = aliases.filter((alias) => alias.host === host);
    const names = [
      { host, field: 'spec.rules' },
      ...own.map(({ name }) => ({ host: name, field: 'metadata.annotations' })),
    ];
    return routes.flatMap(({ backend, path, exact }) =>
      names.map(({ host: name, field }) => ({
        backend: backendNameAt(plan, backend),
        host: name,
        path: exact ? `${path}/` : path,
        named: { host: name, field },
        aliasOf: host,
      })),
    );
  });
}

/**
 * The entries of requiredProtection for each alias that has some. An alias leads to the backends of all Ingresses of its
 * host, so its listener declares the entries, and those Ingresses do no work for it.
 */
function listedAliases({ extraContext }: Reader, { aliases = [] }: IngressPlan): Map<string, RefusedRequests[]> {
  const names = requiresProtection(extraContext) ? aliases.flatMap(({ name, redirect }) => (redirect ? [] : name)) : [];
  const entries = names.length > 0 ? entriesOf(extraContext, names) : [];
  const byName = names.map((name) => [name, overlapping(entries, [name])] as const);
  return new Map(byName.filter(([, own]) => own.length > 0));
}

type TlsTest = (host: string) => true | undefined;

/** Whether the Ingress asks for TLS for a host. An entry without a Secret does not, because TLS may end at a load balancer. */
function tlsTestOf({ item }: Reader): TlsTest {
  const lists = listOf(item.spec?.tls).flatMap((entry) => (entry?.secretName ? [listOf(entry.hosts)] : []));
  const names = new Set(lists.flatMap((hosts) => (hosts.length > 0 ? hosts : '*')));
  return (host) => (host !== '*' && (names.has(host) || names.has('*') || names.has(wildcardOf(host)))) || undefined;
}

function defaultRoute(entryPoint: string, host: string, name: string, field: string): TrafficRoute {
  return { entryPoint, table: host, host, path: '/', pathType: 'default', field, backends: [{ name }] };
}

export function pathTypeOf(route: Pick<PathRule, 'exact' | 'path'>): TrafficRoute['pathType'] {
  if (route.exact) return 'exact';
  return isStringPrefix(route) ? 'string-prefix' : 'prefix';
}

function declarePaths(instance: Reader, plan: IngressPlan, fields: Map<string, string>, needsTls: TlsTest): void {
  const { traffic, shared } = instance;
  const entryPoint = ingressEntryPoint(instance.extraContext);
  for (const rule of [...plan.hosts, ...(plan.challenges ?? [])]) {
    const { host, routes } = rule;
    // The frontend finds a challenge by the request's own host, whichever table that has.
    const isChallenge = plan.challenges?.includes(rule) === true;
    const recordOf = (route: PathRule) => {
      const { path } = route;
      return {
        entryPoint,
        table: isChallenge && !host.startsWith('*') ? undefined : host,
        host,
        path,
        rank: plan.rank,
        field: fields.get(routeKey(host, route)) ?? fields.get(`${host}${path}/`) ?? 'metadata.annotations',
        backends: [{ name: backendNameAt(plan, route.backend) }],
        isExpected: isChallengePath(path) || undefined,
        needsTls: isChallenge ? undefined : needsTls(host),
      };
    };
    const active = activeRoutes(instance, plan, host, routes);
    const activeKeys = new Set(active.map(({ route }) => routeKey(host, route)));
    for (const route of routes.filter((one) => !activeKeys.has(routeKey(host, one))))
      traffic.route({ ...recordOf(route), pathType: pathTypeOf(route), isShadowed: true });
    active.forEach(({ route, tieBreaker }, index) => {
      const key = routeKey(host, route);
      const record = recordOf(route);
      const { exact, regex } = route;
      if (regex === undefined) return traffic.route({ ...record, pathType: pathTypeOf(route), rank: tieBreaker });
      if (exact && shared.select('routing', 'route', key) === plan.rank)
        traffic.route({ ...record, pathType: 'exact' });
      const rank = `${tieBreaker} ${String(index).padStart(5, '0')}`;
      traffic.route({ ...record, pathType: 'regex', regex: { source: regex, prefix: literalPrefix(regex) }, rank });
    });
  }
}

function declareSlashEntries(instance: Reader, plan: IngressPlan, fields: Map<string, string>): void {
  const { traffic } = instance;
  const entries = slashEntries(instance, plan);
  for (const { host, path, backend, route } of entries) {
    traffic.route({
      entryPoint: ingressEntryPoint(instance.extraContext),
      table: host,
      host,
      path,
      rank: plan.rank,
      backends: [{ name: backend }],
      pathType: 'exact',
      field: fields.get(routeKey(host, route)) ?? 'spec.rules',
      // The route with the slash has the warnings.
      isExpected: (backend === ADD_SLASH && !route.exact) || undefined,
    });
  }
  if (entries.some(({ backend }) => backend === ADD_SLASH))
    traffic.backend({ name: ADD_SLASH, actions: [{ description: '301 redirect to $uri/', status: 301 }] });
}

/** The field of each path, by `routeKey`. In the plan, the fields would count toward its size limit. */
function fieldsOf({ item }: Reader, { hosts }: IngressPlan): Map<string, string> {
  const matching = { keepsSlash: false, stringPrefixes: hosts.some(({ routes }) => routes.some(isStringPrefix)) };
  const fields = new Map<string, string>();
  listOf(item.spec?.rules).forEach((rule, i) => {
    listOf(rule?.http?.paths).forEach((given, j) => {
      const host = String(rule?.host || '*').toLowerCase();
      const key = routeKey(host, matchOf(given?.pathType, parsePath(given?.path, ''), matching));
      if (!fields.has(key)) fields.set(key, `spec.rules[${i}].http.paths[${j}]`);
    });
  });
  return fields;
}
