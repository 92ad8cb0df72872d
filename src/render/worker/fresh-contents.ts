import { type HttpContent, type HttpStore, NO_CONTENT, sameHttpContent } from '../../store/http-store.js';
import type { ContentVerdicts, HttpVersion } from '../protocol/need.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { HttpContents } from '../session/pinned-contents.js';

/** An object that was quarantined for a fault that depends on a fresh content. */
export interface Casualty {
  readonly object: ObjectRef;
  /** The fault of its template. Undefined if the checker refused it. */
  readonly cause?: string | undefined;
}

/**
 * URL contents that no accepted render has seen yet. A render that reads them is committed like any other
 * (docs/internals/architecture.md#rendering). They are accepted if it passes its check, and reverted if it is refused.
 */
export class FreshContents {
  /** The keys that renders have read since the last acceptance. */
  readonly #read = new Set<string>();
  #refused: HttpVersion[] = [];
  /** By content, so that a later version of the URL starts without any. */
  readonly #casualties = new Map<HttpContent | undefined, Casualty[]>();

  constructor(
    private readonly store: HttpStore,
    private readonly accepted: () => HttpContents | undefined,
  ) {}

  note(keys: Iterable<string>): void {
    for (const key of keys) this.#read.add(key);
  }

  /** The keys whose content in this render is a candidate. */
  in(contents: HttpContents): readonly string[] {
    return [...this.#read].filter((key) => this.#isFresh(key, contents.get(key)));
  }

  #isFresh(key: string, content: HttpContent | undefined): boolean {
    if (content === undefined || content === NO_CONTENT || content.problem !== undefined) return false;
    return !sameHttpContent(content, this.#acceptedOf(key));
  }

  #acceptedOf(key: string): HttpContent | undefined {
    return this.accepted()?.get(key) ?? this.store.acceptedEarlier(key);
  }

  noteCasualty(keys: readonly string[], contents: HttpContents, casualty: Casualty): void {
    for (const content of keys.map((key) => contents.get(key)))
      this.#casualties.getOrInsert(content, []).push(casualty);
  }

  casualtiesOf(key: string, contents: HttpContents): readonly Casualty[] {
    return this.#casualties.get(contents.get(key)) ?? [];
  }

  get hasCasualties(): boolean {
    return this.#casualties.size > 0;
  }

  /** Reverts each key to its last accepted content, or to none. Returns the objects that had failed with them. */
  refuse(keys: readonly string[], contents: HttpContents, cause?: string): readonly ObjectRef[] {
    const casualties = keys.flatMap((key) => this.casualtiesOf(key, contents));
    for (const key of keys) {
      this.#casualties.delete(contents.get(key));
      const accepted = this.#acceptedOf(key);
      this.store.put(key, accepted === undefined || accepted.problem !== undefined ? NO_CONTENT : accepted);
    }
    this.#refused.push(...versionsOf(keys, contents).map((one) => (cause === undefined ? one : { ...one, cause })));
    return casualties.map(({ object }) => object);
  }

  /** The render with these contents is the accepted root now. */
  accept(keys: readonly string[], contents: HttpContents): ContentVerdicts {
    const refused = this.#refused;
    this.#refused = [];
    this.#read.clear();
    this.#casualties.clear();
    return { accepted: versionsOf(keys, contents), refused };
  }
}

function versionsOf(keys: readonly string[], contents: HttpContents): readonly HttpVersion[] {
  return keys.map((key) => ({ key, version: contents.get(key)?.version ?? 0 }));
}
