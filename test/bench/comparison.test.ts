import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { compared, comparedMemory, withRepeat } from '../../bench/comparison.js';
import { chartOf } from '../../bench/headline/chart.js';
import { COMPARISONS, nameOf } from '../../bench/headline/comparisons.js';
import { SUITES } from '../../bench/suites/all.js';
import { atMost, skipped } from '../../bench/table.js';

const timing = (ratios, bound = { atMost: 1.1 }, name = 'time') =>
  compared(name, { ours: ratios.map((ratio) => 100 * ratio), theirs: ratios.map(() => 100), unit: 'ms' }, bound, '');
const steady = (ratio, name) => timing([ratio, ratio, ratio, ratio], undefined, name);
const count = (reloads) => atMost('reloads', reloads, 0, 'reloads', '');

describe('a compared row', () => {
  it.each([
    [4, [1, 4]],
    [7, [2, 6]],
    [12, [3, 10]],
    [40, [15, 26]],
  ])('has the interval of the sign test for %i pairs', (length, ranks) => {
    expect(timing(Array.from({ length }, (_, at) => length - at)).interval).toEqual(ranks);
  });

  it('misses its bound only if the difference exceeds the noise', () => {
    expect(timing([1.0, 1.2, 1.2, 1.4])).toMatchObject({ value: 1.2, ok: true });
    expect(timing([1.19, 1.2, 1.2, 1.21])).toMatchObject({ value: 1.2, ok: false });
    expect(timing([0.7, 0.8, 0.8, 0.95], { atLeast: 0.9 }).ok).toBe(true);
    expect(timing([0.7, 0.8, 0.8, 0.85], { atLeast: 0.9 }).ok).toBe(false);
  });

  it('tells 30% from no difference, while each sample varies by 20%', async () => {
    const percents = fc.array(fc.integer({ min: 80, max: 120 }), { minLength: 40, maxLength: 40 });
    for (const [noise, theirs] of await fc.sample(fc.noBias(fc.tuple(percents, percents)), { seed: 1, numRuns: 200 })) {
      const passes = (factor) =>
        compared('time', { ours: noise.map((ms) => factor * ms), theirs, unit: 'ms' }, { atMost: 1.1 }, '').ok;
      expect([passes(1), passes(1.3)]).toEqual([true, false]);
    }
  });

  it('refuses too few pairs, and a missing sample', () => {
    expect(() => timing([1, 1, 1])).toThrow('at least 4 complete pairs');
    expect(() => timing([1, 1, 1, Number.NaN])).toThrow('at least 4 complete pairs');
  });
});

it.each([
  ['a passed suite is not repeated', [[steady(1), count(0)]], [true, true]],
  ['a count gets no second chance', [[steady(1), count(1)]], [true, false]],
  ['a timing that misses once passes', [[steady(2)], [steady(1)]], [true]],
  ['a skipped repeat does not clear a miss', [[steady(2)], [skipped('time', '')]], [false]],
  ['a timing that misses twice fails', [[steady(2)], [steady(2)]], [false]],
  [
    'a repeat does not hide a count',
    [
      [steady(2), count(1)],
      [steady(1), count(0)],
    ],
    [true, false],
  ],
  [
    'a count can fail in the repeat',
    [
      [steady(2), count(0)],
      [steady(1), count(1)],
    ],
    [true, false],
  ],
  [
    'misses of two rows do not add up',
    [
      [steady(2, 'a'), steady(1, 'b')],
      [steady(1, 'a'), steady(2, 'b')],
    ],
    [true, true],
  ],
])('%s', async (_, runs, verdicts) => {
  let measured = 0;
  const rows = await withRepeat(() => Promise.resolve(runs[measured++]));
  expect(rows.map(({ ok }) => ok)).toEqual(verdicts);
  expect(measured).toBe(runs.length);
});

it('gives memory no allowance for noise', () => {
  const pairs = { ours: [100, 120, 120, 140], theirs: [100, 100, 100, 100], unit: 'MiB' };
  const row = comparedMemory('memory', pairs, { atMost: 1.15 }, '');
  expect(row).toMatchObject({ value: 1.2, ok: false, medians: { ours: 120, theirs: 100 } });
  expect(row.interval).toBeUndefined();
});

it('no two suites have the same row', () => {
  const names = Object.values(SUITES).flatMap(({ rows }) => rows);
  expect(names).toEqual([...new Set(names)]);
});

describe('the chart', () => {
  const rows = COMPARISONS.map((comparison) => ({ ...steady(0.25, nameOf(comparison)), peer: 'Traefik 9.9' }));

  it('has bars in proportion, with their values', () => {
    const chart = chartOf(rows);
    expect(chart).toMatch(/width="70".*\n.*>25 ms<.*\n.*width="280".*\n.*>100 ms</);
    expect(chart).toContain('>Traefik 9.9<');
  });

  it('is not drawn without one of its rows', () => {
    expect(() => chartOf(rows.slice(0, -1))).toThrow('the chart needs the row traefik-memory-3000');
  });
});
