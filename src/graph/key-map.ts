import { PagedList } from './paged-list.js';

/** The most keys in a bucket, on average. A bucket that changes is copied whole, and each costs some hundred bytes. */
const MOST_IN_BUCKET = 16;

/** Undefined means that the key is removed. */
type Entries = ReadonlyMap<string, number | undefined>;

/**
 * A persistent map from keys to numbers. Keys are long strings, for which the language's own Map is several times faster
 * than any tree. One large Map holds the keys of a cold render. Later changes lie over it in many small Maps, of which a
 * commit copies only those that it changes. They are merged into a new large Map when they have become as many, or
 * when half of its keys are gone.
 */
export class KeyMap {
  /** A power of two. */
  private readonly bucketCount: number;

  private constructor(
    private readonly base: Entries,
    private readonly buckets: PagedList<Entries>,
    /** The number of entries in all buckets. */
    private readonly changeCount: number,
    readonly size: number,
  ) {
    this.bucketCount = 2 ** Math.ceil(Math.log2(1 + base.size / MOST_IN_BUCKET));
  }

  static readonly EMPTY = new KeyMap(new Map(), PagedList.empty(), 0, 0);

  get(key: string): number | undefined {
    const bucket = this.changeCount === 0 ? undefined : this.buckets.get(this.bucketOf(key));
    return bucket?.has(key) === true ? bucket.get(key) : this.base.get(key);
  }

  *[Symbol.iterator](): IterableIterator<[string, number]> {
    for (const [key, number] of this.merged(new Map())) yield [key, number];
  }

  /** The map with these keys set or removed. It may keep `changes`, which must not be modified afterwards. */
  with(changes: Entries): KeyMap {
    if (this.base.size + this.changeCount === 0) return KeyMap.of(changes);
    if (this.changeCount + changes.size > this.bucketCount * MOST_IN_BUCKET) return KeyMap.of(this.merged(changes));
    const next = this.overlaid(changes);
    // Removed keys stay in the large Map until it is replaced.
    return 2 * next.size < this.base.size ? KeyMap.of(this.merged(changes)) : next;
  }

  private static of(base: Entries): KeyMap {
    let size = 0;
    for (const number of base.values()) if (number !== undefined) size++;
    return new KeyMap(base, PagedList.empty(), 0, size);
  }

  private overlaid(changes: Entries): KeyMap {
    const own = new Map<number, Map<string, number | undefined>>();
    let { changeCount, size } = this;
    for (const [key, number] of changes) {
      size += Number(number !== undefined) - Number(this.get(key) !== undefined);
      const at = this.bucketOf(key);
      const bucket = own.getOrInsertComputed(at, () => new Map(this.buckets.get(at)));
      changeCount -= bucket.size;
      if (number === this.base.get(key)) bucket.delete(key);
      else bucket.set(key, number);
      changeCount += bucket.size;
    }
    return new KeyMap(this.base, this.buckets.with(own), changeCount, size);
  }

  private merged(changes: Entries): Map<string, number> {
    const merged = new Map<string, number>();
    const buckets = Array.from({ length: this.buckets.size }, (_, at) => this.buckets.get(at) ?? []);
    for (const entries of [this.base, ...buckets, changes]) {
      for (const [key, number] of entries) {
        if (number === undefined) merged.delete(key);
        else merged.set(key, number);
      }
    }
    return merged;
  }

  /** FNV-1a. Many keys in one bucket do no harm, because it is a Map too. */
  private bucketOf(key: string): number {
    let hash = 0x811c9dc5;
    for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
    return (hash ^ (hash >>> 15)) & (this.bucketCount - 1);
  }
}
