import type * as report from '../../render/protocol/route-report.js';
import { reveal } from '../../render/traffic/withheld.js';
import { changedAt, type EndpointLookup, listedEndpoints, revisionReader } from '../live/live-objects.js';
import type { View } from '../live/view.js';
import { currentFindings } from './current-findings.js';
import { objectText, pathText, type RouteRow, type RouteTable } from './route-row.js';
import { backendsOf, type Comparison, STALE, stateOf, UNPUBLISHED } from './route-state.js';

export type ObjectFinding = report.ReportedFinding & Pick<RouteRow, 'object'>;

type Reported = report.ReportedObject & { readonly namespace: string };

const UNSEEN = 'the install has not seen the object yet, and may not be its controller';
const NO_ROUTE = { backends: [], access: [], actions: [] };

/** Every route of a view, sorted by host and path. */
export async function routeTable(view: View): Promise<RouteTable> {
  return (await examine(view)).table;
}

/** The table, and the findings that it does not show. */
export async function examine(
  view: View,
): Promise<{ readonly table: RouteTable; readonly findings: readonly ObjectFinding[] }> {
  const objects = objectsOf(view);
  const backends = objects.flatMap(({ routes }) => routes.flatMap((route) => route.backends));
  const services = backends.filter(({ servers }) => servers.ports !== undefined).map(({ service }) => service);
  const [endpoints = listedEndpoints, ...compared] = await Promise.all([
    view.live?.endpoints(services, view.namespace === undefined),
    ...view.sources.map((source) => compare(view, source, objects)),
  ]);
  const comparisons = new Map(compared.flatMap((one) => [...one.comparisons]));
  const rows = objects.flatMap((object) =>
    object.routes.map((route) => rowOf(object, route, comparisons.get(object) ?? {}, endpoints, view)),
  );
  const findings = objects.flatMap((object) => findingsOf(object, comparisons.get(object) ?? {}));
  const unserved = findings.filter(({ severity }) => severity === 'unserved').map(unservedRow);
  const routes = sorted([...rows, ...unserved, ...compared.flatMap((one) => one.rows)]);
  return {
    table: { source: view.live === undefined ? 'render' : 'reports', routes, gaps: [...view.gaps] },
    findings: findings.filter(({ severity }) => severity !== 'unserved'),
  };
}

/** The objects that are new, changed or deleted since their report, as "Kind namespace/name". Needs the right to list them. */
export async function unpublishedObjects(view: View): Promise<ReadonlySet<string>> {
  const objects = objectsOf(view);
  const withoutGaps = { ...view, gaps: new Set<string>() };
  const compared = await Promise.all(view.sources.map((source) => compare(withoutGaps, source, objects)));
  const changed = compared.flatMap(({ comparisons, rows }) => [
    ...[...comparisons].flatMap(([object, { difference }]) => (difference === undefined ? [] : object)),
    ...rows.map(({ object }) => object),
  ]);
  return new Set(changed.map(({ kind, namespace, name }) => `${kind} ${namespace}/${name}`));
}

function objectsOf({ parts }: View): readonly Reported[] {
  return parts.flatMap(({ namespace, objects }) => objects.map((object) => ({ ...object, namespace })));
}

/** Those of an object that has changed since may no longer apply. */
function findingsOf(reported: Reported, { same, difference }: Comparison): readonly ObjectFinding[] {
  if (difference !== undefined) return [];
  const { kind, namespace, name } = reported;
  return currentFindings(reported, same).map((finding) => ({ ...finding, object: { kind, namespace, name } }));
}

function unservedRow({ object, cause, fix }: ObjectFinding): RouteRow {
  return { object, ...NO_ROUTE, state: 'rejected', cause, fix };
}

/** `rows` are for the changed objects that have no route in the reports. */
async function compare(
  { live, namespace, gaps }: View,
  source: report.ReportSource,
  objects: readonly Reported[],
): Promise<{ readonly comparisons: ReadonlyMap<Reported, Comparison>; readonly rows: readonly RouteRow[] }> {
  const own = objects.filter(({ alias, revision }) => alias === source.alias && revision !== undefined);
  const listed = await live?.list(source, namespace);
  if (listed === undefined) {
    if (live !== undefined && own.some(({ routes }) => routes.length > 0))
      gaps.add(`cannot list ${source.resource}, so newer changes of them would not be shown as pending`);
    return { comparisons: new Map(), rows: [] };
  }
  const byName = new Map(own.map((object) => [`${object.namespace}/${object.name}`, object]));
  const comparisons = new Map<Reported, Comparison>(own.map((object) => [object, { difference: STALE }]));
  const revisionOf = revisionReader(source);
  const rows = listed.flatMap((current): RouteRow | [] => {
    const { namespace, name } = current.metadata;
    const object = byName.get(`${namespace}/${name}`);
    if (object?.revision === revisionOf(current)) {
      comparisons.set(object, { same: current });
      return [];
    }
    const hasRoutes = object !== undefined && object.routes.length > 0;
    const difference = { ...UNPUBLISHED, ...(!object && { cause: UNSEEN }), since: changedAt(current) };
    if (object !== undefined) comparisons.set(object, { difference });
    return hasRoutes ? [] : { object: { kind: source.kind, namespace, name }, ...NO_ROUTE, ...difference };
  });
  return { comparisons, rows };
}

function rowOf(
  { kind, namespace, name }: Reported,
  route: report.ReportedRoute,
  comparison: Comparison,
  endpointsOf: EndpointLookup,
  view: View,
): RouteRow {
  const { rule, entryPoint, match, tls, http3, actions } = route;
  const backends = backendsOf(route, endpointsOf, view);
  const access = route.access.map(({ values, ...rule }) => {
    const revealed = values?.map((value) => reveal(value, comparison.same));
    return { ...rule, values: revealed?.every((value) => value !== undefined) ? revealed : undefined };
  });
  const row = { object: { kind, namespace, name }, rule, entryPoint, match, backends, tls, http3, access, actions };
  return { ...row, ...stateOf(route, backends, comparison, view) };
}

function sorted(rows: readonly RouteRow[]): readonly RouteRow[] {
  const keyed = rows.map((row) => ({
    row,
    key: [row.match?.host, row.match?.path, pathText(row), row.entryPoint, objectText(row)].join('\0'),
  }));
  return keyed.sort((a, b) => (a.key === b.key ? 0 : a.key < b.key ? -1 : 1)).map(({ row }) => row);
}
