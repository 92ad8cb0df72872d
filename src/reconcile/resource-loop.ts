import type { Logger } from 'pino';
import { Backoff } from '../util/backoff.js';
import type { ApplyFailure } from '../cluster/apply/apply-failure.js';
import type { ApplyResult, FailedSource } from '../cluster/apply/resource-applier.js';
import { LogDeduplicator } from '../util/log-deduplicator.js';
import { messageOf } from '../util/system-error.js';
import type { ObjectRef } from '../render/protocol/objects.js';
import type { RenderedResource } from '../render/protocol/outputs.js';
import { ApplyGate } from './apply-gate.js';
import { type Occurrence, OccurrenceBoard, publishAndWait, type Receipt } from './occurrence.js';

/** What brings resources into the cluster and prunes what it has made before and is wanted no more. */
export interface Applier {
  /** Rejects only when the signal aborts. The resources of `quarantined` objects are not pruned. */
  apply(
    resources: readonly RenderedResource[],
    signal: AbortSignal,
    quarantined: readonly ObjectRef[],
  ): Promise<ApplyResult>;
  /** No resources can be rendered at present. */
  readonly isUnused?: boolean;
  /** Whether `apply` is known to have nothing to do. */
  isIdle?(resources: readonly RenderedResource[], term: AbortSignal): boolean;
}

export interface ApplyReport extends ApplyResult {
  readonly outcome: Receipt['outcome'];
  /** From the publication of the occurrence to its receipt; undefined where nobody waited any more. */
  readonly waitSeconds: number | undefined;
}

export interface ResourceLoopOptions {
  readonly applier: Applier;
  readonly board?: OccurrenceBoard;
  /** All is applied again so long after the last time. */
  readonly resyncMs: number;
  readonly log: Pick<Logger, 'info' | 'warn' | 'error'>;
  /** Asks for another cycle. */
  readonly again: () => void;
  readonly onReport?: ((report: ApplyReport) => void) | undefined;
  /** The occurrence was applied and pruned, whole: only now may its status say so. */
  readonly onApplied?: ((occurrence: Occurrence) => void) | undefined;
  /** The occurrence was applied, except for the resources of these objects. */
  readonly onPartlyApplied?: (occurrence: Occurrence, failed: readonly FailedSource[]) => void;
}

/** Failures that time alone may end; the others wait for a change, or for the next resync. */
const PASSING: ReadonlySet<ApplyFailure['reason']> = new Set(['unavailable', 'lineage']);

/**
 * Resources of published occurrences go into the cluster, one occurrence at a time (decision 0024). The coordinator awaits
 * `handled` before it renders again: that is all the queue there is.
 */
