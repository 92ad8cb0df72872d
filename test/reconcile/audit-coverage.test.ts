import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { pino } from 'pino';
import type { CheckFile, CheckOutcome, CheckRequest } from '../../src/check/checker.js';
import { type PlannedCheck, ScopePolicy } from '../../src/check/scope-policy.js';
import { VerdictCache } from '../../src/check/verdict-cache.js';
import { Audit } from '../../src/reconcile/audit.js';
import type { RenderHost } from '../../src/render/host/render-host.js';

const SCOPED: PlannedCheck = { scope: 'change', reason: 'independent' };
const COLD: PlannedCheck = { scope: 'full', reason: 'no-accepted-root' };
const MS_PER_CERTIFICATE = 20;
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

function filesOf(digest: string, certificates: number): CheckFile[] {
  const names = Array.from({ length: certificates }, (_, index) => `certs/${index}.pem`);
  return [
    { name: 'haproxy.cfg', text: `# ${digest}\nfrontend https\n  bind :443 ssl crt-list list.txt\n` },
    { name: 'list.txt', text: names.map((name) => `${name}\n`).join('') },
    ...names.map((name) => ({ name, text: name.repeat(100) })),
  ].map((file) => ({ ...file, sensitive: false }));
}

/** An audit on a fake clock after a first check of 100 certificates. `checks` has the certificates of each later one. */
async function openAudit(isVerifiedElsewhere?: () => Promise<boolean>) {
  let files: CheckFile[] = [];
  let pages: CheckFile[][] = [];
  const request = (name: string) => {
    if (name === 'auditBegin') pages = [files];
    return Promise.resolve(name === 'auditFiles' ? (pages.pop() ?? []) : { common: '', byList: [] });
  };
  const host = { rooted: true, request } as unknown as RenderHost;
  const checks: number[] = [];
  const timeouts: (number | undefined)[] = [];
  const checker = {
    identity: 'first',
    refuses: (_certificates: number) => false,
    async check(check: CheckRequest): Promise<CheckOutcome> {
      const certificates = (await check.files()).length - 2;
      const durationMs = certificates * MS_PER_CERTIFICATE;
      checks.push(certificates);
      timeouts.push(check.timeoutMs);
      await new Promise((resolve) => setTimeout(resolve, durationMs));
      if (checker.refuses(certificates)) return { kind: 'refused', findings: [], durationMs };
      return { kind: 'passed', warnings: [], durationMs };
    },
  };
  const policy = new ScopePolicy(host, checker);
  const options = { host, checker, policy, isVerifiedElsewhere, verdicts: new VerdictCache(), timeoutMs: 1_000 };
  const audit = new Audit({ ...options, fallback: undefined, log: pino({ level: 'silent' }), onFailed: jest.fn() });
  const role = { leads: true, signal: new AbortController().signal };
  async function accept(digest: string, waitMs: number, certificates = 100, plan: PlannedCheck = SCOPED) {
    files = filesOf(digest, certificates);
    const outcome = { kind: 'passed', warnings: [], durationMs: certificates * MS_PER_CERTIFICATE } as const;
    await audit.accepted(digest, { render: 1, plan, outcome, files: () => Promise.resolve(files) }, role);
    audit.published();
    await jest.advanceTimersByTimeAsync(waitMs);
  }
  await accept('cold', 0, 100, COLD);
  return { checker, policy, role, checks, timeouts, accept };
}

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it('checks the default and the new certificates, and all of them once after an hour', async () => {
  const { checks, timeouts, accept } = await openAudit();
  await accept('one', MINUTE, 103);
  await accept('two', MINUTE, 103);
  expect(checks).toEqual([4, 1]);
  await jest.advanceTimersByTimeAsync(10 * HOUR);
  expect(checks).toEqual([4, 1, 103]);
  expect(timeouts).toEqual([60_000, 60_000, 60_000]);
});

it('audits no more often than with full checks', async () => {
  const { checks, accept } = await openAudit();
  for (let second = 0; second < 100; second++) await accept(`output ${second}`, 1_000);
  expect(checks).toEqual([1, 1, 1, 1, 1]);
});

it('checks all of an output that has grown by a quarter, and adapts the timeout', async () => {
  const { checks, timeouts, accept } = await openAudit();
  for (const certificates of [120, 130, 131]) await accept(`with ${certificates}`, MINUTE, certificates);
  expect(checks).toEqual([21, 130, 2]);
  expect(timeouts).toEqual([60_000, 60_000, 78_000]);
});

it('ends the full audit although reconciles confirm the same output meanwhile', async () => {
  const { checks, accept } = await openAudit();
  await accept('one', HOUR);
  for (let second = 0; second < 200; second++) await accept('one', 1_000);
  expect(checks).toEqual([1, 100]);
});

it('finds with the full audit what no change of the output has caused', async () => {
  const { checker, policy, accept } = await openAudit();
  checker.refuses = (certificates) => certificates === 100;
  await accept('one', MINUTE);
  expect(policy.doubt).toBeUndefined();
  await jest.advanceTimersByTimeAsync(HOUR);
  expect(policy.doubt).toBe('audit-failed');
});

it.each([
  ['the part', (certificates: number) => certificates === 1, undefined],
  ['both', () => true, 'audit-failed'],
])('takes the verdict on the whole output if the checker refuses %s', async (_what, refuses, doubt) => {
  const { checker, policy, checks, accept } = await openAudit();
  checker.refuses = refuses;
  await accept('one', MINUTE);
  expect([checks, policy.doubt]).toEqual([[1, 100], doubt]);
});

it('leaves nothing out for another checker', async () => {
  const { checker, checks, accept } = await openAudit();
  checker.identity = 'second';
  await accept('one', MINUTE);
  expect(checks).toEqual([100]);
});

it("checks all once it leads, if it has taken another server's verdict", async () => {
  const { role, checks, accept } = await openAudit(() => Promise.resolve(true));
  role.leads = false;
  await accept('one', 2 * HOUR);
  role.leads = true;
  await accept('two', MINUTE);
  await accept('three', MINUTE);
  expect(checks).toEqual([100, 1]);
});
