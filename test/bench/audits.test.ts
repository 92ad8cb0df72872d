import { expect, it } from '@jest/globals';
import { latestAuditStart } from '../../bench/headline/audits.js';

const change = (time) => ({ time, msg: 'published', checkScope: 'change' });
const audit = (time, durationMs) => ({ time, msg: 'audit passed', durationMs });

it.each([
  ['a change after an audit', [audit(3_000, 2_000), change(4_000)], 25_000],
  ['a change during an audit', [change(2_000), audit(3_000, 2_000)], 25_000],
  ['a change after a short audit', [audit(3_000, 100), change(4_000)], 8_500],
  ['a change and its audit', [change(500), audit(3_000, 2_000)], 0],
  ['a render that changed no file', [change(500), audit(3_000, 2_000), { time: 4_000, msg: 'reconciled' }], 0],
])('knows when the next audit starts after %s', (_, entries, expected) => {
  expect(latestAuditStart(entries)).toBe(expected);
});
