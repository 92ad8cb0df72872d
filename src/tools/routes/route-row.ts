// The JSON of `rendergate routes` (docs/guides/routes.md). The playground's page imports it too.
import type { Diagnosis, ReportedRoute } from '../../render/protocol/route-report.js';
import type { AccessRule, NamedObject } from '../../render/protocol/traffic.js';

export interface RouteBackend {
  /** "namespace/name:port". */
  readonly service: string;
  readonly weight: number;
  /** The ready endpoints, as HOST:PORT. Undefined if they are unknown. */
  readonly endpoints: readonly string[] | undefined;
}

export interface RouteRow
  extends Diagnosis, Pick<ReportedRoute, 'rule' | 'entryPoint' | 'match' | 'tls' | 'http3' | 'actions'> {
  readonly object: Pick<NamedObject, 'kind' | 'namespace' | 'name'>;
  readonly backends: readonly RouteBackend[];
  /** `values` is absent if the user may not read them. */
  readonly access: readonly Pick<AccessRule, 'type' | 'values' | 'parent'>[];
  /** When a `pending` object was changed, in RFC 3339. */
  readonly since?: string | undefined;
}

export interface RouteTable {
  /** `reports`: what the install serves. `render`: a prediction. */
  readonly source: 'reports' | 'render';
  readonly routes: readonly RouteRow[];
  /** What could not be seen. */
  readonly gaps: readonly string[];
}

export function objectText({ object: { kind, namespace, name } }: Pick<RouteRow, 'object'>): string {
  return `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`;
}

/** Such as "/cart", "=/health" or "~/v[12] (GET, header x-version)". */
export function pathText({ match }: RouteRow): string {
  if (match === undefined) return '';
  const { path, pathType, method, headers = [], query = [] } = match;
  const text = { exact: `=${path}`, prefix: path, 'string-prefix': `${path}*`, regex: `~${path}` }[pathType];
  const conditions = [
    method ?? [],
    headers.map((name) => `header ${name}`),
    query.map((name) => `query ${name}`),
  ].flat();
  return conditions.length === 0 ? text : `${text} (${conditions.join(', ')})`;
}

/** Leaves out the namespace of the route's own object. */
export function servicesText({ backends, object }: RouteRow): string {
  const own = `${object.namespace}/`;
  return backends.map(({ service }) => (service.startsWith(own) ? service.slice(own.length) : service)).join(',');
}

export function endpointsText({ backends }: RouteRow): string {
  return backends.map(({ endpoints }) => endpoints?.length ?? '?').join(',');
}

export function accessText({ access }: RouteRow): string {
  const rules = access.map(({ type, parent }) => (parent === undefined ? type : `${type} (${parent})`));
  return [...new Set(rules)].join(',');
}
