import { Counter, Histogram, type Registry } from 'prom-client';
import { routeParts } from '../../config/shipped-contract.js';
import { STATUS_CLASSES } from './worker-connection.js';

const LABELS = ['object_namespace', 'object_kind', 'object_name', 'service_namespace', 'service_name'] as const;
type Labels = Record<(typeof LABELS)[number], string>;

/** The most combinations of an object and a Service that have series of their own. */
export const MAX_ROUTES = 4000;
/** No object can have this name. */
const OTHER = '(other)';

const SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

/**
 * The metrics of each route. A route is NAMESPACE/KIND/NAME/SERVICE NAMESPACE/SERVICE, and gets series with its first
 * request. A namespace can hold only as many routes as remain free, so it cannot use up the room of the others.
 */
export class RouteSeries {
  readonly #responses: Counter;
  readonly #durations: Histogram;
  /** The labels of each route with traffic. Those past the limit share the labels of their namespace. */
  readonly #routes = new Map<string, Labels>();
  readonly #namespaces = new Map<string, { own: number; all: number }>();
  #free: number;

  /** @param refresh Runs at each scrape. */
  constructor(registry: Registry, refresh: () => Promise<void>, maxRoutes = MAX_ROUTES) {
    this.#free = maxRoutes;
    this.#responses = new Counter({
      name: 'rendergate_route_requests_total',
      help: 'Requests of each Ingress and route, by status class.',
      labelNames: [...LABELS, 'code'],
      registers: [registry],
      collect: refresh,
    });
    this.#durations = new Histogram({
      name: 'rendergate_route_request_seconds',
      help: 'Duration of a sample of those requests.',
      labelNames: LABELS,
      buckets: SECONDS,
      registers: [registry],
      collect: refresh,
    });
  }

  /** Writes every class, so that rate() sees a route's first error. */
  count(route: string, responses: readonly number[]): void {
    const labels = this.#labelsOf(route);
    STATUS_CLASSES.forEach((code, at) => this.#responses.inc({ ...labels, code }, responses[at] ?? 0));
  }

  observe(route: string, seconds: number): void {
    this.#durations.observe(this.#labelsOf(route), seconds);
  }

  /** Deletes the series of all other routes. */
  retain(routes: ReadonlySet<string>): void {
    for (const [route, labels] of this.#routes) {
      const usage = this.#namespaces.get(labels.object_namespace);
      if (routes.has(route) || usage === undefined) continue;
      this.#routes.delete(route);
      usage.all--;
      if (labels.object_name !== OTHER) [usage.own, this.#free] = [usage.own - 1, this.#free + 1];
      if (labels.object_name !== OTHER || usage.all === usage.own) this.#remove(labels);
      if (usage.all === 0) this.#namespaces.delete(labels.object_namespace);
    }
  }

  #labelsOf(route: string): Labels {
    const known = this.#routes.get(route);
    if (known !== undefined) return known;
    // The copy keeps the labels from holding on to the whole text that the route was cut from.
    const key = Buffer.from(route).toString();
    const parts = routeParts(key);
    const [namespace = ''] = parts;
    const usage = this.#namespaces.get(namespace) ?? { own: 0, all: 0 };
    this.#namespaces.set(namespace, usage);
    const fits = usage.own < this.#free;
    if (fits) [usage.own, this.#free] = [usage.own + 1, this.#free - 1];
    usage.all++;
    const values = fits ? parts : [namespace, '', OTHER];
    const labels = Object.fromEntries(LABELS.map((name, at) => [name, values[at] ?? ''])) as Labels;
    this.#routes.set(key, labels);
    return labels;
  }

  #remove(labels: Labels): void {
    for (const code of STATUS_CLASSES) this.#responses.remove({ ...labels, code });
    this.#durations.remove(labels);
  }
}
