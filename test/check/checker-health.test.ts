import { expect, it } from '@jest/globals';
import { CheckerHealth } from '../../src/check/checker-health.js';
import { PASSED, unavailable } from '../support/scripted-checker.js';

const KILLED = unavailable('killed');
const CANCELLED = unavailable('aborted');
const SILENT = { ...CANCELLED, durationMs: 9_000 };

it.each([
  ['one failure', 'admission', [KILLED], false],
  ['two failures', 'admission', [KILLED, unavailable('missing')], true],
  ['a later verdict', 'admission', [KILLED, KILLED, PASSED], false],
  ['reviews that gave up in the queue', 'admission', [CANCELLED, CANCELLED], false],
  ['reviews that gave up on a silent checker', 'admission', [SILENT, SILENT], true],
  ['audits without a verdict', 'audit', [KILLED, KILLED], false],
])('judges the checker after %s', (_name, lane, outcomes, isFailing) => {
  const health = new CheckerHealth();
  for (const outcome of outcomes) health.record({ lane }, outcome);
  expect(health.isFailing).toBe(isFailing);
});
