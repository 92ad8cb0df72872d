import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { pino } from 'pino';
import type { CheckOutcome } from '../../src/check/checker.js';
import { type PlannedCheck, ScopePolicy } from '../../src/check/scope-policy.js';
import { VerdictCache } from '../../src/check/verdict-cache.js';
import { Audit } from '../../src/reconcile/audit.js';
import type { RenderHost } from '../../src/render/host/render-host.js';
import { PASSED, ScriptedChecker, unavailable } from '../support/scripted-checker.js';

const SCOPED: PlannedCheck = { scope: 'change', reason: 'independent' };
const COLD: PlannedCheck = { scope: 'full', reason: 'no-accepted-root' };
const CHECK_MS = 2_000;

/** An audit on a fake clock whose checks take CHECK_MS. */
function openAudit(outcome: CheckOutcome = PASSED) {
  const host = { rooted: true, request: () => Promise.resolve([]) } as unknown as RenderHost;
  const checker = new ScriptedChecker(() => new Promise((resolve) => setTimeout(() => resolve(outcome), CHECK_MS)));
  const policy = new ScopePolicy(host, checker);
  const fallback = { save: jest.fn(), clear: jest.fn() };
  const [verdicts, log] = [new VerdictCache(), pino({ level: 'silent' })];
  const audit = new Audit({
    host,
    checker,
    policy,
    fallback,
    verdicts,
    log,
    timeoutMs: 1_000,
    onFailed: () => undefined,
  });
  const { signal } = new AbortController();
  const accept = (digest: string, plan: PlannedCheck | undefined, leads = true): Promise<void> =>
    audit
      .accepted(digest, plan && { plan, outcome: PASSED, files: () => Promise.resolve([]) }, { leads, signal })
      .then(() => audit.published());
  return { audit, checker, policy, fallback, accept };
}

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

describe('the audit schedule', () => {
  it('uses a tenth of the time under constant change, and stops after the last output', async () => {
    const { checker, accept } = openAudit();
    await accept('cold', COLD);
    for (let second = 0; second < 100; second++) {
      await accept(`output ${second}`, SCOPED);
      await jest.advanceTimersByTimeAsync(1_000);
    }
    expect(checker.runs * CHECK_MS).toBe(10_000);
    await jest.advanceTimersByTimeAsync(1_000_000);
    expect(checker.runs).toBe(6);
  });

  it('runs nothing and clears the fallback when every check is full', async () => {
    const { checker, fallback, accept } = openAudit();
    await accept('cold', { scope: 'full', reason: 'configured' });
    await jest.advanceTimersByTimeAsync(100_000);
    expect([checker.runs, fallback.save.mock.calls.length, fallback.clear.mock.calls.length]).toEqual([0, 0, 1]);
  });

  it('saves a fallback once a replica leads', async () => {
    const { fallback, accept } = openAudit();
    await accept('cold', COLD, false);
    await jest.advanceTimersByTimeAsync(100_000);
    expect(fallback.save).not.toHaveBeenCalled();
    await accept('cold', undefined);
    await jest.advanceTimersByTimeAsync(100_000);
    expect(fallback.save).toHaveBeenCalledTimes(1);
  });

  it('repeats an audit that timed out with more time, and keeps checks scoped', async () => {
    const { audit, checker, policy, accept } = openAudit(unavailable('timeout'));
    await accept('one', SCOPED);
    await jest.advanceTimersByTimeAsync(30_000);
    expect(checker.seen.map(({ timeoutMs }) => timeoutMs)).toEqual([10_000, 20_000]);
    expect([audit.problem, policy.doubt]).toEqual([expect.stringContaining('no verdict'), undefined]);
  });

  it('ignores a refusal once a newer output has passed a full check', async () => {
    const { audit, checker, policy, accept } = openAudit({ kind: 'refused', findings: [], durationMs: 1 });
    await accept('one', SCOPED);
    await jest.advanceTimersByTimeAsync(CHECK_MS / 2);
    await accept('two', { scope: 'full', reason: 'tls-settings' });
    await jest.advanceTimersByTimeAsync(100_000);
    expect([checker.runs, audit.problem, policy.doubt]).toEqual([1, undefined, undefined]);
  });
});
