// Judges figures that vary with the machine's speed. Both sides are measured in turn, so that they form pairs.
import { median, medianRatio } from './statistics.js';
import { atMost, isFailed, type Medians, reported, type Row, rounded } from './table.js';

/** Samples with the same index were taken close together. */
export interface Pairs {
  readonly ours: readonly number[];
  readonly theirs: readonly number[];
  readonly unit: string;
}

export type Bound = { readonly atMost: number } | { readonly atLeast: number };

/** How often noise alone may put one end of the interval on the wrong side of the true ratio. */
const ERROR_RATE = 1 / 16;
/** With fewer, even the most extreme pair errs more often than that. */
export const MIN_PAIRS = 4;

/** Measures each side once in every round. The first `warmUp` of the rounds do not count. */
export async function sampleInTurn<Name extends string, Side>(
  sides: Record<Name, Side>,
  measure: (side: Side, round: number) => number | Promise<number>,
  rounds: number,
  warmUp = 0,
): Promise<Record<Name, number[]>> {
  const samples = {} as Record<Name, number[]>;
  for (let round = 0; round < rounds; round++) {
    for (const name of Object.keys(sides) as Name[]) {
      const value = await measure(sides[name], round);
      if (round >= warmUp) (samples[name] ??= []).push(value);
    }
  }
  return samples;
}

/** The median ratio of the pairs. It misses its bound only if its whole confidence interval does. */
export function compared(name: string, { ours, theirs, unit }: Pairs, bound: Bound, note: string): Row {
  const ratios = ours.map((value, at) => value / (theirs[at] ?? Number.NaN));
  if (ratios.length < MIN_PAIRS || !ratios.every(Number.isFinite))
    throw new Error(`${name} needs at least ${MIN_PAIRS} complete pairs, and has the ratios ${ratios.join(', ')}`);

  const [low, high] = medianInterval(ratios);
  const medians = mediansOf({ ours, theirs, unit });
  const verdict =
    'atMost' in bound
      ? { bound: `<= ${bound.atMost}`, ok: low <= bound.atMost }
      : { bound: `>= ${bound.atLeast}`, ok: high >= bound.atLeast };
  return {
    name,
    value: rounded(median(ratios)),
    unit: 'x',
    ...verdict,
    interval: [rounded(low), rounded(high)],
    medians,
    note: `${medians.ours} against ${medians.theirs} ${unit}, ${ratios.length} pairs; ${note}`,
  };
}

/** Memory does not vary with the machine's speed, so the median ratio itself has to keep the bound. */
export function comparedMemory(name: string, pairs: Pairs, bound: { readonly atMost: number }, note: string): Row {
  const medians = mediansOf(pairs);
  const both = `${medians.ours} against ${medians.theirs} ${medians.unit}`;
  return { ...atMost(name, medianRatio(pairs.ours, pairs.theirs), bound.atMost, 'x', `${both}; ${note}`), medians };
}

/** For a figure without a bound. It is the ratio of the medians, because a single sample of the peer can be 0. */
export function reportedRatio(name: string, pairs: Pairs, note: string): Row {
  const medians = mediansOf(pairs);
  const both = `${medians.ours} against ${medians.theirs} ${medians.unit}`;
  return { ...reported(name, medians.ours / medians.theirs, 'x', `${both}; ${note}`), medians };
}

function mediansOf({ ours, theirs, unit }: Pairs): Medians {
  return { ours: rounded(median(ours)), theirs: rounded(median(theirs)), unit };
}

/** The sign test's confidence interval. It assumes no distribution, and a few stalls of the machine do not widen it. */
function medianInterval(values: readonly number[]): readonly [number, number] {
  const sorted = [...values].sort((a, b) => a - b);
  const outside = valuesOutside(sorted.length);
  return [sorted[outside] ?? Number.NaN, sorted.at(-1 - outside) ?? Number.NaN];
}

/** How many values the interval leaves out at each end. The number of values below the true median is binomial. */
function valuesOutside(count: number): number {
  let probability = 0.5 ** count;
  let cumulative = probability;
  for (let outside = 0; ; outside++) {
    probability *= (count - outside) / (outside + 1);
    cumulative += probability;
    if (cumulative > ERROR_RATE) return outside;
  }
}

/** Measures again if a compared row misses its bound. Such a row fails if it misses twice, and any other if it does once. */
export async function withRepeat(measure: () => Promise<readonly Row[]>): Promise<readonly Row[]> {
  const first = await measure();
  if (!first.some((row) => row.interval !== undefined && isFailed(row))) return first;

  const second = await measure();
  return first.map((row) => {
    const again = second.find(({ name, skipped }) => name === row.name && !skipped) ?? row;
    if (row.interval === undefined) return isFailed(again) ? again : row;
    return isFailed(row) ? { ...again, note: `${again.note}; the first measurement gave ${row.value}` } : row;
  });
}
