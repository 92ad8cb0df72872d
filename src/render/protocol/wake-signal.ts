/** Wakes a thread that waits for a message without going back to its event loop. */
export class WakeSignal {
  readonly #count: Int32Array;

  constructor(readonly shared: SharedArrayBuffer = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.#count = new Int32Array(shared);
  }

  /** The number of notifications so far. */
  get count(): number {
    return Atomics.load(this.#count, 0);
  }

  notify(): void {
    Atomics.add(this.#count, 0, 1);
    Atomics.notify(this.#count, 0);
  }

  /** Blocks until the count differs from `seen`. Returns false on timeout. */
  wait(seen: number, timeoutMs: number): boolean {
    return Atomics.wait(this.#count, 0, seen, timeoutMs) !== 'timed-out';
  }
}
