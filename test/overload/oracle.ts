// Judges a run by the real memory, the real sockets and what the clients got. It knows nothing of the design.
import type { Failure } from './clients.js';
import type { Site } from './site.js';
import { MOVING } from './workloads.js';

/** Shares of the limits. */
export interface Sample {
  readonly at: number;
  readonly memory: number;
  readonly sockets: number;
}

const SAMPLE_MS = 50;
/** A busy test process notices a failure late. */
const NEARBY_MS = 3_000;

/** Returns a function that ends the sampling, and gives the samples. */
export function startSampling({ proxy, memoryLimit }: Site, socketLimit: number): () => Sample[] {
  const samples: Sample[] = [];
  const timer = setInterval(() => {
    const memory = proxy.memoryBytes() / memoryLimit;
    samples.push({ at: performance.now(), memory, sockets: proxy.openFiles() / socketLimit });
  }, SAMPLE_MS);
  return () => {
    clearInterval(timer);
    return samples;
  };
}

function violationOf(failure: Failure, samples: readonly Sample[], stalling: string): string | undefined {
  if (failure.namespace !== stalling) return 'its namespace holds little';
  if (failure.kind === 'cut' && failure.workload in MOVING) return 'it kept moving';
  // The one rule for a sudden flood of HTTP/2 uploads acts before any measurement.
  if (failure.detail.includes('too many uploads')) return undefined;
  const nearby = samples.filter(({ at }) => Math.abs(at - failure.at) < NEARBY_MS);
  const isBelowHalf = nearby.every(({ memory, sockets }) => memory < 0.5 && sockets < 0.5);
  return isBelowHalf ? 'the proxy was below half of its memory and sockets' : undefined;
}

export function violationsOf(site: Site, samples: readonly Sample[], failures: readonly Failure[], stalling: string) {
  const violations = failures.flatMap((failure) => {
    const { namespace, workload, kind, detail } = failure;
    const reason = violationOf(failure, samples, stalling);
    return reason ? `${workload} of ${namespace}: ${kind} (${detail}), although ${reason}` : [];
  });
  const peak = Math.max(...samples.map(({ memory }) => memory));
  if (peak > 1) violations.push(`HAProxy took ${Math.round(100 * peak)}% of its memory`);
  const death = site.proxy.death();
  return [...new Set(violations), ...(death ? [death] : [])];
}
