import type { ReviewRender } from '../../src/render/protocol/messages.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { Reviewer } from '../../src/render/review/reviewer.js';
import type { Renderer } from '../../src/render/worker/renderer.js';
import { Comparison, fileText } from './comparison.js';

const RETRIES = 5;

/** A review that pauses wherever it can and is retried as the history goes on. Each result must be that of a new review. */
export class LongReview {
  readonly #reviewer: Reviewer;
  #kept: { readonly change: ObjectChange; readonly session: number; retries: number } | undefined;

  constructor(private readonly renderer: Renderer) {
    this.#reviewer = new Reviewer(renderer, 0);
  }

  /** Retries the kept review on top of the ledger, or else starts one for `next`. Returns whether it was a retry. */
  step(next: ObjectChange, ledger: readonly ObjectChange[] = []): boolean {
    const kept = this.#kept;
    const change = kept?.change ?? next;
    ledger.forEach((admitted, number) => this.#reviewer.remember({ number, change: admitted }));
    const body = { change, without: [], timeoutMs: 60_000, expiresAt: Infinity };
    const expected = this.#summaryOf(this.#reviewer.review(body).render);
    let { render } = this.#reviewer.review({ ...body, sliceMs: 0, session: kept?.session });
    while (render.kind === 'paused') {
      const { session } = render;
      this.#kept ??= { change, session, retries: 0 };
      ({ render } = this.#reviewer.review({ ...body, sliceMs: 0, session, continues: true }));
    }
    new Comparison().same(kept ? 'a rebased review' : 'a review in slices', this.#summaryOf(render), expected);
    ledger.forEach((_, number) => this.#reviewer.forget({ number }));
    if (kept !== undefined && ++kept.retries === RETRIES) {
      this.#reviewer.release(kept.session);
      this.#kept = undefined;
    }
    return kept !== undefined;
  }

  #summaryOf(reply: ReviewRender): string {
    if (reply.kind === 'fault') return [...new Set(reply.faults.map(({ id }) => id))].sort().join('\n');
    if (reply.kind !== 'rendered') return reply.kind;
    const files = fileText(this.renderer.files(reply.render));
    this.#reviewer.release(reply.render);
    return [...reply.warnings.toSorted(), files].join('\n');
  }
}
