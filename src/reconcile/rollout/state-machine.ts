import { isDeepStrictEqual } from 'node:util';
import type { ApplyFailure } from '../../cluster/apply/apply-failure.js';
import type { ApplyResult, FailedSource } from '../../cluster/apply/types.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import type { RenderedResource } from '../../render/protocol/outputs.js';

/** An accepted render on its way to HAProxy and the cluster. Renders are compared by identity, never by content. */
export interface Render {
  /** The value of `State.accepted` when it was accepted. */
  readonly sequence: number;
  readonly revision: number;
  /** The publication that has its files; renders with equal files share one. Undefined if publishing failed. */
  readonly occurrence: string | undefined;
  readonly resources: readonly RenderedResource[];
  /** The resources of these objects are not pruned. */
  readonly quarantined: readonly ObjectRef[];
}

export type Phase =
  /** No render is held or being applied. */
  | { readonly name: 'waiting' }
  /** HAProxy failed to load the render, or it could not be published. The previous resources stay in the cluster. */
  | { readonly name: 'held'; readonly render: Render }
  /** `isOutdated`: a newer render could not be published, and the success of this one must not hide that. */
  | { readonly name: 'applying'; readonly render: Render; readonly isOutdated: boolean }
  /** The term ended during an apply that has not returned yet. Its result is discarded. */
  | { readonly name: 'cancelling'; readonly render: Render };

/** The result of the last attempt to update HAProxy. */
export type Proxy =
  | { readonly name: 'unknown' }
  | { readonly name: 'running'; readonly occurrence: string }
  | { readonly name: 'failed'; readonly problem: string };

export interface State {
  readonly phase: Phase;
  readonly proxy: Proxy;
  /**
   * The renders that wait for HAProxy, oldest first. Keeping only the newest would starve statuses and resources whenever
   * changes arrive faster than proxies confirm them.
   */
  readonly queue: readonly Render[];
  /** The number of accepted renders, including those that were never queued. */
  readonly accepted: number;
  /** Why the resources in the cluster are not the rendered ones. */
  readonly resourceProblem: string | undefined;
}

export type Event =
  | { readonly type: 'accepted' }
  | { readonly type: 'publishStarted' }
  | { readonly type: 'publishFailed'; readonly problem: string }
  /** The render that was accepted last has been published, needed no publishing, or failed to be published. */
  | { readonly type: 'queued'; readonly render: Omit<Render, 'sequence'> }
  | { readonly type: 'proxyReported'; readonly proxy: Proxy }
  /** Reports that the apply of an occurrence has ended, so that the next cycle can start. */
  | { readonly type: 'applyEnded'; readonly render: Render; readonly result: ApplyResult }
  | { readonly type: 'roleChanged' };

export type Effect =
  | { readonly type: 'apply'; readonly render: Render; readonly wasHeld: boolean }
  | { readonly type: 'hold' | 'rollBack'; readonly render: Render }
  /** An apply of the current term has ended. `isTransient`: it failed for a reason that can pass without any change. */
  | { readonly type: 'report'; readonly render: Render; readonly result: ApplyResult; readonly isTransient: boolean }
  /** All but the `pending` newest accepted renders are deployed. `failed` is absent if nothing had to be applied. */
  | { readonly type: 'deployed'; readonly pending: number; readonly failed?: readonly FailedSource[] }
  | { readonly type: 'notDeployed'; readonly problem: string };

export interface Step {
  readonly state: State;
  readonly effects: readonly Effect[];
}

/** False if applying the render is known to do nothing. */
export type NeedsApply = (render: Render) => boolean;

const WAITING: Phase = { name: 'waiting' };

export const INITIAL: State = {
  phase: WAITING,
  proxy: { name: 'unknown' },
  queue: [],
  accepted: 0,
  resourceProblem: undefined,
};

export const HELD_EFFECT =
  'they are applied once HAProxy runs the matching configuration; the previous resources stay in place';

/** Each set can be as large as the cluster, so rendering pauses at this many. */
const MAX_RESOURCE_SETS = 4;
const TRANSIENT: ReadonlySet<ApplyFailure['reason']> = new Set(['unavailable', 'lineage']);

/**
 * Tracks which render HAProxy runs, and decides when its resources are applied
 * (docs/internals/architecture.md#rollout). Does no I/O.
 *
 * - Resources are applied only after HAProxy has confirmed the output of the same render: one render at a time, in order.
 * - Only the receipt of that very render, or the end of the term, ends the wait for an apply. A failure is a receipt too.
 * - A render is deployed only after a successful apply, or after one whose failures are isolated to their source objects.
 * - A held render does not block the next cycle. Once it is rolled back, it is never applied.
 */
export function transition(state: State, event: Event, needsApply: NeedsApply): Step {
  switch (event.type) {
    case 'accepted':
      return { state: { ...state, accepted: state.accepted + 1 }, effects: [] };
    case 'publishStarted':
      return rollBack(state, needsApply);
    case 'publishFailed': {
      const phase = state.phase.name === 'applying' ? { ...state.phase, isOutdated: true } : state.phase;
      const effects: Effect[] = [{ type: 'notDeployed', problem: event.problem }];
      return chain({ state: { ...state, phase, queue: [] }, effects }, (next) => rollBack(next, needsApply));
    }
    case 'queued':
      return advance(enqueue(state, event.render), needsApply);
    case 'proxyReported':
      return advance({ ...state, proxy: event.proxy }, needsApply);
    case 'applyEnded':
      return chain(endApply(state, event.render, event.result), (next) => advance(next, needsApply));
    case 'roleChanged': {
      const { phase, accepted } = state;
      const isBusy = phase.name === 'applying' || phase.name === 'cancelling';
      const next: Phase = isBusy ? { name: 'cancelling', render: phase.render } : WAITING;
      return { state: { ...INITIAL, accepted, phase: next }, effects: [] };
    }
  }
}

