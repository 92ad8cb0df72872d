// Every reported route repeats the rules of its backends, so a small object can have a very large report.
import type { Declaration } from '../traffic/declaration.js';
import { first, scan, type TrafficIndex } from '../traffic/traffic-index.js';

const MAX_OBJECT_BYTES = 1_000_000;
const ROUTE_BYTES = 400;

/** Estimates the size without making the report, which would hold up the render thread. */
export function isTooLargeToReport(traffic: TrafficIndex, declarations: readonly Declaration[]): boolean {
  let bytes = 0;
  for (const { kind, record } of declarations) {
    if (kind !== 'route') continue;
    const backends = record.backends.map(({ name }) => first(traffic, 'backend', [name])?.record);
    const hosts = 1 + scan(traffic, 'alias', [record.entryPoint, record.host]).length;
    bytes += hosts * (ROUTE_BYTES + JSON.stringify([record, backends]).length);
    if (bytes > MAX_OBJECT_BYTES) return true;
  }
  return false;
}
