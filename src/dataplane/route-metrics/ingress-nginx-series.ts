import { routeParts } from '../../config/shipped-contract.js';
import type { BackendNames, Destination } from './backend-names.js';
import type { RequestReport } from './request-reports.js';
import { OTHER, type Row, SeriesTable } from './series-table.js';
import type { Outcome } from './status-series.js';
import { add, HistogramColumns, registerSamples, registerTable, type Scraped } from './table-metrics.js';

/** The most combinations of an Ingress, a Service, a host and a status that have series of their own. */
export const MAX_COMBINATIONS = 6000;

/** The default of ingress-nginx, so that queries for one bucket keep working. */
const SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

const REQUEST_DURATION = new HistogramColumns(
  {
    name: 'nginx_ingress_controller_request_duration_seconds',
    help: "Time from a request's first byte to its response's last.",
    buckets: SECONDS,
  },
  1,
);
const RESPONSE_DURATION = new HistogramColumns(
  {
    name: 'nginx_ingress_controller_response_duration_seconds',
    help: "Time from the attempt to connect to the application to the response's last byte.",
    buckets: SECONDS,
  },
  REQUEST_DURATION.end,
);

/** The requests of Ingresses and the expiry of certificates, under the names and main labels of ingress-nginx. */
export class IngressNginxSeries {
  readonly #table = new SeriesTable(RESPONSE_DURATION.end, MAX_COMBINATIONS);

  constructor(scraped: Scraped, names: Pick<BackendNames, 'certificates'>) {
    const requests = { name: 'nginx_ingress_controller_requests', help: 'Requests of each Ingress.' };
    registerTable(scraped, { ...requests, type: 'counter' }, this.#table, ({ labels, numbers }) => [
      { sharedLabels: labels, value: numbers[0] ?? 0 },
    ]);
    REQUEST_DURATION.register(scraped, this.#table);
    RESPONSE_DURATION.register(scraped, this.#table);

    const expiry = { name: 'nginx_ingress_controller_ssl_expire_time_seconds', help: 'When a certificate expires.' };
    registerSamples(scraped, { ...expiry, type: 'gauge' }, () =>
      names.certificates.map(({ namespace, secret, host, expires }) => ({
        labels: { namespace, secret_name: secret, host },
        value: expires,
      })),
    );
  }

  count(destination: Destination, outcome: Outcome, amount: number, report?: RequestReport): void {
    if (!destination.isIngress) return;
    const row = this.#rowOf(destination, outcome);
    add(row, 0, amount);
    if (report === undefined) return;
    REQUEST_DURATION.observe(row, report.total);
    if (report.upstream !== undefined) RESPONSE_DURATION.observe(row, report.upstream);
  }

  retain(routes: ReadonlySet<string>): void {
    this.#table.retain(routes);
  }

  #rowOf({ route, canary }: Destination, { status, statusClass, site }: Outcome): Row {
    const detail = `${status} ${site} ${canary?.name} ${canary?.main.route}`;
    return this.#table.rowOf(route, detail, ([namespace = '', , ingress = ''], fits) => {
      if (!fits) return { namespace, ingress: OTHER, service: '', canary: '', host: '', status: statusClass };
      // ingress-nginx names the main Service also if the canary answers, and calls the rules without a host "_".
      const service = routeParts(canary?.main.route ?? route)[4] ?? '';
      return { namespace, ingress, service, canary: canary?.name ?? '', host: site === '*' ? '_' : site, status };
    });
  }
}
