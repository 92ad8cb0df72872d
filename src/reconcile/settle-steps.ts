/** The steps that a cycle takes between a render and its acceptance. */
import type { PlannedCheck, ScopePolicy } from '../check/scope-policy.js';
import { refKey } from '../render/protocol/keys.js';
import type { ReconcileReply } from '../render/protocol/messages.js';
import type { BlamedObject, ObjectRef, QuarantineEntry } from '../render/protocol/objects.js';
import { foundByAudit } from './blame.js';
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

/**
 * HAProxy can report as little as one fault in each check. After this many refusals, a cycle defers the other changes that
 * share both kind and namespace with a blamed object, and later those that share either.
 */
const DEFER_AFTER = { both: 2, either: 5 } as const;

export interface Attempt extends SettleOptions {
  /** Set if scoped checks are known to miss a fault: every check is then full, for this reason. */
  readonly recovery?: 'audit-failed' | 'audit-quarantine';
}

/** Without an accepted root, deferring would take objects out of service that HAProxy still serves. */
export async function toDefer(blamed: readonly ObjectRef[], refusals: number, options: Attempt): Promise<ObjectRef[]> {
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

export async function check(rendered: Rendered, options: Attempt): Promise<Checked> {
  const { policy, recovery: reason, signal } = options;
  const plan: PlannedCheck = reason === undefined ? await policy.plan(rendered.render) : { scope: 'full', reason };
  return checkRender(options, rendered, { plan, lane: 'reconcile', signal });
}

export async function renderWithout(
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
