import { join } from 'node:path';
import type { Logger } from 'pino';
import type { FlatFile } from '../../render/protocol/outputs.js';
import { Backoff } from '../../util/backoff.js';
import { messageOf } from '../../util/system-error.js';

/** Where deploy/chart/files/start-haproxy.sh looks for the fallback. */
export function fallbackDirectory(output: string): string {
  return join(output, 'verified');
}

/** The name is also a label value, which has at most 63 characters. */
export function fallbackSecret(secret: string): string {
  return `${secret.slice(0, 54).replace(/\.$/, '')}-verified`;
}

export interface FallbackStore {
  save(files: readonly FlatFile[], occurrence: string, signal: AbortSignal): Promise<unknown>;
  clear(signal: AbortSignal): Promise<unknown>;
  /** False if the store needs the files again, because others have deleted them or it has put off a write. Never rejects. */
  isIntact?(signal: AbortSignal): Promise<boolean>;
}

const VERIFY_MS = 60_000;

interface Update {
  /** Undefined removes the fallback. */
  readonly files: readonly FlatFile[] | undefined;
  readonly term: AbortSignal;
}

/**
 * Keeps the last output that passed a full check, for a starting proxy that cannot load the newest one. It is a
 * publication of its own, written in the background. Only the newest update is written, failures are retried, and
 * deleted Secrets are restored.
 */
export class Fallback {
  readonly #backoff = new Backoff();
  #pending: Update | undefined;
  #work: Promise<void> = Promise.resolve();
  #retry: NodeJS.Timeout | undefined;
  #clearedIn: AbortSignal | undefined;
  #problem: string | undefined;

  constructor(
    private readonly stores: readonly FallbackStore[],
    private readonly log: Pick<Logger, 'warn'>,
    private readonly verifyMs = VERIFY_MS,
  ) {}

  /** `term` aborts when this replica stops leading. */
  save(files: readonly FlatFile[], term: AbortSignal): void {
    this.#clearedIn = undefined;
    this.#enqueue({ files, term });
  }

  /** For a configuration that checks every output in full: a fallback left by an earlier one would only grow stale. */
  clear(term: AbortSignal): void {
    if (this.#clearedIn === term) return;
    this.#clearedIn = term;
    this.#enqueue({ files: undefined, term });
  }

  #enqueue(update: Update): void {
    clearTimeout(this.#retry);
    this.#pending = update;
    this.#work = this.#work.then(() => this.#writePending());
  }

  async #writePending(): Promise<void> {
    const update = this.#pending;
    this.#pending = undefined;
    if (update === undefined || update.term.aborted) return;
    const { files, term } = update;
    try {
      for (const store of this.stores)
        await (files === undefined ? store.clear(term) : store.save(files, `${Date.now()}-verified`, term));
      this.#problem = undefined;
      this.#backoff.reset();
      if (files !== undefined && this.stores.some((store) => 'isIntact' in store)) this.#verifyLater(update);
    } catch (error) {
      if (!term.aborted) this.#failed(update, messageOf(error));
    }
  }

  #verifyLater(update: Update): void {
    if (this.#pending !== undefined || update.term.aborted) return;
    const verify = async (): Promise<void> => {
      for (const store of this.stores)
        if ((await store.isIntact?.(update.term)) === false && this.#pending === undefined)
          return this.#enqueue(update);
      this.#verifyLater(update);
    };
    // It joins the queue of the writes, so that it never restores an older output over a newer one.
    this.#retry = setTimeout(() => void (this.#work = this.#work.then(verify)), this.verifyMs).unref();
  }

  #failed(update: Update, problem: string): void {
    const effect = 'the previous fallback stays until a retry succeeds';
    if (this.#problem === undefined) this.log.warn({ problem, effect }, 'cannot update the fallback configuration');
    this.#problem = problem;
    if (this.#pending === undefined)
      this.#retry = setTimeout(() => this.#enqueue(update), this.#backoff.next()).unref();
  }
}
