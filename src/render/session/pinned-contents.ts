import type { Map as PersistentMap } from 'immutable';
import { type HttpContent, type HttpStore, sameHttpContent } from '../../store/http-store.js';

/** The contents of URLs, by input key. */
export type HttpContents = PersistentMap<string, HttpContent>;

/** A session's view of `http.fetch`. Each content stays as it was first read, even if the store is updated. */
export class PinnedContents {
  /** Keys whose content is new in this session. */
  readonly fresh = new Set<string>();
  #all: HttpContents;

  constructor(
    base: HttpContents,
    private readonly store: HttpStore,
  ) {
    this.#all = base;
  }

  get all(): HttpContents {
    return this.#all;
  }

  /** Undefined if the main thread has to fetch it first. */
  read(key: string): HttpContent | undefined {
    const pinned = this.#all.get(key);
    if (pinned !== undefined) return pinned;
    const content = this.store.read(key);
    if (content !== undefined) this.#pin(key, content);
    return content;
  }

  /** Updates these keys from the store. Returns those that had been read and whose content has changed. */
  follow(keys: readonly string[]): readonly string[] {
    return keys.filter((key) => {
      const before = this.#all.get(key);
      if (before === undefined) return false;
      const content = this.store.read(key);
      if (content === undefined) this.#all = this.#all.delete(key);
      else this.#pin(key, content);
      return !sameHttpContent(before, content);
    });
  }

  #pin(key: string, content: HttpContent): void {
    this.#all = this.#all.set(key, content);
    this.fresh.add(key);
  }
}
