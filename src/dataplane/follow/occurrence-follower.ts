import type { Logger } from 'pino';
import { hasStatus } from '../../cluster/client/api-error.js';
import { Backoff } from '../../util/backoff.js';
import { MAX_TIMER_MS } from '../../util/max-timer.js';
import { Notifier } from '../../util/notifier.js';
import { messageOf } from '../../util/system-error.js';
import type { Publication } from '../publish/publication.js';
import type { OccurrenceIndex } from '../publish/published-occurrence.js';
import type { Withdrawal } from '../stream/messages.js';
import { OccurrenceDecoder } from './occurrence-decoder.js';
import { type ConfirmedPods, releaseSuffix, withConfirmedPods } from './without-pod-addresses.js';

export interface OccurrenceSource {
  /** The occurrence to run. It is the same object for as long as it does not change. */
  newest(): OccurrenceIndex | undefined;
  /** Rejects unless the part has this digest. `index` is the one that lists it. */
  part(digest: string, signal: AbortSignal, index: OccurrenceIndex): Promise<Buffer>;
  /** All parts of this occurrence have arrived. It is applied when this has resolved. */
  received?(index: OccurrenceIndex, signal: AbortSignal): Promise<void>;
  readonly problem: string | undefined;
}

export interface OccurrenceFollowerOptions {
  readonly source: OccurrenceSource;
  /** The Pod addresses to use of the occurrence that was received last. Nothing is applied while that is undefined. */
  readonly confirmedPods: () => ConfirmedPods | undefined;
  /** What a leader has withdrawn from an occurrence. It is the same object for as long as it does not change. */
  readonly withdrawals?: ((digest: string) => readonly Withdrawal[] | undefined) | undefined;
  /** Applies a complete occurrence. Calls do not overlap, and a failed one is retried. */
  readonly apply: (publication: Publication, index: OccurrenceIndex) => Promise<void>;
  /** A follower of mostly the same files. */
  readonly twin?: OccurrenceFollower;
  readonly log: Pick<Logger, 'info' | 'warn'>;
}

interface Applied {
  readonly index: OccurrenceIndex;
  readonly pods: ConfirmedPods;
  readonly withdrawals: readonly Withdrawal[] | undefined;
  /** The digest of haproxy.cfg, if servers had to be disabled in it. */
  readonly variant: string | undefined;
}

/** Applies only complete occurrences, verified by digest. While the newest cannot be fetched, the last one stays in use. */
export class OccurrenceFollower {
  readonly #decoder: OccurrenceDecoder;
  #received: { readonly index: OccurrenceIndex; readonly publication: Publication } | undefined;
  #applied: Applied | undefined;
  /** False after a write that failed, which may have switched the directory. */
  #isWritten = false;
  #problem: string | undefined;
  #wasForbidden = false;
  #inputs: readonly unknown[] = [];
  #work: Promise<void> | undefined;
  readonly #changed = new Notifier();
  readonly #closing = new AbortController();
  #resolveTaken: () => void = () => undefined;
  /** Resolves once the first occurrence is applied. */
  readonly taken = new Promise<void>((resolve) => (this.#resolveTaken = resolve));

  constructor(private readonly options: OccurrenceFollowerOptions) {
    const { source, twin } = options;
    this.#decoder = new OccurrenceDecoder(
      (digest, index) => source.part(digest, this.#closing.signal, index),
      twin === undefined ? undefined : twin.#decoder,
    );
  }

  /** The last occurrence that was applied. */
  get running(): OccurrenceIndex | undefined {
    return this.#applied?.index;
  }

  get hasDisabledPods(): boolean {
    return this.#applied?.variant !== undefined;
  }

  /** Why the newest occurrence is not applied or cannot be read, if so. */
  get problem(): string | undefined {
    return this.#problem ?? (this.#applied === undefined ? 'no configuration has been published yet' : undefined);
  }

  /** Whether that is for lack of a permission. */
  get isForbidden(): boolean {
    return this.#wasForbidden;
  }

  /** Call when the source or the confirmation may have changed. Only a change ends the wait after a failure. */
  refresh(): void {
    const { source, confirmedPods } = this.options;
    const inputs = [source.newest(), source.problem, confirmedPods(), this.#withdrawals];
    if (inputs.every((input, at) => input === this.#inputs[at])) return;
    this.#inputs = inputs;
    this.#changed.notify();
    this.#work ??= this.#run();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#work;
  }

  get #withdrawals(): readonly Withdrawal[] | undefined {
    return this.#received && this.options.withdrawals?.(this.#received.index.digest);
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    const backoff = new Backoff();
    await this.#changed.wait(0, signal);
    while (!signal.aborted) {
      const errors: unknown[] = [];
      await this.#receive().catch((error: unknown) => errors.push(error));
      // Even if the newest is out of reach, the one in use must lose the addresses that are no longer confirmed.
      await this.#apply().catch((error: unknown) => errors.push(error));
      if (signal.aborted) return;
      this.#report(errors[0]);
      if (errors.length === 0) backoff.reset();
      await this.#changed.wait(errors.length === 0 ? MAX_TIMER_MS : backoff.next(), signal);
    }
  }

  async #receive(): Promise<void> {
    const { source } = this.options;
    const index = source.newest();
    const before = this.#received;
    if (index === undefined || index === before?.index) return;
    const publication = index.digest === before?.index.digest ? before.publication : await this.#decoder.decode(index);
    this.#received = { index, publication };
    await source.received?.(index, this.#closing.signal);
  }

  async #apply(): Promise<void> {
    const { confirmedPods, apply, log } = this.options;
    const pods = confirmedPods();
    if (this.#received === undefined || pods === undefined || this.#closing.signal.aborted) return;
    const { index } = this.#received;
    const before = this.#isWritten ? this.#applied : undefined;
    const withdrawals = this.#withdrawals;
    if (index === before?.index && pods === before.pods && withdrawals === before.withdrawals) return;

    const { publication, variant } = await withConfirmedPods(this.#received.publication, pods, withdrawals);
    const isNew = index.digest !== before?.index.digest;
    if (isNew || variant !== before.variant) {
      const suffix = releaseSuffix(pods, variant);
      this.#isWritten = false;
      await apply(publication, { ...index, occurrence: index.occurrence + suffix });
      this.#isWritten = true;
    }
    this.#applied = { index, pods, withdrawals, variant };
    const { occurrence, digest } = index;
    if (isNew) log.info({ occurrence, digest: digest.slice(0, 16) }, 'published configuration written');
    this.#resolveTaken();
  }

  #report(error: unknown): void {
    const problem = error === undefined ? this.options.source.problem : messageOf(error);
    const isNew = problem !== undefined && problem !== this.#problem;
    this.#problem = problem;
    this.#wasForbidden = hasStatus(error, 403);
    const effect = this.#applied ? 'the previous configuration stays in use' : 'there is no configuration yet';
    if (isNew) this.options.log.warn({ problem, effect }, 'cannot fetch or write the published configuration');
  }
}
