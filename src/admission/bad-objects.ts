import type { ObjectChange } from '../render/protocol/objects.js';
import { setLast } from '../util/set-last.js';
import { contentDigest } from './reviewed-change.js';

const LIFETIME_MS = 10 * 60 * 1000;
const MAX_ENTRIES = 1_000;

/**
 * Remembers the digests of objects whose render crashed or blocked the thread. The same content is denied without a render
 * for ten minutes, so that a client's retries cannot take the service down (docs/internals/architecture.md#admission).
 */
export class BadObjects {
  readonly #entries = new Map<string, { readonly until: number; readonly reason: string }>();

  constructor(private readonly now: () => number = () => performance.now()) {}

  remember(change: ObjectChange, reason: string): void {
    // Keeps the entries in order of expiry.
    setLast(this.#entries, contentDigest(change), { until: this.now() + LIFETIME_MS, reason }, MAX_ENTRIES);
  }

  reasonFor(change: ObjectChange): string | undefined {
    if (this.#entries.size === 0) return undefined;
    const entry = this.#entries.get(contentDigest(change));
    return entry !== undefined && entry.until > this.now() ? entry.reason : undefined;
  }
}
