import type { StoredObject } from './canonical.js';

/** One object as it was read. */
export interface ReadBody {
  /** What the body belongs to, as `ingestReference` gives it; undefined: the object is gone. */
  readonly reference: StoredObject | undefined;
  readonly body: StoredObject | undefined;
}

interface Held extends ReadBody {
  readonly key: string;
  readonly characters: number;
  /** Whether it was read since the last eviction pass. An exact LRU order would cost more than the read. */
  isUsed: boolean;
}

/** Enough for ten thousand certificates with their keys. */
const MAX_CHARACTERS = 64 * 1024 * 1024;
/** What is held besides the object's own text. */
const REFERENCE_CHARACTERS = 512;

/**
 * Recently read bodies of the objects in on-demand stores. A body is returned only for the exact reference that it was
 * read with: identity, uid, version, labels and all index keys.
 */
export class BodyCache {
  /** By object and reference, the oldest first: of an object that is refused, the accepted version is still served. */
  readonly #held = new Map<string, Held>();
  /** By object. */
  readonly #newest = new Map<string, Held>();
  #characters = 0;

  constructor(private readonly maxCharacters = MAX_CHARACTERS) {}

  /** What was read last of the object, whatever its version. */
  newest(key: string): ReadBody | undefined {
    return this.#newest.get(key);
  }

  read(key: string, reference: StoredObject): StoredObject | undefined {
    const held = this.#held.get(idOf(key, reference));
    if (held === undefined) return undefined;
    held.isUsed = true;
    return held.body;
  }

  /** If the cache is full, evicts the oldest bodies that were not used recently. The new one is kept at any size. */
  put(key: string, { reference, body }: ReadBody, characters: number): void {
    const id = idOf(key, reference);
    this.#drop(id);
    const held: Held = { reference, body, key, characters: characters + REFERENCE_CHARACTERS, isUsed: false };
    this.#held.set(id, held);
    this.#newest.set(key, held);
    this.#characters += held.characters;
    for (const [other, candidate] of this.#held) {
      if (this.#characters <= this.maxCharacters) return;
      if (candidate === held) continue;
      if (!candidate.isUsed) this.#drop(other);
      else {
        candidate.isUsed = false;
        this.#held.delete(other);
        this.#held.set(other, candidate);
      }
    }
  }

  #drop(id: string): void {
    const held = this.#held.get(id);
    if (held === undefined) return;
    this.#held.delete(id);
    this.#characters -= held.characters;
    if (this.#newest.get(held.key) === held) this.#newest.delete(held.key);
  }
}

/** Equal text is equal content. */
function idOf(key: string, reference: StoredObject | undefined): string {
  return key + JSON.stringify(reference ?? null);
}
