import { expect, it } from '@jest/globals';
import { GUARDS, withGuard } from '../../bench/guards.js';
import { SUITES } from '../../bench/suites.js';
import { atLeast, atMost, skipped, tableOf } from '../../bench/table.js';

const burst = (value) => withGuard(atMost('burst-time', value, 15, 'x', 'note'));
const throughput = (value) => withGuard(atLeast('throughput-to-minimal', value, 0.8, 'x', 'note'));
const [upper, lower] = [GUARDS['burst-time'], GUARDS['throughput-to-minimal']];

it('fails a row beyond its guard, and not for a missed target', () => {
  const rows = [burst(15), burst(upper), burst(upper + 1), throughput(lower), throughput(lower - 0.01)];
  expect(rows.map(({ ok }) => ok)).toEqual([true, true, false, true, false]);
  expect(rows.map(({ meetsTarget }) => meetsTarget)).toEqual([true, false, false, false, false]);
});

it('leaves other rows and skipped rows as they are', () => {
  const rows = [atMost('burst-checker-runs', 16, 15, 'x', 'note'), skipped('burst-time', 'no HAProxy')];
  expect(rows.map(withGuard)).toEqual(rows);
});

it('shows the target beside the bound', () => {
  const table = tableOf([burst(15), burst(16), burst(upper + 1)]);
  expect(table).toMatch(new RegExp(`^burst-time +15 +x +<= ${upper} +ok +<= 15, met +note`, 'm'));
  expect(table).toMatch(/^burst-time +16 .* ok +<= 15, missed/m);
  expect(table).toMatch(/ FAILED +<= 15, missed/);
  expect(table).toContain('3 rows, 1 failed, 0 skipped\n');
});

it.each(Object.keys(GUARDS))('the guarded row %s exists', (name) => {
  expect(Object.values(SUITES).flatMap(({ rows }) => rows)).toContain(name);
});
