import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { httpKey } from '../render/protocol/keys.js';
import type { HttpNeed } from '../render/protocol/need.js';
import { Backoff } from '../util/backoff.js';
import type { WatchedUrl } from './watched-url.js';

/** Stands for a value that may be stored, but cannot be read now. */
export const UNREADABLE = Symbol('unreadable');

/** Keeps a JSON value for later processes. */
export interface PersistentStore {
  /**
   * The value, undefined if nothing is stored, or UNREADABLE. Never rejects.
   * @param waitUntil Waits for a store that is unavailable, until this signal aborts.
   */
  read(waitUntil?: AbortSignal): Promise<unknown>;
  write(value: unknown): void;
}

/** An entry without a text records that the URL has never answered, so that no later start waits for it. */
const ENTRY = z.object({ key: z.string(), text: z.string().optional(), document: z.string().optional() });
const RECORD = z.object({ contents: z.array(ENTRY) });
const RETRY = { firstMs: 250, maxMs: 10_000, jitter: true };

type Entry = z.infer<typeof ENTRY>;

/** The accepted contents of the URLs that templates read with `persistent: true`. */
export class PersistentContents {
  /** What an earlier process has stored, without what this one has replaced. Undefined until it has been read. */
  #loaded: readonly Entry[] | undefined;
  #saved: readonly Entry[] = [];

  constructor(private readonly store: PersistentStore) {}

  /** Reads the store until that succeeds or the signal aborts. A record in an unknown format counts as empty. */
  async load(signal: AbortSignal): Promise<void> {
    const backoff = new Backoff(RETRY);
    while (!signal.aborted) {
      const stored = await this.store.read();
      if (stored !== UNREADABLE) {
        this.#loaded = RECORD.safeParse(stored).data?.contents ?? [];
        return;
      }
      await delay(backoff.next(), undefined, { signal }).catch(() => undefined);
    }
  }

  /** Whether a process has read the URL before, with or without an answer. */
  knows(need: HttpNeed): boolean {
    const key = storedKey(need);
    return [...this.#saved, ...(this.#loaded ?? [])].some((entry) => entry.key === key);
  }

  /** The last accepted text of the URL, or else of the URL at which its document was before. */
  textOf(need: HttpNeed): string | undefined {
    const key = storedKey(need);
    for (const entries of [this.#saved, this.#loaded ?? []]) {
      const answered = entries.filter(({ text }) => text !== undefined);
      const entry =
        answered.find((one) => one.key === key) ??
        answered.findLast(({ document }) => document !== undefined && document === need.document);
      if (entry !== undefined) return entry.text;
    }
    return undefined;
  }

  save(urls: readonly WatchedUrl[]): void {
    this.#saved = urls.map(({ need, accepted }) => ({
      key: storedKey(need),
      text: accepted?.text,
      document: need.document,
    }));
    const answered = new Set(this.#saved.flatMap(({ key, text }) => (text === undefined ? [] : [key])));
    this.#loaded = this.#loaded?.filter(({ key }) => !answered.has(key));
    // A record that could not be read may have the only copy of a text.
    if (this.#loaded === undefined && this.#saved.some(({ text }) => text === undefined)) return;
    this.store.write({ contents: this.#saved });
  }
}

/** It leaves out the other options, so that a text outlasts a change of the template. */
function storedKey({ url, headers }: HttpNeed): string {
  return httpKey(url, headers, { isPersistent: true });
}
