import type { ReviewRecord } from '../admission/review-record.js';

/** Reviews in a row are told of together: so late at most, and so many at once at most. */
const DELAY_MS = 10;
const MOST_WAITING = 64;

/** Tells log and metrics of answered reviews when their answers are on their way: no review waits for the report of another. */
export class ReviewReports {
  #waiting: ReviewRecord[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly report: (record: ReviewRecord) => void) {}

  add(record: ReviewRecord): void {
    const waiting = this.#waiting.push(record);
    if (waiting === 1) this.#timer = setTimeout(() => this.flush(), DELAY_MS);
    else if (waiting === MOST_WAITING) setImmediate(() => this.flush());
  }

  flush(): void {
    clearTimeout(this.#timer);
    const records = this.#waiting;
    this.#waiting = [];
    for (const record of records) this.report(record);
  }
}
