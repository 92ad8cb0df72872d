import { type CheckOutcome, versionOf } from '../check/checker.js';
import type { PlannedCheck, ScopePolicy } from '../check/scope-policy.js';
import type { ReconcileReply } from '../render/protocol/messages.js';
import type { BlamedObject, ObjectRef, QuarantineEntry } from '../render/protocol/objects.js';
import { refKey } from '../render/protocol/keys.js';
import { bisect, blameByLine, blameUnplaced, deferred, FOUND_BY_AUDIT, foundByAudit } from './blame.js';
import { type Checked, type CheckOptions, checkRender } from './check-render.js';

export type Rendered = ReconcileReply & { readonly kind: 'rendered' };

/** The result of checking a render and quarantining what the checker refuses. */
export type Settled =
  | { readonly kind: 'passed'; readonly rendered: Rendered; readonly checked?: Checked }
  /** `again`, here and below: another cycle may get further, for example because an object was quarantined. */
  | { readonly kind: 'refused'; readonly message: string; readonly again?: 'now' }
  | { readonly kind: 'unavailable'; readonly message: string }
  | { readonly kind: 'failed'; readonly message: string; readonly again?: 'now' | 'later' | undefined }
  | { readonly kind: 'cancelled' };

export interface SettleOptions extends CheckOptions {
  readonly policy: Pick<ScopePolicy, 'plan' | 'doubt'>;
  /** The quarantine of the accepted root. */
  readonly quarantined: readonly QuarantineEntry[];
  /** Renders the stored objects with the current quarantine. Earlier renders are invalid afterwards. */
  readonly render: () => Promise<ReconcileReply>;
  readonly signal: AbortSignal;
}

/** After this many checks, a cycle reports its state and leaves the rest to the next one. */
const MAX_CHECKS = 16;

/**
 * HAProxy can report as little as one fault in each check. After this many refusals, a cycle defers the other changes that
 * share both kind and namespace with a blamed object, and later those that share either.
 */
const DEFER_AFTER = { both: 2, either: 5 } as const;

interface Attempt extends SettleOptions {
  /** Set if scoped checks are known to miss a fault: every check is then full, for this reason. */
  readonly recovery?: 'audit-failed' | 'audit-quarantine';
}

/** Checks a render, quarantines the objects at fault and renders again, until the check passes (docs/internals/architecture.md#reconcile). */
export async function settle(first: Rendered, options: SettleOptions): Promise<Settled> {
  const settled = options.policy.doubt === 'audit-failed' ? undefined : await settleByLine(first, options);
  if (settled !== undefined && settled.kind !== 'passed') return settled;
  // An audit may also have failed in the meantime.
  if (settled === undefined || options.policy.doubt === 'audit-failed')
    return settleByLine(settled?.rendered ?? first, { ...options, recovery: 'audit-failed' });
  if (settled.checked === undefined || !releasesAuditFault(settled.rendered, options)) return settled;
  return settleByLine(settled.rendered, { ...options, recovery: 'audit-quarantine' });
}

/** A scoped check would pass such an object again, so only a full one can end its quarantine. */
function releasesAuditFault(rendered: Rendered, { quarantined }: SettleOptions): boolean {
  const remaining = new Set(rendered.quarantined.map(refKey));
  return quarantined.some((entry) => entry.faults.includes(FOUND_BY_AUDIT) && !remaining.has(refKey(entry)));
}

async function settleByLine(first: Rendered, options: Attempt): Promise<Settled> {
  const { host } = options;
  let rendered = first;
  for (let checks = 0; checks < MAX_CHECKS; checks++) {
    if (rendered.unchanged && options.recovery !== 'audit-failed') return { kind: 'passed', rendered };
    const checked = await check(rendered, options);
    const { outcome, plan } = checked;
    if (outcome.kind === 'passed') return { kind: 'passed', rendered, checked };
    if (outcome.kind === 'unavailable') return outcome;
    const version = await versionOf(options.checker);
    const blamed = await blameByLine(host, rendered.render, outcome.findings, plan.scope, version);
    const isContent = await host.request('refuseContents', { render: rendered.render, blamed });
    if (!isContent && blamed.length === 0) return settleByBisection(outcome, MAX_CHECKS - checks - 1, options);
    const objects = isContent ? [] : [...blamed, ...(await toDefer(blamed, checks + 1, options))];
    const next = await renderWithout(objects, options);
    if (next.kind === 'failed') return next;
    rendered = next;
  }
  // Waiting for the next change would block the valid changes of other tenants.
  const message = `the checker still refuses the configuration after ${MAX_CHECKS} tries; continuing in the next cycle`;
  return { kind: 'refused', message, again: 'now' };
}

