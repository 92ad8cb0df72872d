/** A bounded queue by key. When it is full, the owner with the most entries loses its oldest, so none crowds out another. */
export class FairQueue<Value> implements Iterable<[string, Value]> {
  readonly #entries = new Map<string, Value>();
  readonly #keysByOwner = new Map<string, Set<string>>();

  constructor(
    private readonly capacity: number,
    private readonly ownerOf: (value: Value) => string,
  ) {}

  get size(): number {
    return this.#entries.size;
  }

  get(key: string): Value | undefined {
    return this.#entries.get(key);
  }

  /** Appends an entry with a new key. Returns whether another was dropped for it. */
  add(key: string, value: Value): boolean {
    const owner = this.ownerOf(value);
    this.#entries.set(key, value);
    this.#keysByOwner.getOrInsert(owner, new Set()).add(key);
    if (this.#entries.size <= this.capacity) return false;
    let largest = new Set<string>();
    for (const keys of this.#keysByOwner.values()) if (keys.size > largest.size) largest = keys;
    const [oldest = key] = largest;
    this.delete(oldest);
    return true;
  }

  delete(key: string): void {
    const value = this.#entries.get(key);
    if (value === undefined) return;
    this.#entries.delete(key);
    const owner = this.ownerOf(value);
    const keys = this.#keysByOwner.get(owner);
    keys?.delete(key);
    if (keys?.size === 0) this.#keysByOwner.delete(owner);
  }

  /** The oldest value of each owner, then the second of each, and so on. */
  inTurns(): Value[] {
    const turns: Value[][] = [];
    for (const keys of this.#keysByOwner.values())
      [...keys].forEach((key, turn) => (turns[turn] ??= []).push(this.#entries.get(key) as Value));
    return turns.flat();
  }

  /** Oldest first. */
  [Symbol.iterator](): Iterator<[string, Value]> {
    return this.#entries.entries();
  }
}
