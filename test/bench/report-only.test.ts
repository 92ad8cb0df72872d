import { expect, it } from '@jest/globals';
import { REPORT_ONLY, withReportOnly } from '../../bench/report-only.js';
import { SUITES } from '../../bench/suites.js';
import { atMost, isFailed, tableOf } from '../../bench/table.js';

const row = (name, value) => withReportOnly(atMost(name, value, 15, 'x', 'note'));

it('fails a run for a missed bound, unless the row is report-only', () => {
  const rows = [row('burst-time', 16), row('burst-checker-runs', 16), row('burst-checker-runs', 15)];
  expect(rows.map(({ ok }) => ok)).toEqual([false, false, true]);
  expect(rows.map(isFailed)).toEqual([false, true, false]);
});

it('shows the bound, the verdict and the reason of a report-only row', () => {
  const table = tableOf([row('burst-time', 16), row('start-3000', 1), row('burst-checker-runs', 16)]);
  expect(table).toMatch(/^burst-time +16 +x +<= 15 +missed \(report-only\)/m);
  expect(table).toMatch(/^start-3000 .* ok \(report-only\)/m);
  expect(table).toMatch(/^burst-checker-runs .* FAILED/m);
  expect(table).toContain(`burst-time is report-only: ${REPORT_ONLY['burst-time']}\n`);
  expect(table).toContain('3 rows, 1 failed, 0 skipped\n');
});

it.each(Object.keys(REPORT_ONLY))('the report-only row %s exists', (name) => {
  expect(Object.values(SUITES).flatMap(({ rows }) => rows)).toContain(name);
});