/** Without an accepted root, deferring would take objects out of service that HAProxy still serves. */
async function toDefer(blamed: readonly BlamedObject[], refusals: number, options: Attempt): Promise<BlamedObject[]> {
  const { host, recovery } = options;
  if (refusals < DEFER_AFTER.both || !host.rooted || recovery !== undefined) return [];
  const isRelated = (ref: ObjectRef, other: ObjectRef): boolean => {
    const matches = [ref.alias === other.alias, ref.namespace === other.namespace];
    return refusals < DEFER_AFTER.either ? matches.every(Boolean) : matches.some(Boolean);
  };
  const keys = new Set(blamed.map(refKey));
  const changed = await host.request('deferrable', null);
  return deferred(changed.filter((ref) => !keys.has(refKey(ref)) && blamed.some((other) => isRelated(ref, other))));
}

async function check(rendered: Rendered, options: Attempt): Promise<Checked> {
  const { policy, recovery: reason, signal } = options;
  const plan: PlannedCheck = reason === undefined ? await policy.plan(rendered.render) : { scope: 'full', reason };
  return checkRender(options, rendered, { plan, lane: 'reconcile', signal });
}

async function renderWithout(
  blamed: readonly BlamedObject[],
  { host, render, recovery }: Attempt,
): Promise<Rendered | (Settled & { kind: 'failed' })> {
  const objects = recovery === undefined ? blamed : foundByAudit(blamed);
  await host.request('quarantine', { objects });
  const reply = await render();
  if (reply.kind === 'rendered') return reply;
  if (reply.kind === 'failed') return { kind: 'failed', message: reply.faults.map((fault) => fault.reason).join('; ') };
  return { kind: 'failed', message: reply.message, again: reply.again };
}

/** For a refusal that the source map cannot trace to an object. */
async function settleByBisection(
  { findings }: CheckOutcome & { kind: 'refused' },
  triesLeft: number,
  options: Attempt,
): Promise<Settled> {
  const { host, signal } = options;
  const cause = findings[0]?.text ?? '';
  const unverified = options.recovery === undefined ? null : await host.request('auditSuspects', null);
  const suspects = unverified ?? (await host.request('suspects', null));
  // Stop bisecting if the checker is unavailable or a render has to be repeated: neither shows who is at fault.
  const inconclusive: Settled[] = [];
  const culprits = await bisect(suspects, Math.max(1, triesLeft - 3), async (refs) => {
    if (inconclusive.length > 0) return false;
    const tried = await renderWithout(blameUnplaced(refs, findings), options);
    const outcome = tried.kind === 'rendered' ? (await check(tried, options)).outcome : tried;
    await host.request('unquarantine', { objects: refs });
    if (outcome.kind === 'unavailable' || (outcome.kind === 'failed' && outcome.again !== undefined))
      inconclusive.push(outcome);
    return outcome.kind === 'passed';
  });
  // A cancelled check proves nothing. The next cycle bisects again.
  if (signal.aborted) return { kind: 'cancelled' };
  if (inconclusive[0] !== undefined) return inconclusive[0];
  if (culprits.length === 0)
    return {
      kind: 'refused',
      message: `the checker refuses the configuration, and the error cannot be traced to an object: ${cause}`,
    };
  // Bisection may have run out of checks before it could tell them apart.
  const blamed = blameUnplaced(culprits, findings).map((one) => ({ ...one, isDeferred: culprits.length > 1 }));
  const clean = await renderWithout(blamed, options);
  if (clean.kind === 'failed') return clean;
  const checked = await check(clean, options);
  const { outcome } = checked;
  if (outcome.kind === 'passed') return { kind: 'passed', rendered: clean, checked };
  return outcome.kind === 'unavailable' ? outcome : { kind: 'refused', message: cause };
}
