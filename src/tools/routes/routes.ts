import { setTimeout as delay } from 'node:timers/promises';
import { stringify } from 'yaml';
import { apiClient } from '../../app/startup/kube-options.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { EXTRA_CLASS_ENTRY_POINT } from '../../config/shipped-contract.js';
import { warn } from '../../input/summary.js';
import { messageOf } from '../../util/system-error.js';
import { includesHost } from '../../render/traffic/hosts.js';
import { UsageError } from '../../util/usage-error.js';
import { columns } from '../columns.js';
import { printableJson } from '../explain/report.js';
import { NO_REPORTS, openClusterView, withCaveat } from '../live/cluster-view.js';
import { readsInstall, type ViewOptions } from '../live/view-options.js';
import { ROUTES_MISSING } from '../live/reports.js';
import type { View } from '../live/view.js';
import {
  accessText,
  endpointsText,
  objectText,
  pathText,
  type RouteRow,
  type RouteTable,
  servicesText,
} from './route-row.js';
import { routeTable } from './route-table.js';

export interface RoutesOptions extends ViewOptions {
  readonly allNamespaces?: boolean;
  readonly host?: string;
  readonly watch?: boolean;
  readonly output: 'text' | 'wide' | 'json' | 'yaml';
}

/** The routes that the options select. */
interface Selection {
  readonly table: RouteTable;
  readonly namespace: string | undefined;
}

type Column = readonly [title: string, cell: (row: RouteRow) => string];

const NAMESPACE: Column = ['NAMESPACE', ({ object }) => object.namespace];
const COLUMNS: readonly Column[] = [
  ['HOST', ({ match }) => match?.host ?? ''],
  ['PATH', pathText],
  ['OBJECT', ({ object }) => `${object.kind.toLowerCase()}/${object.name}`],
  ['SERVICE', servicesText],
  ['READY', endpointsText],
  ['TLS', ({ tls = '', http3 }) => (http3 ? `${tls},h3` : tls)],
  ['ACCESS', accessText],
];
const ENTRY_POINT: Column = ['ENTRY POINT', ({ entryPoint = '' }) => entryPoint];
const WIDE: readonly Column[] = [
  ENTRY_POINT,
  ['RULE', ({ rule = '' }) => rule],
  ['ACTIONS', ({ actions }) => actions.join('; ')],
  ['CAUSE', ({ cause = '' }) => cause],
];

/** A watch also waits five times as long as a reading takes. */
const MIN_WATCH_MS = 1_000;

export async function routes(options: RoutesOptions): Promise<void> {
  if (!readsInstall(options)) {
    if (options.watch === true) throw new UsageError('--watch needs an install: pass --kube, without --config');
    return print(await ofLocalRender(options), options);
  }
  const client = await apiClient(options);
  try {
    const first = await ofInstall(client, options);
    for (const gap of first.table.gaps) warn(gap);
    print(first, options);
    if (isUnknown(first.table)) process.exitCode = 2;
    if (options.watch === true) await watch(client, first, options);
  } finally {
    await client.close();
  }
}

async function ofInstall(client: ApiClient, options: RoutesOptions): Promise<Selection> {
  const namespace = options.allNamespaces ? undefined : (options.namespace ?? client.namespace);
  return select(withCaveat(await openClusterView(client, options, namespace)), namespace, options);
}

async function ofLocalRender(options: RoutesOptions): Promise<Selection> {
  const { viewOfRender, withLocalRender } = await import('../live/local-render.js');
  return withLocalRender(options, async (render) => {
    const { engine, contextNamespace } = render;
    // Listing the routes of manifests does not need HAProxy.
    if (engine.result === 'unchecked') {
      warn(`HAProxy has not checked these routes: ${engine.problem}`);
      await engine.acceptUnchecked();
    }
    const namespace = options.allNamespaces ? undefined : (options.namespace ?? contextNamespace);
    return select(await viewOfRender(render), namespace, options);
  });
}

async function select(view: View, namespace: string | undefined, { host }: RoutesOptions): Promise<Selection> {
  const all = await routeTable(view);
  const routes = all.routes.filter(
    (row) => (namespace ?? row.object.namespace) === row.object.namespace && isForHost(row, host),
  );
  return { table: { ...all, routes }, namespace };
}

