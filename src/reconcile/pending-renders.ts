import { isDeepStrictEqual } from 'node:util';
import type { ObjectRef } from '../render/protocol/objects.js';
import type { RenderedResource } from '../render/protocol/outputs.js';

/** An accepted render whose status and resources wait for HAProxy. */
export interface PendingRender {
  /** Counts accepted renders. */
  readonly sequence: number;
  readonly revision: number;
  /** The published occurrence that has its files. Renders with equal files share one. */
  readonly occurrence: string | undefined;
  readonly resources: readonly RenderedResource[];
  readonly quarantined?: readonly ObjectRef[];
  readonly term: AbortSignal;
  /** HAProxy failed to load it, and its resources are in the apply gate. */
  isHeld: boolean;
}

/** Each set can be as large as the cluster, so rendering pauses at this many (decision 0024). */
const MAX_RESOURCE_SETS = 4;

/**
 * The renders that HAProxy does not run yet, oldest first. Keeping only the newest would starve statuses and resources
 * whenever changes arrive faster than proxies confirm them.
 */
export class PendingRenders {
  #renders: PendingRender[] = [];
  #onShrunk: (() => void) | undefined;

  /** Resolves when another render may be added. Only the reconcile loop waits here. */
  async room(): Promise<void> {
    while (new Set(this.#renders.map(({ resources }) => resources)).size >= MAX_RESOURCE_SETS)
      await new Promise<void>((resolve) => (this.#onShrunk = resolve));
  }

  add(render: PendingRender): void {
    // Most renders leave the resources alone, so one copy serves them all.
    const before = this.#renders.at(-1)?.resources ?? [];
    this.#renders.push(isDeepStrictEqual(before, render.resources) ? { ...render, resources: before } : render);
  }

  /** Removes and returns the newest render of this occurrence, and drops those that it supersedes. */
  take(occurrence: string | undefined): PendingRender | undefined {
    const at = this.#renders.findLastIndex((render) => render.occurrence === occurrence);
    const render = this.#renders[at];
    this.#keep(this.#renders.slice(at + 1));
    return render;
  }

  /** After a failure, HAProxy is only ever offered the newest render. */
  keepNewest(): PendingRender | undefined {
    this.#keep(this.#renders.slice(-1));
    return this.#renders[0];
  }

  dropHeld(): void {
    this.#keep(this.#renders.filter(({ isHeld }) => !isHeld));
  }

  clear(): void {
    this.#keep([]);
  }

  #keep(renders: PendingRender[]): void {
    this.#renders = renders;
    this.#onShrunk?.();
  }
}
