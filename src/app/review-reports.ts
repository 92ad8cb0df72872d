import type { Logger } from 'pino';
import type { ReviewRecord } from '../admission/review-record.js';
import { round } from '../util/statistics.js';

/** A batch is reported after this delay, or when it reaches this size. */
const DELAY_MS = 10;
const MAX_BATCH = 64;

/** Batches the logs and metrics of reviews and writes them after the answers, so that no review waits for them. */
export class ReviewReports {
  #waiting: ReviewRecord[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly report: (record: ReviewRecord) => void) {}

  add(record: ReviewRecord): void {
    const waiting = this.#waiting.push(record);
    if (waiting === 1) this.#timer = setTimeout(() => this.flush(), DELAY_MS);
    else if (waiting === MAX_BATCH) setImmediate(() => this.flush());
  }

  flush(): void {
    clearTimeout(this.#timer);
    const records = this.#waiting;
    this.#waiting = [];
    for (const record of records) this.report(record);
  }
}

export function logReview(log: Logger, record: ReviewRecord): void {
  const { message, phasesMs, totalMs, ...rest } = record;
  const phases = Object.fromEntries(
    Object.entries(phasesMs).map(([phase, ms]: [string, number]) => [phase, round(ms)]),
  );
  log.info(
    {
      ...rest,
      subject: undefined,
      phasesMs: phases,
      totalMs: round(totalMs),
      ...(message === '' ? {} : { cause: message.split('\n')[0] }),
    },
    'review',
  );
}
