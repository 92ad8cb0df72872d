import { Backoff } from './backoff.js';
import type { Notifier } from './notifier.js';

export interface SyncLoop {
  /** Starts the next attempt early. */
  readonly changed: Notifier;
  /** One attempt. Returns the delay until the next one, in milliseconds. */
  readonly sync: () => Promise<number>;
  readonly onError: (error: unknown) => void;
}

/** Repeats `sync` until the signal aborts, with back-off after a failure. */
export async function runSyncLoop({ changed, sync, onError }: SyncLoop, signal: AbortSignal): Promise<void> {
  const backoff = new Backoff();
  while (!signal.aborted) {
    let waitMs: number;
    try {
      waitMs = await sync();
      backoff.reset();
    } catch (error) {
      if (!signal.aborted) onError(error);
      waitMs = backoff.next();
    }
    await changed.wait(waitMs, signal);
  }
}
