import { expect, it } from '@jest/globals';
import { compared } from '../../bench/comparison.js';
import { GUARDS, withGuard } from '../../bench/guards.js';
import { SUITES } from '../../bench/suites/all.js';
import { atMost, skipped, tableOf } from '../../bench/table.js';

const row = (value) => withGuard(atMost('instructions-ingress', value, 2, 'x', 'note'));
const guard = GUARDS['instructions-ingress'];

it('fails a row beyond its guard, and not for a missed target', () => {
  const rows = [row(2), row(guard), row(guard + 1)];
  expect(rows.map(({ ok }) => ok)).toEqual([true, true, false]);
  expect(rows.map(({ meetsTarget }) => meetsTarget)).toEqual([true, false, false]);
});

it('judges a guarded timing by its interval', () => {
  const name = 'create-10000-to-300';
  const timing = (...offsets) => {
    const ours = offsets.map((offset) => GUARDS[name] + offset);
    return withGuard(compared(name, { ours, theirs: [1, 1, 1, 1], unit: 'ms' }, { atMost: 1.5 }, 'note'));
  };
  expect(timing(-0.1, 0.1, 0.2, 0.3)).toMatchObject({ ok: true, target: '<= 1.5', meetsTarget: false });
  expect(timing(0.1, 0.1, 0.2, 0.3)).toMatchObject({ ok: false, interval: expect.any(Array) });
});

it('does not call a target met because a timing is noisy', () => {
  const timing = (...ours) =>
    withGuard(compared('create-10000-to-300', { ours, theirs: [1, 1, 1, 1], unit: 'ms' }, { atMost: 0.6 }, 'note'));
  expect(timing(0.4, 0.9, 0.9, 1)).toMatchObject({ value: 0.9, ok: true, meetsTarget: false });
  expect(timing(0.4, 0.5, 0.5, 1)).toMatchObject({ value: 0.5, ok: true, meetsTarget: true });
});

it('leaves other rows and skipped rows as they are', () => {
  const rows = [atMost('burst-checker-runs', 16, 15, 'x', 'note'), skipped('instructions-ingress', 'no Valgrind')];
  expect(rows.map(withGuard)).toEqual(rows);
});

it('shows the target beside the bound', () => {
  const table = tableOf([row(2), row(2.01), row(guard + 1)]);
  expect(table).toMatch(new RegExp(`^instructions-ingress +2 +x +<= ${guard} +ok +<= 2, met +note`, 'm'));
  expect(table).toMatch(/^instructions-ingress +2.01 .* ok +<= 2, missed/m);
  expect(table).toMatch(/ FAILED +<= 2, missed/);
  expect(table).toContain('3 rows, 1 failed, 0 skipped\n');
});

it.each(Object.keys(GUARDS))('the guarded row %s exists', (name) => {
  expect(Object.values(SUITES).flatMap(({ rows }) => rows)).toContain(name);
});
