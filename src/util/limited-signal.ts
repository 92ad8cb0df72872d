/**
 * Aborts when the caller goes or the time is up. Not AbortSignal.any over AbortSignal.timeout: nothing else holds on to
 * such a timer's signal, so on Node 20 the garbage collector takes it and the deadline never comes.
 */
export function limitOf(caller: AbortSignal, ms: number): { readonly signal: AbortSignal; lift(): void } {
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

/** Aborts when one of them does. Not AbortSignal.any: on Node 20 each call stays with a long-lived signal for good. */
export function firstOf(...sources: readonly AbortSignal[]): { readonly signal: AbortSignal; lift(): void } {
  const first = new AbortController();
  const stop = (): void => first.abort();
  if (sources.some((source) => source.aborted)) stop();
  for (const source of sources) source.addEventListener('abort', stop);
  return {
    signal: first.signal,
    lift: () => sources.forEach((source) => source.removeEventListener('abort', stop)),
  };
}

/** Waits for the work; false when the signal aborts first. */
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

/** The work's result, or the signal's reason as soon as it aborts: a request that still connects does not hear of its signal. */
export function within<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', stop);
    if (signal.aborted) stop();
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
  });
}
