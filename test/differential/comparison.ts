import { isDeepStrictEqual } from 'node:util';
import type { Checker, CheckFile } from '../../src/check/checker.js';
import { NO_PROOFS, type Proofs, withoutPassedCertificates } from '../../src/check/passed-certificates.js';
import type { RenderHost } from '../../src/render/host/render-host.js';
import type { CheckPlan, CheckScope } from '../../src/render/protocol/check-scope.js';
import type { TracedFault } from '../../src/render/protocol/messages.js';
import type { Verdict } from './tally.js';

/** A scoped check disagrees with the full one. The message shows both, with their files. */
export class Difference extends Error {}

interface Result {
  readonly files: readonly CheckFile[];
  readonly verdict: Verdict;
  readonly faults: readonly TracedFault[];
}

export interface Agreement extends Result {
  readonly plan: CheckPlan;
  readonly isReduced: boolean;
}

/** Checks a render in its planned scope and in full. Throws Difference unless verdicts and traced faults are equal. */
export async function compareChecks(host: RenderHost, checker: Checker, render: number): Promise<Agreement> {
  const check = (scope: CheckScope): Promise<Result> => checkIn(scope, host, checker, render);
  const plan = await host.request('checkPlan', { render });
  if (plan.scope === 'full') return { ...(await check('full')), plan, isReduced: false };
  const [scoped, full] = await Promise.all([check(plan.scope), check('full')]);
  if (scoped.verdict === full.verdict && isDeepStrictEqual(scoped.faults.map(masked), full.faults.map(masked)))
    return { ...full, plan, isReduced: sizeOf(scoped) < sizeOf(full) };
  const summary = scoped.verdict === full.verdict ? 'has other faults' : `wrongly ${scoped.verdict}`;
  throw new Difference(
    [`scope ${plan.scope} (${plan.reason}) ${summary}`, describe('scoped', scoped), describe('full', full)].join('\n'),
  );
}

/** What an audit keeps of a render that has passed. */
export async function proofsOf(host: RenderHost, checker: Checker, render: number): Promise<Proofs> {
  return (await auditOf(host, checker, render, NO_PROOFS)).proofs;
}

/** Whether an audit leaves certificates out of the render. Then it throws Difference unless the rest gets the full check's verdict. */
export async function compareAudit(
  host: RenderHost,
  checker: Checker,
  { render, verdict }: { readonly render: number; readonly verdict: Verdict },
  passed: Proofs,
): Promise<boolean> {
  const { files, whole } = await auditOf(host, checker, render, passed);
  if (files.length === whole.length) return false;
  const { signal } = new AbortController();
  const { kind } = await checker.check({ files: () => Promise.resolve(files), lane: 'admission', signal });
  if (kind === verdict) return true;
  const [part, full] = [files, whole].map((list) => list.map(describeFile).join('\n'));
  throw new Difference(`the audit wrongly ${kind}\n=== audit\n${part}\n=== full\n${full}`);
}

async function auditOf(host: RenderHost, checker: Checker, render: number, passed: Proofs) {
  const whole = await host.request('files', { render });
  const settings = await host.request('auditSettings', { render });
  return { whole, ...withoutPassedCertificates({ files: whole, settings }, checker.identity, passed) };
}

/** Throws Difference unless each member of a shared check that has passed passes a full check alone. */
export async function requirePassAlone(
  host: RenderHost,
  checker: Checker,
  shared: { readonly render: number; readonly members: readonly number[] },
): Promise<void> {
  for (const render of shared.members) {
    const alone = await checkIn('full', host, checker, render);
    if (alone.verdict === 'passed') continue;
    const together = await checkIn('full', host, checker, shared.render);
    throw new Difference(
      ['a shared check hides a fault', describe('alone', alone), describe('shared', together)].join('\n'),
    );
  }
}

async function checkIn(scope: CheckScope, host: RenderHost, checker: Checker, render: number): Promise<Result> {
  // The reference files do not pass through the scoping code.
  const files = await (scope === 'full'
    ? host.request('files', { render })
    : host.request('checkFiles', { render, scope }));
  const { signal } = new AbortController();
  const outcome = await checker.check({ files: () => Promise.resolve(files), lane: 'admission', signal });
  if (outcome.kind === 'unavailable') throw new Error(`${outcome.message}\n${files.map(describeFile).join('\n')}`);
  if (outcome.kind === 'passed') return { files, verdict: 'passed', faults: [] };
  const findings = outcome.findings.filter(({ severity }) => severity === 'alert');
  return { files, verdict: 'refused', faults: await host.request('trace', { render, findings, scope }) };
}

/** HAProxy 3.0 can print arbitrary bytes in place of the keyword, which differ between runs. */
function masked(fault: TracedFault): TracedFault {
  return { ...fault, text: fault.text.replace(/ACL keyword .* in proxy/, 'ACL keyword in proxy') };
}

function sizeOf({ files }: Result): number {
  return files.reduce((sum, { text }) => sum + text.length, 0);
}

function describe(title: string, { verdict, faults, files }: Result): string {
  const lines = faults.map(
    ({ object, template, text }) => `fault: ${object?.name ?? 'no object'}, template line ${template?.line}: ${text}`,
  );
  return [`=== ${title}: ${verdict}`, ...lines, ...files.map(describeFile)].join('\n');
}

function describeFile({ name, text, sensitive }: CheckFile): string {
  return sensitive ? `--- ${name} (${text.length} bytes)` : `--- ${name}\n${text}`.trimEnd();
}
