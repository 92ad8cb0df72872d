import { addAbortListener } from 'node:events';

/** Aborts with the caller's signal, or after `ms`, which may be a fraction or have passed. */
export function orTimeout(caller: AbortSignal, ms: number): AbortSignal {
  return AbortSignal.any([caller, AbortSignal.timeout(Math.max(0, Math.ceil(ms)))]);
}

/** Like `orTimeout`, for a caller that shows the signal's reason, which names the limit. */
export async function withTimeout<T>(
  limitMs: number,
  work: (signal: AbortSignal) => Promise<T>,
  outer?: AbortSignal,
): Promise<T> {
  outer?.throwIfAborted();
  const bound = new AbortController();
  const timer = setTimeout(() => bound.abort(new Error(`no answer within ${Math.round(limitMs)} ms`)), limitMs);
  try {
    return await work(outer === undefined ? bound.signal : AbortSignal.any([outer, bound.signal]));
  } finally {
    clearTimeout(timer);
  }
}

/** Waits for the work. Returns false if the signal aborts first. */
export async function unlessAborted(work: Promise<unknown>, signal: AbortSignal): Promise<boolean> {
  if (signal.aborted) return false;
  const aborted = Promise.withResolvers<boolean>();
  using _ = addAbortListener(signal, () => aborted.resolve(false));
  return await Promise.race([work.then(() => true), aborted.promise]);
}

/**
 * Rejects with the signal's reason as soon as it aborts, for work that ignores the signal, such as a pending
 * connection.
 */
export function within<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', stop);
    if (signal.aborted) stop();
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
  });
}
