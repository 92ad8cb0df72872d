// Every reported route repeats the rules of its backends, so a small object can have a very large report.
import type { Declaration } from '../traffic/declaration.js';
import { first, scan, type TrafficIndex } from '../traffic/traffic-index.js';

const MAX_OBJECT_BYTES = 1_000_000;
const MAX_PART_BYTES = 2_000_000;
const ROUTE_BYTES = 400;

/** Estimates sizes without making the reports, which would hold up the render thread. */
export class PartBudget {
  #left = MAX_PART_BYTES;

  constructor(private readonly traffic: TrafficIndex) {}

  /** False, and spends nothing, if the routes of the object do not fit. */
  spend(declarations: readonly Declaration[]): boolean {
    const limit = Math.min(MAX_OBJECT_BYTES, this.#left);
    let bytes = 0;
    for (const { kind, record } of declarations) {
      if (kind !== 'route') continue;
      const backends = record.backends.map(({ name }) => first(this.traffic, 'backend', [name])?.record);
      const hosts = 1 + scan(this.traffic, 'alias', [record.entryPoint, record.host]).length;
      bytes += hosts * (ROUTE_BYTES + JSON.stringify([record, backends]).length);
      if (bytes > limit) return false;
    }
    this.#left -= bytes;
    return true;
  }
}