export class ResourceLoop {
  readonly #board: OccurrenceBoard;
  readonly #gate = new ApplyGate();
  readonly #backoff = new Backoff();
  readonly #said = new LogDeduplicator();
  #handled: Promise<void> = Promise.resolve();
  #working: Promise<void> = Promise.resolve();
  #problem: string | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(private readonly options: ResourceLoopOptions) {
    this.#board = options.board ?? new OccurrenceBoard();
    this.#board.onOccurrence((occurrence) => this.#take(occurrence));
  }

  /** Why the resources of the newest occurrence are not all in the cluster, or undefined when they are. */
  get problem(): string | undefined {
    return this.#problem;
  }

  publish(occurrence: Occurrence): void {
    clearTimeout(this.#retry);
    this.#handled = publishAndWait(this.#board, occurrence).then(() => undefined);
  }

  /** Resolves when the occurrence that was published last is handled, whatever came of it, or its term is over. */
  handled(): Promise<void> {
    return this.#handled;
  }

  /** HAProxy runs now what was published last. */
  release(): void {
    const held = this.#gate.release();
    if (held === undefined || held.term.aborted) return;
    this.options.log.info({ revision: held.revision }, 'resources released');
    this.#work(() => this.#apply(held));
  }

  /** Another output takes the place of the held occurrence's: its resources will not be applied, those before stay. */
  rollBack(): void {
    const held = this.#gate.rollBack();
    if (held !== undefined) this.options.log.info({ revision: held.revision }, 'held resources rolled back');
  }

  /** The role has changed: what held of a term that is over holds no more. */
  reset(): void {
    clearTimeout(this.#retry);
    this.#gate.rollBack();
    this.#said.over('failures');
    this.#problem = undefined;
  }

  #take(occurrence: Occurrence): void {
    this.rollBack();
    if (occurrence.isInUse) this.#work(() => this.#apply(occurrence));
    else this.#hold(occurrence);
  }

  #hold(occurrence: Occurrence): void {
    this.#gate.hold(occurrence);
    this.#problem = `resources are held: ${HELD_EFFECT}`;
    this.options.log.warn({ revision: occurrence.revision, effect: HELD_EFFECT }, 'resources held');
    this.#acknowledge(occurrence, 'held', NOTHING);
  }

  /** One at a time: what was released late may still be under way when the next is published. */
  #work(job: () => Promise<void>): void {
    this.#working = this.#working.then(job);
  }

  async #apply(occurrence: Occurrence): Promise<void> {
    const { term } = occurrence;
    // Its wait has ended with the term; the next leader applies all.
    if (term.aborted) return;
    const result = await this.options.applier
      .apply(occurrence.resources, term, occurrence.quarantined)
      .catch(failedWhole);
    if (term.aborted) return;
    const isWhole = result.failures.length === 0;
    if (isWhole) this.#succeeded(occurrence, result);
    else this.#failed(occurrence, result);
    if (result.failedSources !== undefined) this.options.onPartlyApplied?.(occurrence, result.failedSources);
    this.#retryLater(result.failures);
    this.#acknowledge(occurrence, isWhole ? 'applied' : 'failed', result);
  }

  #acknowledge(occurrence: Occurrence, outcome: Receipt['outcome'], result: ApplyResult): void {
    const isLate = outcome !== 'held' && !occurrence.isInUse;
    const waitSeconds = isLate ? undefined : (performance.now() - occurrence.publishedAt) / 1000;
    this.options.onReport?.({ ...result, outcome, waitSeconds });
    this.#board.acknowledge({ occurrence, outcome });
  }

  #succeeded(occurrence: Occurrence, { applied, pruned }: ApplyResult): void {
    this.#problem = undefined;
    this.#said.over('failures');
    this.#backoff.reset();
    this.options.log.info({ revision: occurrence.revision, applied, pruned }, 'resources applied');
    this.options.onApplied?.(occurrence);
  }

  #failed({ revision }: Occurrence, { applied, pruned, failures }: ApplyResult): void {
    const { log } = this.options;
    const [first] = failures;
    const more = failures.length > 1 ? ` (and ${failures.length - 1} more)` : '';
    this.#problem = `resources are not all applied: ${first?.object ?? ''}: ${first?.message ?? ''}${more}`;
    // The same failures again are told by metrics and /readyz.
    if (!this.#said.isNews('failures', JSON.stringify(failures))) return;
    for (const { object, from, reason, message } of failures.slice(0, MAX_TOLD))
      log.error({ object, from, reason, problem: message }, 'resource not applied');
    log.error({ revision, applied, pruned, failed: failures.length, effect: FAILED_EFFECT }, 'resources failed');
  }

  #retryLater(failures: readonly ApplyFailure[]): void {
    const isPassing = failures.some(({ reason }) => PASSING.has(reason));
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => this.options.again(), isPassing ? this.#backoff.next() : this.options.resyncMs);
    this.#retry.unref();
  }
}

/** A fault of ours must not keep the coordinator waiting. */
function failedWhole(error: unknown): ApplyResult {
  const message = messageOf(error);
  return { ...NOTHING, failures: [{ object: 'all', from: 'rendergate', reason: 'unavailable', message }] };
}

const NOTHING: ApplyResult = { applied: 0, pruned: 0, failures: [] };
const MAX_TOLD = 20;
const HELD_EFFECT =
  'they are applied once HAProxy runs the matching configuration; the previous resources stay in place';
const FAILED_EFFECT = 'the failed resources are unchanged and will be retried';
