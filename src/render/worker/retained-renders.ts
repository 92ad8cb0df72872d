import { randomInt } from 'node:crypto';
import type { TraceableRender } from '../output/tracer.js';
import type { CheckedRender } from '../scope/check-planner.js';

type RetainedRender = TraceableRender & CheckedRender;

/** Beyond this number, the oldest renders are released. */
const MAX_RENDERS = 512;

/** Finished renders, by number, until the main thread releases them. Only reconcile renders have a `Committed`. */
export class RetainedRenders<Committed> {
  readonly #renders = new Map<number, { readonly render: RetainedRender; readonly committed: Committed | undefined }>();
  /** Starts at random, so that a handle from a lost thread does not name a render of this one. */
  #last = randomInt(2 ** 40);

  keep(render: RetainedRender, committed?: Committed): number {
    this.#renders.set(++this.#last, { render, committed });
    for (const id of this.#renders.keys()) {
      if (this.#renders.size <= MAX_RENDERS) break;
      this.release(id);
    }
    return this.#last;
  }

  /** A number for something else that the main thread releases like a render. */
  reserve(): number {
    return ++this.#last;
  }

  /** Throws when the render is not kept any more. */
  of(id: number): RetainedRender {
    const render = this.find(id);
    if (render === undefined) throw new Error(`render ${id} is not kept any more`);
    return render;
  }

  find(id: number): RetainedRender | undefined {
    return this.#renders.get(id)?.render;
  }

  /** Throws when the render is not kept any more, or was a review's. */
  committed(id: number): Committed {
    const committed = this.#renders.get(id)?.committed;
    if (committed === undefined) throw new Error(`render ${id} was not committed`);
    return committed;
  }

  release(id: number): void {
    this.#renders.delete(id);
  }
}
