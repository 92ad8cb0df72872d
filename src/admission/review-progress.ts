import type { CheckOutcome } from '../check/checker.js';
import type { RenderHandles } from '../render/host/render-handles.js';

interface PassedRender {
  readonly render: number;
  readonly digest: string;
  readonly outcome: CheckOutcome;
  readonly warnings: readonly string[];
  /** The checker's identity. */
  readonly checker: string;
}

/** What the review of one change has done so far. Its later steps build on that, and so does a retry if it was kept. */
export class ReviewProgress {
  /** The handle of a render that has needed more than one turn. */
  session: number | undefined;
  /** The last render of a long review that passed its check. */
  passed: PassedRender | undefined;
  /** It has needed a check that may run past the deadline. */
  hasSlowCheck = false;
  hasMissedDeadline = false;

  constructor(readonly handles: RenderHandles) {}

  get isLong(): boolean {
    return this.session !== undefined || this.hasMissedDeadline;
  }

  /** Whether a missed deadline is due to the review's own work, which a retry would only repeat. */
  get isCostly(): boolean {
    return this.isLong || this.hasSlowCheck;
  }
}
