import type { BackendNames, Destination } from './backend-names.js';
import { IngressNginxSeries } from './ingress-nginx-series.js';
import type { RequestReport } from './request-reports.js';
import { classIndexOf, type Outcome, StatusSeries } from './status-series.js';
import type { Scraped } from './table-metrics.js';
import { STATUS_CLASSES } from './worker-connection.js';

/** A report that has not arrived this long after HAProxy counted its request is lost. */
export const REPORT_DELAY_MS = 3000;

/** NGINX's status for a client that left before the response. */
const CLIENT_LEFT = '499';

/** The requests of one route, by status class. */
interface Balance {
  destination: Destination;
  readonly counted: number[];
  readonly reported: number[];
  /** `counted` at the last settlement. All of these should have been reported. */
  due: readonly number[];
}

/**
 * Feeds the series that need a report of every request. HAProxy drops reports rather than let a request wait, but its
 * counters of status classes miss nothing. The difference is added under the name of the class, so totals stay exact.
 */
export class ExactCounts {
  readonly #statuses: StatusSeries;
  readonly #ingressNginx: IngressNginxSeries;
  readonly #balances = new Map<string, Balance>();
  #settledAt = -Infinity;

  constructor(
    scraped: Scraped,
    private readonly names: Pick<BackendNames, 'certificates' | 'series'>,
  ) {
    this.#statuses = new StatusSeries(scraped);
    this.#ingressNginx = new IngressNginxSeries(scraped, names);
  }

  report(destination: Destination, report: RequestReport): void {
    if (this.names.series.size === 0) return;
    const at = classIndexOf(report.status);
    const { reported } = this.#balanceOf(destination);
    reported[at] = (reported[at] ?? 0) + 1;
    const outcome: Outcome = {
      status: report.isAbandoned || report.status < 0 ? CLIENT_LEFT : String(report.status),
      statusClass: STATUS_CLASSES[at] ?? '',
      answeredBy: report.isFromApplication ? 'application' : 'proxy',
      site: report.site,
    };
    this.#add(destination, outcome, 1, report);
  }

  /** @param responses What HAProxy has counted since the last call, by status class. */
  count(destination: Destination, responses: readonly number[]): void {
    if (this.names.series.size === 0) return;
    const { counted } = this.#balanceOf(destination);
    responses.forEach((amount, at) => (counted[at] = (counted[at] ?? 0) + amount));
  }

  /** Adds the requests whose reports are overdue. */
  settle(now: number): void {
    if (now - this.#settledAt < REPORT_DELAY_MS) return;
    this.#settledAt = now;
    for (const balance of this.#balances.values()) {
      const { destination, counted, reported, due } = balance;
      STATUS_CLASSES.forEach((statusClass, at) => {
        const lost = (due[at] ?? 0) - (reported[at] ?? 0);
        if (lost <= 0) return;
        reported[at] = due[at] ?? 0;
        this.#add(destination, { status: statusClass, statusClass, answeredBy: '', site: '' }, lost);
      });
      balance.due = [...counted];
    }
  }

  /** Deletes the series of all other routes, and those that are turned off. */
  retain(routes: ReadonlySet<string>): void {
    const { series } = this.names;
    this.#statuses.retain(series.has('statuses') ? routes : new Set());
    this.#ingressNginx.retain(series.has('ingress-nginx') ? routes : new Set());
    for (const route of this.#balances.keys()) {
      if (series.size === 0 || !routes.has(route)) this.#balances.delete(route);
    }
  }

  #add(destination: Destination, outcome: Outcome, amount: number, report?: RequestReport): void {
    const { series } = this.names;
    if (series.has('statuses')) this.#statuses.count(destination.route, outcome, amount);
    if (series.has('ingress-nginx')) this.#ingressNginx.count(destination, outcome, amount, report);
  }

  #balanceOf(destination: Destination): Balance {
    const open = (): Balance => ({ destination, counted: [], reported: [], due: [] });
    const balance = this.#balances.getOrInsertComputed(destination.route, open);
    balance.destination = destination;
    return balance;
  }
}
