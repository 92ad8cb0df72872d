import { type Checker, type CheckFile, type CheckOutcome, versionOf } from '../check/checker.js';
import type { PlannedCheck, ScopePolicy } from '../check/scope-policy.js';
import { type VerdictCache, verdictKey } from '../check/verdict-cache.js';
import type { ReconcileReply } from '../render/protocol/messages.js';
import type { BlamedObject, ObjectRef, QuarantineEntry } from '../render/protocol/objects.js';
import { refKey } from '../render/protocol/keys.js';
import type { RenderHost } from '../render/host/render-host.js';
import { blameByHalving, blameByLine, blameUnplaced, deferred, FOUND_BY_AUDIT, foundByAudit } from './blame.js';

export type Rendered = ReconcileReply & { readonly kind: 'rendered' };

export interface Checked {
  readonly plan: PlannedCheck;
  readonly outcome: CheckOutcome;
  /** Available until the render is released. */
  readonly files: () => Promise<readonly CheckFile[]>;
}

/** What is left of a render when the objects that the checker refuses are held back. */
export type Settled =
  | { readonly kind: 'passed'; readonly rendered: Rendered; readonly checked?: Checked }
  /** `again`, here and below: another cycle may get further, since somebody was put aside, for instance. */
  | { readonly kind: 'refused'; readonly message: string; readonly again?: 'now' }
  | { readonly kind: 'unavailable'; readonly message: string }
  | { readonly kind: 'failed'; readonly message: string; readonly again?: 'now' | 'later' | undefined }
  | { readonly kind: 'cancelled' };

export interface SettleOptions {
  readonly host: RenderHost;
  readonly checker: Checker;
  readonly verdicts: VerdictCache;
  readonly policy: Pick<ScopePolicy, 'plan' | 'doubt'>;
  /** The quarantine of the accepted root. */
  readonly quarantined: readonly QuarantineEntry[];
  /** Renders what is stored, less what is held back. */
  readonly render: () => Promise<ReconcileReply>;
  /** Aborts when nobody wants to know any more. */
  readonly signal: AbortSignal;
}

/** docs/architecture.md#reconcile: after so many checks in one cycle the accepted output stays and the state is reported. */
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

/** Checks a render, and renders again without whom the checker's findings blame, until it passes (docs/architecture.md#reconcile, quarantine). */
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
  const held = new Set(rendered.quarantined.map(refKey));
  return quarantined.some((entry) => entry.faults.includes(FOUND_BY_AUDIT) && !held.has(refKey(entry)));
}

async function settleByLine(first: Rendered, options: Attempt): Promise<Settled> {
  const { host } = options;
  let rendered = first;
  for (let checks = 0; checks < MAX_CHECKS; checks++) {
    if (rendered.unchanged && options.recovery !== 'audit-failed') return { kind: 'passed', rendered };
    const checked = await check(rendered, options);
    const { outcome, plan } = checked;
    if (outcome.kind === 'passed') return { kind: 'passed', rendered, checked };
    if (outcome.kind === 'unavailable') return released(rendered, options, outcome);
    const blamed = await blameByLine(
      host,
      rendered.render,
      outcome.findings,
      plan.scope,
      await versionOf(options.checker),
    );
    const isContent = await host.request('refuseContents', { render: rendered.render, blamed });
    if (!isContent && blamed.length === 0) return settleByHalving(rendered, outcome, MAX_CHECKS - checks - 1, options);
    const next = await renderWithout(
      isContent ? [] : [...blamed, ...(await toDefer(blamed, checks + 1, options))],
      options,
    );
    host.tell('release', { render: rendered.render });
    if (next.kind === 'failed') return next;
    rendered = next;
  }
  // Giving up here would keep everybody else waiting.
  const message = `the checker still refuses the configuration after ${MAX_CHECKS} tries; continuing in the next cycle`;
  return released(rendered, options, { kind: 'refused', message, again: 'now' });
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

/** A render that does not come to be accepted is kept for nobody. */
function released<T extends Settled>(rendered: Rendered, { host }: SettleOptions, settled: T): T {
  host.tell('release', { render: rendered.render });
  return settled;
}

async function check({ render, digest }: Rendered, options: Attempt): Promise<Checked> {
  const { host, checker, verdicts, policy, recovery, signal } = options;
  const plan: PlannedCheck = recovery === undefined ? await policy.plan(render) : { scope: 'full', reason: recovery };
  const key = verdictKey(checker, digest, plan);
  let fetched: Promise<readonly CheckFile[]> | undefined;
  const files = (): Promise<readonly CheckFile[]> =>
    (fetched ??= host.request('checkFiles', { render, scope: plan.scope }));
  const outcome = verdicts.get(key) ?? (await checker.check({ files, lane: 'reconcile', plan, signal }));
  verdicts.put(key, outcome);
  return { plan, outcome, files };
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

/** No line of the output leads to an object. */
async function settleByHalving(
  rendered: Rendered,
  { findings }: CheckOutcome & { kind: 'refused' },
  triesLeft: number,
  options: Attempt,
): Promise<Settled> {
  const { host, signal } = options;
  const said = findings[0]?.text ?? '';
  host.tell('release', { render: rendered.render });
  const unverified = options.recovery === undefined ? null : await host.request('auditSuspects', null);
  const suspects = unverified ?? (await host.request('suspects', null));
  // No verdict is none on those who were held back: it ends the search.
  const unanswered: Settled[] = [];
  const guilty = await blameByHalving(suspects, Math.max(1, triesLeft - 3), async (refs) => {
    if (unanswered.length > 0) return false;
    const tried = await renderWithout(blameUnplaced(refs, findings), options);
    const outcome = tried.kind === 'rendered' ? (await check(tried, options)).outcome : tried;
    if (tried.kind === 'rendered') host.tell('release', { render: tried.render });
    await host.request('unquarantine', { objects: refs });
    if (outcome.kind === 'unavailable' || (outcome.kind === 'failed' && outcome.again !== undefined))
      unanswered.push(outcome);
    return outcome.kind === 'passed';
  });
  // What was cancelled has failed nobody: the next cycle looks again.
  if (signal.aborted) return { kind: 'cancelled' };
  if (unanswered[0] !== undefined) return unanswered[0];
  if (guilty.length === 0)
    return {
      kind: 'refused',
      message: `the checker refuses the configuration, and the error cannot be traced to an object: ${said}`,
    };
  // Bisection may have run out of checks before it could tell them apart.
  const blamed = blameUnplaced(guilty, findings).map((one) => ({ ...one, isDeferred: guilty.length > 1 }));
  const clean = await renderWithout(blamed, options);
  if (clean.kind === 'failed') return clean;
  const checked = await check(clean, options);
  const { outcome } = checked;
  if (outcome.kind === 'passed') return { kind: 'passed', rendered: clean, checked };
  return released(clean, options, outcome.kind === 'unavailable' ? outcome : { kind: 'refused', message: said });
}
