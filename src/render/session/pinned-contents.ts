import type { Map as PersistentMap } from 'immutable';
import { type HttpContent, type HttpStore, sameHttpContent } from '../../store/http-store.js';

/** Contents of URLs by the key of their read. */
export type HttpContents = PersistentMap<string, HttpContent>;

/** What a session sees of URLs: each content stays as it was read first, whatever the store learns meanwhile. */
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

  /** Undefined: the main thread has to be asked. */
  read(key: string): HttpContent | undefined {
    const pinned = this.#all.get(key);
    if (pinned !== undefined) return pinned;
    const content = this.store.read(key);
    if (content !== undefined) this.#pin(key, content);
    return content;
  }

  /** Takes over what the store has of these keys by now; gives those that were read and are another content. */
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
