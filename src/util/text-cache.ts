import { hash } from 'node:crypto';

/** Limits a cache by the length of the parsed texts. It holds about 30,000 typical certificates. */
const MAX_CACHED_LENGTH = 64 * 1024 * 1024;
const MIN_ENTRY_LENGTH = 2048;

/** Remembers the results of a pure parser by the digest of its arguments, and evicts the oldest first. */
export function cachedByText<T>(parse: (...texts: string[]) => T): (...texts: string[]) => T {
  const cache = new Map<string, { readonly result: T; readonly length: number }>();
  let cachedLength = 0;
  return (...texts) => {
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
  };
}