/**
 * Whether the next cycle may start. This keeps rendering from outpacing the API writes. An urgent cycle does not wait for
 * an apply, but the queue stays bounded.
 */
export function mayRender(state: State, isUrgent = false): boolean {
  const { name } = state.phase;
  const awaitsReceipt = name === 'applying' || (name === 'cancelling' && runningAt(state) !== -1);
  if (awaitsReceipt && !isUrgent) return false;
  return new Set(unapplied(state).map(({ resources }) => resources)).size < MAX_RESOURCE_SETS;
}

/** Why the newest publication is not in use, if that is known. */
export function problemOf({ proxy, resourceProblem }: State): string | undefined {
  return proxy.name === 'failed' ? proxy.problem : resourceProblem;
}

function enqueue(state: State, render: Omit<Render, 'sequence'>): State {
  // Most renders leave the resources alone, so one copy serves them all.
  const previous = unapplied(state).at(-1)?.resources;
  const resources = previous && isDeepStrictEqual(previous, render.resources) ? previous : render.resources;
  return { ...state, queue: [...state.queue, { ...render, resources, sequence: state.accepted }] };
}

/** Holds the newest render after a failure, and otherwise applies the newest one that HAProxy runs. */
function advance(state: State, needsApply: NeedsApply): Step {
  const { phase, proxy } = state;
  const renders = unapplied(state);
  const newest = renders.at(-1);
  if (phase.name === 'applying' || phase.name === 'cancelling' || newest === undefined) return { state, effects: [] };
  if (newest.occurrence === undefined) return hold(state, newest, needsApply);
  if (proxy.name === 'failed') {
    const effects: Effect[] = [{ type: 'notDeployed', problem: proxy.problem }];
    return chain({ state, effects }, () => hold(state, newest, needsApply));
  }
  const at = runningAt(state);
  const render = renders[at];
  if (render === undefined) return { state, effects: [] };
  const wasHeld = isHeld(state, render);
  const { effects } = wasHeld ? { effects: [] } : rollBack(state, needsApply);
  const queue = renders.slice(at + 1);
  if (needsApply(render)) {
    const applying: Phase = { name: 'applying', render, isOutdated: false };
    return { state: { ...state, queue, phase: applying }, effects: [...effects, { type: 'apply', render, wasHeld }] };
  }
  return {
    state: { ...state, queue, phase: WAITING, resourceProblem: undefined },
    effects: [...effects, { type: 'deployed', pending: state.accepted - render.sequence }],
  };
}

/** Drops the older renders: after a failure, HAProxy is only ever offered the newest. */
function hold(state: State, render: Render, needsApply: NeedsApply): Step {
  if (isHeld(state, render)) return { state, effects: [] };
  const { effects } = rollBack(state, needsApply);
  const held: State = { ...state, queue: [], phase: { name: 'held', render } };
  if (!needsApply(render)) return { state: held, effects };
  const resourceProblem = `resources are held: ${HELD_EFFECT}`;
  return { state: { ...held, resourceProblem }, effects: [...effects, { type: 'hold', render }] };
}

function rollBack(state: State, needsApply: NeedsApply): Step {
  if (state.phase.name !== 'held') return { state, effects: [] };
  const { render } = state.phase;
  return { state: { ...state, phase: WAITING }, effects: needsApply(render) ? [{ type: 'rollBack', render }] : [] };
}

function endApply(state: State, render: Render, result: ApplyResult): Step {
  const { phase } = state;
  if (phase.name === 'waiting' || phase.name === 'held' || phase.render !== render) return { state, effects: [] };
  if (phase.name === 'cancelling') return { state: { ...state, phase: WAITING }, effects: [] };
  const problem = describeFailures(result.failures);
  const isTransient = result.failures.some(({ reason }) => TRANSIENT.has(reason));
  const effects: Effect[] = [{ type: 'report', render, result, isTransient }];
  if (problem !== undefined && result.failedSources === undefined) effects.push({ type: 'notDeployed', problem });
  else if (!phase.isOutdated)
    effects.push({ type: 'deployed', pending: state.accepted - render.sequence, failed: result.failedSources ?? [] });
  return { state: { ...state, phase: WAITING, resourceProblem: problem }, effects };
}

function describeFailures([first, ...others]: readonly ApplyFailure[]): string | undefined {
  const more = others.length > 0 ? ` (and ${others.length} more)` : '';
  return first && `resources are not all applied: ${first.object}: ${first.message}${more}`;
}

/** The held render, if any, and the queued ones, oldest first. */
function unapplied({ phase, queue }: State): readonly Render[] {
  return phase.name === 'held' ? [phase.render, ...queue] : queue;
}

/** The index of the newest unapplied render that HAProxy runs, or -1. */
function runningAt(state: State): number {
  const { proxy } = state;
  if (proxy.name !== 'running') return -1;
  return unapplied(state).findLastIndex(({ occurrence }) => occurrence === proxy.occurrence);
}

function isHeld({ phase }: State, render: Render): boolean {
  return phase.name === 'held' && phase.render === render;
}

function chain(first: Step, next: (state: State) => Step): Step {
  const { state, effects } = next(first.state);
  return { state, effects: [...first.effects, ...effects] };
}
