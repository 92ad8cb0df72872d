import { versionOf } from '../check/checker.js';
import type { PlannedCheck, ScopePolicy } from '../check/scope-policy.js';
import type { ReconcileReply } from '../render/protocol/messages.js';
import type { BlamedObject, ObjectRef, QuarantineEntry } from '../render/protocol/objects.js';
import { FOUND_BY_AUDIT } from '../render/protocol/render-fault.js';
import { refKey } from '../render/protocol/keys.js';
import { blameByLine, blameUnplaced, deferred, foundByAudit } from './blame.js';
import { type Checked, type CheckOptions, checkRender } from './check-render.js';
import { CulpritSearch, type Refusal, type SearchResult } from './culprit-search.js';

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

/** After this many refusals that name an object, a cycle reports its state and leaves the rest to the next one. */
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
    if (!isContent && blamed.length === 0) return settleBySearch(rendered, outcome.findings[0]?.text ?? '', options);
    const objects = isContent ? [] : [...blamed, ...deferred(await toDefer(blamed, checks + 1, options))];
    const next = await renderWithout(objects, options);
    if (next.kind === 'failed') return next;
    rendered = next;
  }
  // Waiting for the next change would block the valid changes of other tenants.
  const message = `the checker still refuses the configuration after ${MAX_CHECKS} tries; continuing in the next cycle`;
  return { kind: 'refused', message, again: 'now' };
}

/** Without an accepted root, deferring would take objects out of service that HAProxy still serves. */
async function toDefer(blamed: readonly ObjectRef[], refusals: number, options: Attempt): Promise<ObjectRef[]> {
  const { host, recovery } = options;
  if (refusals < DEFER_AFTER.both || !host.rooted || recovery !== undefined) return [];
  const isRelated = (ref: ObjectRef, other: ObjectRef): boolean => {
    const matches = [ref.alias === other.alias, ref.namespace === other.namespace];
    return refusals < DEFER_AFTER.either ? matches.every(Boolean) : matches.some(Boolean);
  };
  const keys = new Set(blamed.map(refKey));
  const changed = await host.request('deferrable', { refusedIn: blamed.map(({ namespace }) => namespace) });
  return changed.filter((ref) => !keys.has(refKey(ref)) && blamed.some((other) => isRelated(ref, other)));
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

/** Ends a search, because a check or a render has shown nothing about who is at fault. */
class Inconclusive extends Error {
  constructor(readonly settled: Settled) {
    super('the search is inconclusive');
  }
}

/** For a refusal that the source map cannot trace to an object. */
async function settleBySearch(refused: Rendered, cause: string, options: Attempt): Promise<Settled> {
  const { host } = options;
  const unverified = options.recovery === undefined ? null : await host.request('auditSuspects', null);
  const newestFirst = unverified ?? (await host.request('suspects', null));
  const search = new CulpritSearch({
    suspects: await host.request('orderSuspects', { objects: newestFirst.toReversed() }),
    checkWithout: (objects) => checkWithout(objects, refused, options),
    toDefer: (objects) => toDefer(objects, objects.length, options),
  });
  try {
    const result = await search.run();
    if (result !== undefined) return await settleWithout(result, cause, options);
  } catch (error) {
    if (error instanceof Inconclusive) return error.settled;
    throw error;
  }
  const message = `the checker refuses the configuration, and the error cannot be traced to an object: ${cause}`;
  return { kind: 'refused', message };
}

/** Checks the refused render without these objects, and leaves the quarantine as it was. Throws Inconclusive. */
async function checkWithout(objects: readonly ObjectRef[], refused: Rendered, options: Attempt): Promise<Refusal> {
  const { host, signal } = options;
  const tried = await renderWithout(blameUnplaced(objects, []), options);
  const outcome = tried.kind === 'rendered' ? (await check(tried, options)).outcome : tried;
  // The templates of further objects may have failed for lack of these.
  const { quarantined } = tried.kind === 'rendered' ? tried : await host.request('status', null);
  const earlier = new Set(refused.quarantined.map(refKey));
  await host.request('unquarantine', { objects: quarantined.filter((entry) => !earlier.has(refKey(entry))) });
  if (signal.aborted) throw new Inconclusive({ kind: 'cancelled' });
  if (outcome.kind === 'passed') return undefined;
  if (outcome.kind === 'refused') return outcome.findings;
  if (outcome.kind === 'unavailable' || outcome.again !== undefined) throw new Inconclusive(outcome);
  return [{ severity: 'alert', mentions: [], text: 'it cannot be rendered' }];
}

async function settleWithout({ culprits, undecided }: SearchResult, cause: string, options: Attempt): Promise<Settled> {
  // A quarantine records what its object read in the newest render, so that render must have all culprits.
  const whole = await renderWithout([], options);
  if (whole.kind === 'failed') return whole;
  const blamed = culprits.flatMap(({ object, findings }) => blameUnplaced([object], findings));
  const clean = await renderWithout([...blamed, ...deferred(undecided)], options);
  if (clean.kind === 'failed') return clean;
  const checked = await check(clean, options);
  const { outcome } = checked;
  if (outcome.kind === 'passed') return { kind: 'passed', rendered: clean, checked };
  return outcome.kind === 'unavailable' ? outcome : { kind: 'refused', message: cause };
}
