/**
 * A signal that aborts with the caller's, or after `ms`. Call `lift` to release it. AbortSignal.any over
 * AbortSignal.timeout is unsafe on Node 20, where the timeout's signal can be garbage collected before it fires.
 */
export function limitOf(caller: AbortSignal, ms: number): { readonly signal: AbortSignal; readonly lift: () => void } {
  const limit = new AbortController();
  const stop = (): void => limit.abort();
  const timer = setTimeout(stop, Math.max(0, ms));
  if (caller.aborted) stop();
  caller.addEventListener('abort', stop);
  return {
    signal: limit.signal,
    lift: () => {
      clearTimeout(timer);
      caller.removeEventListener('abort', stop);
    },
  };
}

/**
 * A signal that aborts with any source. Call `lift` to release it. On Node 20, AbortSignal.any leaks on long-lived
 * signals.
 */
export function firstOf(...sources: readonly AbortSignal[]): {
  readonly signal: AbortSignal;
  readonly lift: () => void;
} {
  const first = new AbortController();
  const stop = (): void => first.abort();
  if (sources.some((source) => source.aborted)) stop();
  for (const source of sources) source.addEventListener('abort', stop);
  return {
    signal: first.signal,
    lift: () => sources.forEach((source) => source.removeEventListener('abort', stop)),
  };
}

/** Waits for the work. Returns false if the signal aborts first. */
export async function unlessAborted(work: Promise<unknown>, signal: AbortSignal): Promise<boolean> {
  if (signal.aborted) return false;
  let leave: () => void = () => undefined;
  const aborted = new Promise<boolean>((resolve) => (leave = () => resolve(false)));
  signal.addEventListener('abort', leave);
  try {
    return await Promise.race([work.then(() => true), aborted]);
  } finally {
    signal.removeEventListener('abort', leave);
  }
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
