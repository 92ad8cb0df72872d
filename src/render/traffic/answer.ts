import type { WatchedResource } from '../../config/render-config.js';
import { objectOfInstance, parseInstanceKey } from '../protocol/keys.js';
import type { AccessRule, Action, Answer, Failure, Match, NamedObject } from '../protocol/traffic.js';
import type { BackendRecord, Declaration, ListenerRecord, RouteRecord } from './declaration.js';
import { includesHost } from './hosts.js';
import { loopOf } from './redirect-target.js';
import type { Requests, Resolution, Route, Router } from './router.js';
import { first } from './traffic-index.js';

export interface Kinds {
  readonly watchedResources: readonly Pick<WatchedResource, 'alias' | 'kind'>[];
}

export function objectOf({ watchedResources }: Kinds, { owner }: Declaration): NamedObject {
  const ref = objectOfInstance(parseInstanceKey(owner));
  return { ...ref, kind: watchedResources.find(({ alias }) => alias === ref.alias)?.kind ?? ref.alias };
}

export function matchOf({ host, path, pathType, regex, method, headers = [], query = [] }: Requests): Match {
  return {
    host,
    path: regex?.source ?? (pathType === 'exact' ? path : path.replace(/(?<=.)\/$/, '')),
    pathType: pathType === 'default' ? 'prefix' : pathType,
    ...(method !== undefined && { method }),
    ...(headers.length > 0 && { headers: [...new Set(headers.map(({ name }) => name))] }),
    ...(query.length > 0 && { query: [...new Set(query.map(({ name }) => name))] }),
  };
}

/** Joins a route with its listener, certificate and backends. Undefined for a 404. */
export function answerOf(
  kinds: Kinds,
  router: Router,
  requests: Requests,
  { listener, route }: Resolution,
): Answer | undefined {
  if (route === undefined) {
    if (listener?.record.failure === undefined) return undefined;
    const { host, field, failure, access = [] } = listener.record;
    const match: Match = { host, path: '/', pathType: 'prefix' };
    return { object: objectOf(kinds, listener), rule: field, match, access, actions: [], backends: [], failure };
  }
  const { record } = route;
  const backendOf = (name?: string): BackendRecord | undefined =>
    name === undefined ? undefined : first(router.index, 'backend', [name])?.record;
  const declared = record.backends.map(({ name }) => backendOf(name));
  const backends = record.backends.map(({ name, weight = 1, failure }, at) => ({
    name: declared[at]?.section ?? name,
    service: declared[at]?.service,
    weight,
    failure:
      failure ??
      refusalOf(declared[at], requests, record, listener?.record) ??
      declared[at]?.failure ??
      backendOf(declared[at]?.section)?.failure,
  }));
  const rules = <T extends AccessRule | Action>(
    of: (backend: BackendRecord) => readonly (T & { hosts?: readonly string[] | undefined })[] | undefined,
  ): T[] => {
    const all = declared.flatMap((backend) => (backend && of(backend)) ?? []);
    const own = all.flatMap(({ hosts, ...rule }) => (hosts?.includes(record.host) === false ? [] : [rule as T]));
    return declared.length === 1 ? own : [...new Map(own.map((rule) => [JSON.stringify(rule), rule])).values()];
  };
  const access = [...(listener?.record.access ?? []), ...rules<AccessRule>((backend) => backend.access)];
  for (const rule of record.access ?? []) if (!access.some(({ type }) => type === rule.type)) access.push(rule);
  const hasHost = (pattern: string): boolean => includesHost(pattern, requests.host);
  const certificate = router.certificate(requests.entryPoint, requests.host);
  const actions = rules<Action>(({ actions = [] }) =>
    actions.flatMap(({ skipsDefaultRoute, requestHosts, ...action }) =>
      (skipsDefaultRoute === true && record.pathType === 'default') || requestHosts?.some(hasHost) === false
        ? []
        : [action],
    ),
  ).filter(({ path }) => path === undefined || router.coversPath(requests, { ...requests, ...exactly(path) }));
  const [only, other] = backends;
  if (only && !other) only.failure ??= loopOf(router, requests, { listener, route }, actions);
  return {
    object: objectOf(kinds, route),
    rule: record.field,
    match: matchOf(record),
    certificate,
    ...(certificate !== undefined && listener?.record.hasHttp3 === true && { http3: true }),
    ...(record.isInternal === true && { isInternal: true }),
    access,
    actions,
    backends,
    canary: canaryOf(router, route),
    failure: backends.find(({ failure }) => failure !== undefined)?.failure,
  };
}

function refusalOf(
  backend: BackendRecord | undefined,
  { host, path, pathType, regex }: Requests,
  route: RouteRecord,
  listener: ListenerRecord | undefined,
): Failure | undefined {
  if (backend?.refusal === undefined) return undefined;
  const { cause, fix, skipsHosts } = backend.refusal;
  const requests = listener?.refused ?? backend.refusal.requests;
  const { isStream = false, scheme, access = [] } = listener ?? {};
  // A connection to a TCP port has no host.
  if (access.length > 0 || skipsHosts?.includes(route.host) || (isStream && scheme === undefined)) return undefined;
  const start = isStream ? '/' : (regex?.prefix ?? (pathType === 'exact' ? `${path}/` : path));
  const entry = requests.find((one) => includesHost(one.host, host) && start.startsWith(one.path ?? ''));
  return entry === undefined || entry.isExempt === true ? undefined : { ...(!isStream && { status: 403 }), cause, fix };
}

/** Whether an action answers all requests of its route. */
export function answersAll({ status, scheme, path, pathRegex, except }: Action): boolean {
  return status !== undefined && (scheme ?? path ?? pathRegex ?? except) === undefined;
}

function exactly(path: string): Pick<Requests, 'path' | 'pathType' | 'regex'> {
  return { path, pathType: 'exact', regex: undefined };
}

/** A route that has become a regular expression keeps the canary of its path. */
function canaryOf({ index }: Router, { record }: Route): Answer['canary'] {
  const { entryPoint, table = '', host, path, pathType } = record;
  const parts = [entryPoint, table, host, path, ...(pathType === 'regex' ? [] : [pathType])];
  const canary = first(index, 'canary', parts)?.record;
  if (canary === undefined) return undefined;
  const { service, when, backend } = canary;
  return { service, when, ...(backend !== undefined && { backend }) };
}
