export interface WatchTiming {
  /** The API server is asked to end the watch after this long. */
  readonly timeoutSeconds: number;
  /** A watch that is silent for this long should have ended, so its connection is lost. */
  readonly silenceMs: number;
}

/** Spreads the requests of watches that were opened together. */
const JITTER = 0.2;
const GRACE = 0.2;
const MIN_GRACE_MS = 1_000;

/**
 * HTTP/1.1 has no ping, and bookmarks are neither frequent nor guaranteed. So the end of a short watch serves as the sign
 * of life. With the default of 30 s, silence is noticed within 42 s; client-go's HTTP/2 pings take 45 s.
 */
export function watchTiming(watchMs: number, random: number = Math.random()): WatchTiming {
  const timeoutSeconds = Math.max(1, Math.floor((watchMs * (1 + JITTER * random)) / 1_000));
  return { timeoutSeconds, silenceMs: timeoutSeconds * 1_000 + Math.max(MIN_GRACE_MS, watchMs * GRACE) };
}
