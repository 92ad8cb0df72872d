/**
 * Owns the renders that the render thread retains for one piece of work. Every request that creates a render takes one, and
 * `RenderHost.withRenders` closes it when the work ends.
 */
export class RenderHandles {
  readonly #renders = new Set<number>();
  #isClosed = false;

  constructor(private readonly release: (render: number) => void) {}

  /** A render that arrives after its caller has timed out is released at once. */
  add(render: number): void {
    this.#renders.add(render);
    if (this.#isClosed) this.clear();
  }

  /** Releases the renders so far, to save memory before the work ends. */
  clear(): void {
    for (const render of this.#renders) this.release(render);
    this.#renders.clear();
  }

  close(): void {
    this.#isClosed = true;
    this.clear();
  }
}
