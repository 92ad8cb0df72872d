import type { Reader } from './frame-recorder.js';

export interface NotedRun {
  readonly key: string;
  /** Keys of inputs in the order of the reads, repeated ones too. */
  readonly reads: readonly string[];
  readonly value: unknown;
}

/**
 * Records the runs over an empty generation, to build the graph later. None is stale or depends on another. They are
 * kept in plain lists, because there are thousands and few are ever looked up.
 */
export class NotedRuns {
  readonly #keys: string[] = [];
  readonly #values: unknown[] = [];
  /** What all of them have read, one run after the other, and where the reads of each begin. */
  readonly #reads: string[] = [];
  readonly #begins: number[] = [];
  /** The index of each run by key. Newer runs are added at the next lookup. */
  readonly #places = new Map<string, number>();
  /** What the last run that threw had read. */
  failedReads: readonly string[] = [];
  readonly #reader: Reader = {
    input: (key) => void this.#reads.push(key),
    query: (key) => {
      throw new Error(`graph: the query ${key} is read, although the graph's policy has queries read inputs only`);
    },
  };

  get size(): number {
    return this.#keys.length;
  }

  has(key: string): boolean {
    return this.#placeOf(key) !== undefined;
  }

  valueOf(key: string): unknown {
    const place = this.#placeOf(key);
    return place === undefined ? undefined : this.#values[place];
  }

  #placeOf(key: string): number | undefined {
    for (let at = this.#places.size; at < this.#keys.length; at++) this.#places.set(this.#keys[at] as string, at);
    return this.#places.get(key);
  }

  /** Throws what `compute` throws. Runs are never inside each other here. */
  run(key: string, compute: (key: string, reader: Reader, before: unknown) => unknown): unknown {
    const begin = this.#reads.length;
    try {
      const value = compute(key, this.#reader, undefined);
      this.#keys.push(key);
      this.#values.push(value);
      this.#begins.push(begin);
      return value;
    } catch (error) {
      this.failedReads = [...new Set(this.#reads.splice(begin))];
      throw error;
    }
  }

  *[Symbol.iterator](): IterableIterator<NotedRun> {
    for (const [at, key] of this.#keys.entries())
      yield { key, reads: this.#reads.slice(this.#begins[at], this.#begins[at + 1]), value: this.#values[at] };
  }
}