/** Includes the wildcards that may take requests for the host. */
function isForHost({ match }: RouteRow, wanted: string | undefined): boolean {
  if (wanted === undefined) return true;
  return includesHost(match?.host ?? '', wanted.toLowerCase());
}

/** A table without routes may have missed them. */
function isUnknown({ routes, source, gaps }: RouteTable): boolean {
  const hidesRoutes = (gap: string): boolean =>
    source === 'render' ? gap !== NO_REPORTS : gap.endsWith(ROUTES_MISSING);
  return routes.length === 0 && gaps.some(hidesRoutes);
}

function print(selection: Selection, options: RoutesOptions): void {
  const { table, namespace } = selection;
  if (options.output === 'json') process.stdout.write(`${printableJson(table)}\n`);
  else if (options.output === 'yaml') process.stdout.write(stringify(table, { aliasDuplicateObjects: false }));
  else if (table.routes.length > 0) process.stdout.write(`${columns(cellsOf(selection, options)).join('\n')}\n`);
  else {
    const where = namespace === undefined ? '' : ` in ${namespace} namespace`;
    process.stderr.write(
      isUnknown(table) ? `No routes could be seen${where}, but it may have some.\n` : `No routes found${where}.\n`,
    );
  }
}

/** The first row has the titles. */
function cellsOf({ table: { routes, gaps, source }, namespace }: Selection, { output }: RoutesOptions): string[][] {
  const isPredicted = source === 'render' && gaps.length > 0;
  const state: Column = ['STATE', (row) => (isPredicted ? `${row.state} (unverified)` : row.state)];
  const hasClasses = routes.some(({ entryPoint = '' }) => EXTRA_CLASS_ENTRY_POINT.test(entryPoint));
  const shown = [
    ...(namespace === undefined ? [NAMESPACE] : []),
    ...COLUMNS,
    state,
    ...(output === 'wide' ? WIDE : hasClasses ? [ENTRY_POINT] : []),
  ];
  return [shown.map(([title]) => title), ...routes.map((row) => shown.map(([, cell]) => cell(row)))];
}

/** Never ends. A reading that fails is repeated. */
async function watch(client: ApiClient, first: Selection, options: RoutesOptions): Promise<never> {
  let shown = first;
  let waitMs = MIN_WATCH_MS;
  let hasFailed = false;
  for (;;) {
    await delay(waitMs);
    const started = performance.now();
    try {
      const next = await ofInstall(client, options);
      for (const gap of next.table.gaps) if (!shown.table.gaps.includes(gap)) warn(gap);
      printChanges(shown, next, options);
      shown = next;
      hasFailed = false;
    } catch (error) {
      if (!hasFailed) warn(`${messageOf(error)}; trying again`);
      hasFailed = true;
    }
    waitMs = Math.max(MIN_WATCH_MS, 5 * (performance.now() - started));
  }
}

/** A table gets the rows that differ, and JSON and YAML another whole document. */
function printChanges(before: Selection, after: Selection, options: RoutesOptions): void {
  if (options.output === 'json' || options.output === 'yaml') {
    if (JSON.stringify(before.table) === JSON.stringify(after.table)) return;
    if (options.output === 'yaml') process.stdout.write('---\n');
    return print(after, options);
  }
  const identity = (row: RouteRow): string => [objectText(row), row.entryPoint, row.match?.host, pathText(row)].join();
  const kept = new Set(after.table.routes.map(identity));
  const removed = before.table.routes.filter((row) => row.match !== undefined && !kept.has(identity(row)));
  const routes = [...after.table.routes, ...removed.map((row) => ({ ...row, state: 'removed' as never, cause: '' }))];
  const known = new Set(before.table.routes.length > 0 ? cellsOf(before, options).map((cells) => cells.join()) : []);
  const cells = cellsOf({ ...after, table: { ...after.table, routes } }, options);
  const lines = columns(cells).filter((_, at) => !known.has(cells[at]?.join() ?? ''));
  if (routes.length > 0 && lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`);
}
