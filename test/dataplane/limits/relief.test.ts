import { expect, it } from '@jest/globals';
import { reliefOf } from '../../../src/dataplane/limits/relief.js';

const STEPS = { refuse: 0.6, end: 0.8, endAtOnce: 0.92 };

/** Streams of one percent each. */
function streams(holder: string, count: number, more = {}) {
  return Array.from({ length: count }, () => ({
    holder,
    share: 0.01,
    isBlocked: true,
    canBeEnded: true,
    stalledSeconds: 0,
    ageSeconds: 1,
    ...more,
  }));
}

it('does nothing below the measured threshold, whatever the estimate says', () => {
  expect(reliefOf(0.59, STEPS, streams('shop', 300, { stalledSeconds: 60 }))).toEqual({ refused: [], ended: [] });
});

it('refuses the largest holder, and ends nothing yet', () => {
  const holdings = [...streams('shop', 40, { stalledSeconds: 60 }), ...streams('blog', 10)];
  expect(reliefOf(0.79, STEPS, holdings)).toEqual({ refused: ['shop'], ended: [] });
});

it('refuses two holders of a similar size', () => {
  expect(reliefOf(0.75, STEPS, [...streams('shop', 30), ...streams('blog', 25)]).refused).toEqual(['shop', 'blog']);
});

it.each([
  [0.65, 15],
  [0.75, 8],
  [0.95, 1],
])('if the configuration takes most of %d, a holder keeps %i percent', (used, percent) => {
  expect(reliefOf(used, STEPS, streams('shop', percent, { stalledSeconds: 60 }))).toEqual({ refused: [], ended: [] });
});

it('ends as many stalled streams as it needs, the longest stalled first', () => {
  const longest = streams('shop', 10, { stalledSeconds: 9 });
  const holdings = [
    ...streams('shop', 40, { stalledSeconds: 5 }),
    ...longest,
    ...streams('blog', 5, { stalledSeconds: 60 }),
  ];
  expect(reliefOf(0.845, STEPS, holdings).ended).toEqual(longest);
});

it('passes over the streams that it has ended, although their clients remain', () => {
  const next = streams('shop', 10, { stalledSeconds: 5 });
  const holdings = [...streams('shop', 40, { stalledSeconds: 9, canBeEnded: false }), ...next];
  expect(reliefOf(0.845, STEPS, holdings)).toEqual({ refused: ['shop'], ended: next });
});

it('ends a stream that moves only before the proxy fails, and only if it is blocked', () => {
  const blocked = streams('shop', 10);
  const holdings = [...streams('shop', 50, { isBlocked: false }), ...blocked];
  expect(reliefOf(0.91, STEPS, holdings).ended).toEqual([]);
  expect(reliefOf(0.93, STEPS, holdings).ended).toEqual(blocked);
});

it('ends the newest of those first', () => {
  const flood = streams('shop', 40);
  const holdings = [...streams('shop', 5, { ageSeconds: 30, stalledSeconds: 1 }), ...flood];
  expect(reliefOf(0.945, STEPS, holdings).ended).toEqual(flood.slice(0, 20));
});
