import { versionOf } from '../check/checker.js';
import type { Reported } from '../render/protocol/finding.js';
import { FOUND_BY_AUDIT } from '../render/protocol/render-fault.js';
import { refKey } from '../render/protocol/keys.js';
import type { BlamedObject } from '../render/protocol/objects.js';
import { blameNamed, blameProven, deferred } from './blame.js';
import { BlameSearch, Inconclusive } from './blame-search.js';
import { traceRefusal } from './check-render.js';
import {
  type Attempt,
  check,
  type Rendered,
  renderWithout,
  type Settled,
  type SettleOptions,
  toDefer,
} from './settle-steps.js';

/** After this many refusals, a cycle reports its state and leaves the rest to the next one. */
const MAX_CHECKS = 16;

/** Checks a render, quarantines the objects at fault and renders again, until the check passes (docs/internals/architecture.md#reconcile). */
export async function settle(first: Rendered, options: SettleOptions): Promise<Settled> {
  const settled = options.policy.doubt === 'audit-failed' ? undefined : await quarantineUntilPassed(first, options);
  if (settled !== undefined && settled.kind !== 'passed') return settled;
  // An audit may also have failed in the meantime.
  if (settled === undefined || options.policy.doubt === 'audit-failed')
    return quarantineUntilPassed(settled?.rendered ?? first, { ...options, recovery: 'audit-failed' });
  if (settled.checked === undefined || !releasesAuditFault(settled.rendered, options)) return settled;
  return quarantineUntilPassed(settled.rendered, { ...options, recovery: 'audit-quarantine' });
}

/** A scoped check would pass such an object again, so only a full one can end its quarantine. */
function releasesAuditFault(rendered: Rendered, { quarantined }: SettleOptions): boolean {
  const remaining = new Set(rendered.quarantined.map(refKey));
  return quarantined.some((entry) => entry.faults.includes(FOUND_BY_AUDIT) && !remaining.has(refKey(entry)));
}

async function quarantineUntilPassed(first: Rendered, options: Attempt): Promise<Settled> {
  let rendered = first;
  for (let checks = 0; checks < MAX_CHECKS; checks++) {
    if (rendered.unchanged && options.recovery !== 'audit-failed') return { kind: 'passed', rendered };
    const checked = await check(rendered, options);
    const { outcome, plan } = checked;
    if (outcome.kind === 'passed') return { kind: 'passed', rendered, checked };
    if (outcome.kind === 'unavailable') return outcome;
    const reported = { render: rendered.render, scope: plan.scope, findings: outcome.findings };
    const next = await renderWithoutCause(rendered, reported, checks + 1, options);
    if (next.kind !== 'rendered') return next;
    rendered = next;
  }
  // Waiting for the next change would block the valid changes of other tenants.
  const message = `the checker still refuses the configuration after ${MAX_CHECKS} tries; continuing in the next cycle`;
  return { kind: 'refused', message, again: 'now' };
}

async function renderWithoutCause(
  refused: Rendered,
  reported: Reported,
  refusals: number,
  options: Attempt,
): Promise<Rendered | Settled> {
  const { host, checker, signal } = options;
  const { render } = refused;
  const refusal = await traceRefusal(options, reported, { lane: 'reconcile', signal });
  const blamed = await blameProven(refusal, await versionOf(checker));
  if (blamed.length > 0) {
    await host.request('refuseContents', { render, blamed });
    return renderWithout([...blamed, ...deferred(await toDefer(blamed, refusals, options))], options);
  }

  const named = blameNamed(refusal);
  const isContent = named.length === 0 && (await host.request('refuseContents', { render, blamed: [] }));
  if (isContent) return renderWithout([], options);
  try {
    const found = await new BlameSearch(refused, options).run(named);
    if (found !== undefined) return await renderWithoutFound(found, options);
  } catch (error) {
    if (error instanceof Inconclusive) return error.settled;
    throw error;
  }
  const cause = reported.findings[0]?.text ?? '';
  const message = `the checker refuses the configuration, and the error cannot be traced to an object: ${cause}`;
  return { kind: 'refused', message };
}

async function renderWithoutFound(found: readonly BlamedObject[], options: Attempt): Promise<Rendered | Settled> {
  // A quarantine records what its object read in the newest render, so that render must have all culprits.
  const whole = await renderWithout([], options);
  if (whole.kind === 'failed') return whole;
  const blamed = found.filter(({ isDeferred }) => isDeferred !== true);
  if (blamed.length > 0) await options.host.request('refuseContents', { render: whole.render, blamed });
  return renderWithout(found, options);
}
