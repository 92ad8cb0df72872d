import type { RequestReport } from './request-reports.js';
import { type Labels, OTHER, SeriesTable } from './series-table.js';
import { add, HistogramColumns, registerTable, type Scraped } from './table-metrics.js';
import { STATUS_CLASSES } from './worker-connection.js';

const LABELS = ['object_namespace', 'object_kind', 'object_name', 'service_namespace', 'service_name'];

/** The most combinations of an object and a Service that have series of their own. */
export const MAX_ROUTES = 4000;

const SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];
const CLASS_LABELS = STATUS_CLASSES.map((code) => ({ code }));

const DURATION = new HistogramColumns(
  { name: 'rendergate_route_request_seconds', help: 'Duration of a sample of those requests.', buckets: SECONDS },
  STATUS_CLASSES.length,
);
const FIRST_BYTE = new HistogramColumns(
  {
    name: 'rendergate_route_first_byte_seconds',
    help: 'Time until the response of a sample of those requests began.',
    buckets: SECONDS,
  },
  DURATION.end,
);

export function routeLabels(parts: readonly string[], fits: boolean): Labels {
  const values = fits ? parts : [parts[0], '', OTHER];
  return Object.fromEntries(LABELS.map((name, at) => [name, values[at] ?? '']));
}

/** The status classes and the latencies of each route. A route gets series with its first request. */
export class RouteSeries {
  readonly #table: SeriesTable;

  constructor(scraped: Scraped, maxRoutes = MAX_ROUTES) {
    this.#table = new SeriesTable(FIRST_BYTE.end, maxRoutes);
    const help = 'Requests of each Ingress and route, by status class.';
    // It writes every class, so that rate() sees a route's first error.
    registerTable(scraped, { name: 'rendergate_route_requests_total', help, type: 'counter' }, this.#table, (row) =>
      CLASS_LABELS.map((code, at) => ({ labels: { ...row.labels, ...code }, value: row.numbers[at] ?? 0 })),
    );
    DURATION.register(scraped, this.#table);
    FIRST_BYTE.register(scraped, this.#table);
  }

  /** @param responses By status class. */
  count(route: string, responses: readonly number[]): void {
    const row = this.#table.rowOf(route, '', routeLabels);
    responses.forEach((amount, at) => add(row, at, amount));
  }

  observe(route: string, { status, total, firstByte }: Pick<RequestReport, 'status' | 'total' | 'firstByte'>): void {
    const row = this.#table.rowOf(route, '', routeLabels);
    FIRST_BYTE.observe(row, firstByte);
    // The duration of a WebSocket is no latency.
    if (status !== 101) DURATION.observe(row, total);
  }

  retain(routes: ReadonlySet<string>): void {
    this.#table.retain(routes);
  }
}
