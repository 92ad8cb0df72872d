import type { Logger } from 'pino';
import { Backoff } from '../../util/backoff.js';
import { messageOf } from '../../util/system-error.js';
import type { Reloader } from './reload.js';

/**
 * Reloads after a publication, and where that fails goes on trying, with back-off, until HAProxy runs what is published:
 * nothing is rendered or published again for that.
 */
export class ReloadLoop {
  readonly #backoff = new Backoff();
  #problem: string | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(
    private readonly reloader: Reloader,
    private readonly log: Pick<Logger, 'error'>,
    /** A later try has made HAProxy take it. */
    private readonly onMended: () => void = () => undefined,
    /** Told after each try: why HAProxy did not take what is published, or undefined when it did. */
    private readonly onTried: (problem: string | undefined) => void = () => undefined,
  ) {}

  /** Why HAProxy does not run what is published, or undefined when it does. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Resolves when the first try has ended, whatever came of it; never rejects. The signal ends it, and all trying. */
  async reload(signal: AbortSignal): Promise<void> {
    clearTimeout(this.#retry);
    try {
      await this.reloader.reload(signal);
      this.#problem = undefined;
      this.#backoff.reset();
      // Set by an earlier try that failed while this one waited for its turn.
      clearTimeout(this.#retry);
      this.onTried(undefined);
    } catch (error) {
      this.#failed(messageOf(error), signal);
    }
  }

  /** What was published last is no business of ours any more, and its signal has aborted. */
  reset(): void {
    clearTimeout(this.#retry);
    this.#problem = undefined;
    this.#backoff.reset();
  }

  async #again(signal: AbortSignal): Promise<void> {
    await this.reload(signal);
    if (this.#problem === undefined && !signal.aborted) this.onMended();
  }

  /** Told once: a HAProxy that is away for an hour fails each try alike. */
  #failed(problem: string, signal: AbortSignal): void {
    if (signal.aborted) return;
    if (problem !== this.#problem) this.log.error({ problem, effect: 'the reload will be retried' }, 'reload failed');
    this.#problem = problem;
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => void this.#again(signal), this.#backoff.next());
    this.onTried(problem);
  }
}
