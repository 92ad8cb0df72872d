import { setLast } from '../util/set-last.js';

/** The response from a URL. */
export interface HttpContent {
  /** Undefined: there is nothing (404), or nobody has answered yet. */
  readonly text?: string | undefined;
  /** Why the URL is not fetched. A template that reads it fails. */
  readonly problem?: string;
  /** The digest of the request's credentials, or '' for none. Other credentials make it a different content. */
  readonly authority: string;
  /** The version number that the fetcher gave it. */
  readonly version: number;
  /** An earlier render thread or process has accepted it, so no fault is blamed on it. */
  readonly wasAccepted?: true;
}

/** Stands for a content that was refused where none was accepted before. */
export const NO_CONTENT: HttpContent = { authority: '', version: 0 };

export function sameHttpContent(left: HttpContent | undefined, right: HttpContent | undefined): boolean {
  if (left === right) return true;
  return left?.text === right?.text && left?.authority === right?.authority && left?.problem === right?.problem;
}

/**
 * Contents of URLs, by the key of their read, with the same contract as object stores: a render pins what it reads, and
 * asks for the keys that have changed since.
 */
export class HttpStore {
  readonly #contents = new Map<string, HttpContent>();
  readonly #acceptedEarlier = new Map<string, HttpContent>();
  /** Revision of each key's last change, the newest last. */
  readonly #journal = new Map<string, number>();
  #revision = 0;

  get revision(): number {
    return this.#revision;
  }

  read(key: string): HttpContent | undefined {
    return this.#contents.get(key);
  }

  /** Stands in for the accepted content until a render of this thread has one. */
  acceptedEarlier(key: string): HttpContent | undefined {
    return this.#acceptedEarlier.get(key);
  }

  /** The first content of a key is not a change, because no render has read an earlier one. */
  put(key: string, content: HttpContent): void {
    const before = this.#contents.get(key);
    this.#contents.set(key, content);
    if (content.wasAccepted === true) this.#acceptedEarlier.set(key, content);
    // Compares identity, not text: the URL may have had another content in between.
    if (before !== undefined && before !== content) setLast(this.#journal, key, ++this.#revision);
  }

  /** Nobody reads it any more. */
  evict(key: string): void {
    this.#acceptedEarlier.delete(key);
    if (this.#contents.delete(key)) setLast(this.#journal, key, ++this.#revision);
  }

  changesSince(revision: number): readonly string[] {
    return [...this.#journal].filter(([, changed]) => changed > revision).map(([key]) => key);
  }

  /** Nobody asks any more for changes that came before. */
  forget(revision: number): void {
    for (const [key, changed] of this.#journal) {
      if (changed > revision) return;
      this.#journal.delete(key);
    }
  }
}
