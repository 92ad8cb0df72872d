import type { Logger } from 'pino';
import { Backoff } from '../../util/backoff.js';
import { messageOf } from '../../util/system-error.js';
import { MAX_CHURN_DELAY_MS } from './endpoint-churn.js';
import type { OccurrenceIndex } from './published-occurrence.js';
import type { PublishedPart } from './published-part.js';
import type { SecretPublisher } from './secret-publisher.js';

export interface EncodedPublication {
  readonly index: OccurrenceIndex;
  /** By digest, in the order of the index. */
  readonly parts: ReadonlyMap<string, PublishedPart>;
  /** The term in which it was published. */
  readonly term: AbortSignal;
  /** When a newer one was published. */
  replacedAt?: number;
}

export interface DurableCopyOptions {
  readonly secrets: Pick<SecretPublisher, 'store' | 'isIntact'>;
  /** Whether no proxy depends on the Secrets. Call `schedule` when that may have changed. */
  readonly areAllConnected: () => boolean;
  readonly log: Pick<Logger, 'info' | 'error'>;
}

/** Changed Pods wait this long for each part that they touch, so a larger write is made less often. */
const DELAY_PER_PART_MS = 60_000;
/** While all proxies are connected, they get a change before it is packed, which would take their CPU. */
const HEAD_START_MS = 100;

/** Keeps the published Secrets at the newest publication, without making the stream wait for the API server. */
export class DurableCopy {
  /** Why the last write in the background failed. */
  #problem: string | undefined;
  #wanted: EncodedPublication | undefined;
  #stored: EncodedPublication | undefined;
  #isWriting = false;
  #retryAt = 0;
  #timer: NodeJS.Timeout | undefined;
  readonly #backoff = new Backoff();

  constructor(private readonly options: DurableCopyOptions) {}

  /** What this term has written last. */
  get stored(): EncodedPublication | undefined {
    return this.#stored?.term.aborted === false ? this.#stored : undefined;
  }

  get problem(): string | undefined {
    return this.#wanted?.term.aborted === false ? this.#problem : undefined;
  }

  /** Rejects if the write fails, and leaves the retry to the caller. */
  writeNow(occurrence: EncodedPublication): Promise<void> {
    this.#wanted = undefined;
    this.schedule();
    return this.#write(occurrence);
  }

  /** Retries until it or a newer one is written, or its term ends. */
  writeInBackground(occurrence: EncodedPublication): void {
    this.#wanted = occurrence;
    this.schedule();
  }

  schedule(): void {
    clearTimeout(this.#timer);
    const wanted = this.#wanted;
    if (wanted === undefined || wanted === this.#stored || this.#isWriting) return;
    const headStartMs = (this.stored?.replacedAt ?? -Infinity) + HEAD_START_MS - performance.now();
    if (headStartMs > 0 && this.options.areAllConnected()) {
      this.#timer = setTimeout(() => this.schedule(), headStartMs).unref();
      return;
    }
    const waitMs = Math.max(this.#dueAt(wanted), this.#retryAt) - performance.now();
    this.#timer = setTimeout(() => void this.#attempt(wanted), Math.max(0, waitMs)).unref();
  }

  /** False if somebody has removed or replaced the Secrets. The next publication is then written at once. */
  async isIntact(signal: AbortSignal): Promise<boolean> {
    const stored = this.#stored;
    const isIntact = await this.options.secrets.isIntact(signal);
    const isBeingReplaced = this.#isWriting || this.problem !== undefined || stored !== this.#stored;
    if (isIntact || isBeingReplaced) return true;
    this.#stored = undefined;
    return false;
  }

  #dueAt(wanted: EncodedPublication): number {
    const { stored } = this;
    if (stored === undefined || outlineOf(stored) !== outlineOf(wanted) || !this.options.areAllConnected()) return 0;
    const changedParts = wanted.index.parts.filter((digest) => !stored.parts.has(digest)).length;
    return (stored.replacedAt ?? 0) + Math.min(Math.max(1, changedParts) * DELAY_PER_PART_MS, MAX_CHURN_DELAY_MS);
  }

  async #attempt(occurrence: EncodedPublication): Promise<void> {
    if (occurrence.term.aborted) return;
    this.#isWriting = true;
    try {
      await this.#write(occurrence);
    } catch (error) {
      if (!occurrence.term.aborted) this.#failed(messageOf(error));
    }
    this.#isWriting = false;
    this.schedule();
  }

  async #write(occurrence: EncodedPublication): Promise<void> {
    const { index, parts, term } = occurrence;
    const readers = new Map([...parts].map(([digest, part]) => [digest, () => part.packed()]));
    await this.options.secrets.store(index, readers, term);
    if (this.#problem !== undefined) this.options.log.info('the published Secrets are written again');
    this.#stored = occurrence;
    this.#problem = undefined;
    this.#retryAt = 0;
    this.#backoff.reset();
  }

  #failed(problem: string): void {
    const effect = 'connected proxies are updated; one that reaches no server gets an older configuration';
    if (this.#problem === undefined) this.options.log.error({ problem, effect }, 'cannot write the published Secrets');
    this.#problem = problem;
    // The write may have taken effect, so the next one must not be put off as a mere change of Pods.
    this.#stored = undefined;
    this.#retryAt = performance.now() + this.#backoff.next();
  }
}

function outlineOf({ parts }: EncodedPublication): string {
  return [...parts.values()].map(({ digestWithoutPods }) => digestWithoutPods).join();
}
