import * as z from 'zod';
import type { SharedRead } from '../../render/protocol/profile.js';
import { median, percentile, round } from '../../util/statistics.js';

export const TIMINGS = ['cold', 'unchanged', 'oneChange', 'review', 'scopedCheck', 'fullCheck'] as const;
export const MEMORY = ['heapMiB', 'residentMiB', 'peakResidentMiB', 'outputMiB', 'haproxyWorkerMiB'] as const;

const amount = z.number().nonnegative();
const timing = z.object({ medianMs: amount, p95Ms: amount, samples: amount, executed: amount.optional() });

/** The part of a report that `--compare` reads. */
export const baselineSchema = z.object({
  schemaVersion: z.literal(1),
  environment: z.object({ rendergate: z.string(), node: z.string(), cpu: z.string(), cores: amount }),
  workload: z.object({ objects: amount, instances: amount, quarantined: amount, changed: z.string().nullable() }),
  timings: z.record(z.enum(TIMINGS), timing.nullable()),
  memory: z.record(z.enum(MEMORY), amount),
  components: z.array(z.object({ name: z.string(), instances: amount, coldMs: amount })),
});

export type Baseline = z.infer<typeof baselineSchema>;
export type Timing = z.infer<typeof timing>;

/** A fragment of the chart's values. */
export interface SuggestedValues {
  readonly server: { readonly resources: Resources };
  readonly haproxy: { readonly resources: Resources };
  readonly config: { readonly check: { readonly memory: number } };
}

export type Resources = Readonly<Record<'requests' | 'limits', { readonly memory: string }>>;

export interface Report extends Baseline {
  readonly sharedReads: readonly SharedRead[];
  readonly notes: readonly string[];
  readonly suggestedValues: SuggestedValues;
}

export interface Sample {
  readonly ms: number;
  readonly executed?: number;
}

/** Null if nothing was measured. `executed` is the largest count of any sample. */
export function summarize(samples: readonly Sample[]): Timing | null {
  if (samples.length === 0) return null;
  const times = samples.map(({ ms }) => ms);
  const counts = samples.flatMap(({ executed }) => executed ?? []);
  return {
    medianMs: round(median(times)),
    p95Ms: round(percentile(times, 0.95)),
    samples: samples.length,
    ...(counts.length > 0 && { executed: Math.max(...counts) }),
  };
}
