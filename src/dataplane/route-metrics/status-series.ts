import { routeLabels } from './route-series.js';
import { SeriesTable } from './series-table.js';
import { add, registerTable, type Scraped } from './table-metrics.js';
import { STATUS_CLASSES } from './worker-connection.js';

/** The most combinations of a route and a status that have a series of their own. */
export const MAX_STATUSES = 16_000;

/** Requests that ended in the same way. If their reports were lost, only the status class is known. */
export interface Outcome {
  readonly status: string;
  readonly statusClass: string;
  readonly answeredBy: 'application' | 'proxy' | '';
  readonly site: string;
}

/** The position of a status in `STATUS_CLASSES`, as HAProxy counts it. */
export function classIndexOf(status: number): number {
  return status >= 100 && status < 600 ? Math.floor(status / 100) - 1 : STATUS_CLASSES.length - 1;
}

/** The exact statuses of each route. */
export class StatusSeries {
  readonly #table = new SeriesTable(1, MAX_STATUSES);

  constructor(scraped: Scraped) {
    const help = 'Requests of each Ingress and route, by exact status.';
    registerTable(scraped, { name: 'rendergate_route_responses_total', help, type: 'counter' }, this.#table, (row) => [
      { sharedLabels: row.labels, value: row.numbers[0] ?? 0 },
    ]);
  }

  count(route: string, { status, statusClass, answeredBy }: Outcome, amount: number): void {
    const row = this.#table.rowOf(route, status + answeredBy, (parts, fits) => ({
      ...routeLabels(parts, fits),
      status: fits ? status : statusClass,
      answered_by: answeredBy,
    }));
    add(row, 0, amount);
  }

  retain(routes: ReadonlySet<string>): void {
    this.#table.retain(routes);
  }
}
