import { hash } from 'node:crypto';

/** Limits a cache by the length of the parsed texts. It holds about 30,000 typical certificates. */
const MAX_CACHED_LENGTH = 64 * 1024 * 1024;
const MIN_ENTRY_LENGTH = 2048;
/** A template reads the certificate and the key of one Secret several times in a row. */
const RECENT_ENTRIES = 4;

/** Remembers the results of a pure parser by the digest of its arguments, and evicts the oldest first. */
export function cachedByText<T>(parse: (...texts: string[]) => T): (...texts: string[]) => T {
  const cache = new Map<string, { readonly result: T; readonly length: number }>();
  let cachedLength = 0;
  return cachedRecently((...texts) => {
    const digest = hash('sha256', texts.map((text) => `${text.length} ${text}`).join(''), 'base64');
    const known = cache.get(digest);
    if (known !== undefined) return known.result;
    const entry = { result: parse(...texts), length: Math.max(texts[0]?.length ?? 0, MIN_ENTRY_LENGTH) };
    cache.set(digest, entry);
    cachedLength += entry.length;
    for (const [oldest, { length }] of cache) {
      if (cachedLength <= MAX_CACHED_LENGTH) break;
      cache.delete(oldest);
      cachedLength -= length;
    }
    return entry.result;
  });
}

/** Remembers the last few results of a pure function. Comparing texts is much faster than hashing or decoding them. */
export function cachedRecently<T>(compute: (...texts: string[]) => T): (...texts: string[]) => T {
  const recent: { readonly texts: readonly string[]; readonly result: T }[] = [];
  return (...texts) => {
    const known = recent.find((entry) => entry.texts.every((text, at) => text === texts[at]));
    if (known?.texts.length === texts.length) return known.result;
    const result = compute(...texts);
    if (recent.unshift({ texts, result }) > RECENT_ENTRIES) recent.pop();
    return result;
  };
}
