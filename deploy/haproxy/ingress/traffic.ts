// Declares the hosts and routes of an Ingress, for traffic impacts and `explain --url`.
import type { TrafficRoute } from 'rendergate';
import { listOf } from '../common/fields.js';
import { literalPrefix } from '../common/regex.js';
import { INGRESS_ENTRY_POINT as entryPoint } from '../common/traffic.js';
import { parsePath } from '../common/url-paths.js';
import { isChallengePath } from './acme.js';
import { backendNameAt, routeKey } from './claims.js';
import { servedAliases } from './host-aliases.js';
import { defaultHosts, regexOwner } from './route-patterns.js';
import type { IngressInstance, IngressPlan } from './types.js';

type Reader = Pick<IngressInstance, 'item' | 'renderSubject' | 'shared' | 'traffic'>;

/** Each host has its own table, like a listener: its requests do not fall back to a wildcard. */
export function declareIngress(instance: Reader, plan: IngressPlan | undefined): void {
  if (!plan) return;
  const { traffic, shared } = instance;
  const { rank } = plan;
  for (const host of new Set([...plan.hosts.map((one) => one.host), ...defaultHosts(plan)]))
    traffic.listener({ entryPoint, host, table: host, isSingleLabel: true, rank });
  for (const { name, host, redirect } of servedAliases(instance, plan)) {
    const listener = { entryPoint, host: name, isSingleLabel: true, rank };
    traffic.listener(redirect ? { ...listener, table: name } : { ...listener, table: host, aliasOf: host });
    if (redirect) traffic.route(defaultRoute(name, `redirect:${name}`, 'metadata.annotations'));
  }
  declarePaths(instance, plan);
  for (const host of defaultHosts(plan)) {
    const winner = host === '*' ? shared.select('routing', 'route', '=*') : shared.select('routing', 'host', host);
    if (winner === rank)
      traffic.route(defaultRoute(host, backendNameAt(plan, plan.fallback ?? 0), 'spec.defaultBackend'));
  }
}

function defaultRoute(host: string, name: string, field: string): TrafficRoute {
  return { entryPoint, table: host, host, path: '/', pathType: 'default', field, backends: [{ name }] };
}

function declarePaths(instance: Reader, plan: IngressPlan): void {
  const { traffic, shared } = instance;
  const fields = fieldsOf(instance);
  for (const rule of [...plan.hosts, ...(plan.challenges ?? [])]) {
    const { host, routes } = rule;
    // The frontend finds a challenge by the request's own host, whichever table that has.
    const isChallenge = plan.challenges?.includes(rule) === true;
    routes.forEach((route, index) => {
      const key = routeKey(host, route);
      if (shared.select('routing', 'route', key) !== plan.rank) return;
      const { path, exact, regex } = route;
      const record = {
        ...{ entryPoint, table: isChallenge && !host.startsWith('*') ? undefined : host, host, path, rank: plan.rank },
        field: fields.get(key) ?? fields.get(`${host}${path}/`) ?? 'metadata.annotations',
        backends: [{ name: backendNameAt(plan, route.backend) }],
        isExpected: isChallengePath(path) || undefined,
      };
      const isRegex = regex !== undefined && regexOwner(instance, host) !== undefined;
      if (exact || !isRegex) traffic.route({ ...record, pathType: exact ? 'exact' : 'prefix' });
      if (!isRegex) return;
      const rank = `${plan.rank} ${String(index).padStart(5, '0')}`;
      traffic.route({ ...record, pathType: 'regex', regex: { source: regex, prefix: literalPrefix(regex) }, rank });
    });
  }
}

/** The field of each path, by `routeKey`. In the plan, the fields would count toward its size limit. */
function fieldsOf({ item }: Reader): Map<string, string> {
  const fields = new Map<string, string>();
  listOf(item.spec?.rules).forEach((rule, i) => {
    listOf(rule?.http?.paths).forEach((given, j) => {
      const [exact, path] = [given?.pathType === 'Exact', parsePath(given?.path, '')];
      const host = String(rule?.host || '*').toLowerCase();
      const key = routeKey(host, { backend: 0, exact, path: exact || path.endsWith('/') ? path : `${path}/` });
      if (!fields.has(key)) fields.set(key, `spec.rules[${i}].http.paths[${j}]`);
    });
  });
  return fields;
}
