// Endpoints are in no traffic declaration, because they change too often. So a review reads them from the rendered backends.
import type { Answer } from '../protocol/traffic.js';
import { type InstanceResult, writtenBy } from '../stages/instance-result.js';
import { answersAll } from '../traffic/answer.js';
import type { TrafficChange } from '../traffic/compare.js';
import { readServers, type Server } from '../traffic/endpoints.js';
import { first, type TrafficIndex } from '../traffic/traffic-index.js';

/** The backends of one render. */
export class RenderedBackends {
  /** By the instance that declares them. */
  readonly #servers = new Map<string, ReadonlyMap<string, readonly Server[]>>();

  constructor(
    private readonly traffic: TrafficIndex,
    private readonly resultOf: (instance: string) => unknown,
  ) {}

  /** Whether every request goes to a Service that has no ready endpoint. */
  isUnready({ backends, actions }: Answer): boolean {
    if (backends.length === 0 || actions.some(answersAll)) return false;
    return backends.every(({ name, service }) => service !== undefined && this.#serversOf(name)?.length === 0);
  }

  /** Undefined if the instance that declares the backend does not write its section. */
  #serversOf(backend: string): readonly Server[] | undefined {
    const owner = first(this.traffic, 'backend', [backend])?.owner;
    if (owner === undefined) return undefined;
    if (!this.#servers.has(owner)) {
      const result = this.resultOf(owner) as InstanceResult | undefined;
      this.#servers.set(owner, readServers(writtenBy(result)));
    }
    return this.#servers.get(owner)?.get(backend);
  }
}

/** Whether requests that worked go to other Services, and none of those is ready. */
export function becomesUnready(change: TrafficChange, older: RenderedBackends, newer: RenderedBackends): boolean {
  const was = change.before.answer;
  const is = change.after.answer;
  if (was === undefined || is === undefined || !change.worked || is.failure !== undefined) return false;
  return change.types.includes('backend') && newer.isUnready(is) && !older.isUnready(was);
}
