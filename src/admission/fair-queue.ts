import { MAX_TIMER_MS } from '../util/max-timer.js';
import { median } from '../util/statistics.js';

export interface QueuedJob {
  /** Empty for a cluster-scoped object. */
  readonly namespace: string;
  /** The `performance.now()` at which its review ends. */
  readonly deadline: number;
}

export interface Overload {
  /** The namespace with the most jobs. */
  readonly busyNamespace: string;
}

export interface FairQueueOptions<Job> {
  /** Jobs that can run at once. */
  readonly seats: number;
  /** Runs a job, and resolves to false if it needed no real work. It may `remove` other jobs to run them too. Never rejects. */
  readonly serve: (job: Job) => Promise<boolean>;
  /** Answers a job that would not finish in time. */
  readonly shed: (job: Job, overload: Overload) => void;
}

/** The jobs of one namespace. */
interface Flow<Job> {
  /** Earliest deadline first, so the later steps of a review go before new reviews. */
  readonly waiting: Job[];
  running: number;
  /** The virtual time at which its next job starts. It advances by the duration of each job. */
  startTag: number;
}

/** A job may wait for this share of its remaining time. The rest is for the job and the later steps of its review. */
const WAIT_SHARE = 2 / 3;
/** A job starts only if this multiple of the usual duration is left. */
const HEADROOM = 1.25;
/** The usual duration is the median of the last turns, and 0 until there are enough. */
const SAMPLES = { min: 5, max: 15 };
/** The turns before such a pause belong to other work, and would have a burst of cheap jobs shed. */
const FORGET_AFTER_IDLE_MS = 5_000;

/**
 * Shares the render thread or the checker between namespaces by start-time fair queuing: the namespace that has used the least
 * time goes next. A job that has waited too long is shed (docs/internals/architecture.md#scheduling).
 */
export class FairQueue<Job extends QueuedJob> {
  readonly #flows = new Map<string, Flow<Job>>();
  /** The timer that sheds each waiting job. */
  readonly #timers = new Map<Job, NodeJS.Timeout>();
  readonly #durations: number[] = [];
  #virtualTime = 0;
  #running = 0;
  #lastEndedAt = 0;

  constructor(private readonly options: FairQueueOptions<Job>) {}

  /** In the order of arrival. */
  get waiting(): readonly Job[] {
    return [...this.#timers.keys()];
  }

  get hasWaiting(): boolean {
    return this.#timers.size > 0;
  }

  /** A job that finds a free seat always starts, so an estimate that is too high corrects itself. */
  add(job: Job): void {
    if (this.#running === 0 && performance.now() - this.#lastEndedAt > FORGET_AFTER_IDLE_MS) this.#durations.length = 0;
    const flow = this.#flowOf(job);
    if (this.#running < this.options.seats) return this.#start(job, flow);
    const position = flow.waiting.findLastIndex(({ deadline }) => deadline <= job.deadline) + 1;
    flow.waiting.splice(position, 0, job);
    const maxWaitMs = this.#maxWaitMs(job);
    if (maxWaitMs < 0) return this.#shed(job);
    const timer = setTimeout(() => this.#shed(job), Math.min(maxWaitMs, MAX_TIMER_MS));
    this.#timers.set(job, timer);
  }

  /** Does nothing unless the job is waiting. */
  remove(job: Job): void {
    const flow = this.#flows.get(job.namespace);
    const position = flow?.waiting.indexOf(job) ?? -1;
    if (flow === undefined || position < 0) return;
    flow.waiting.splice(position, 1);
    clearTimeout(this.#timers.get(job));
    this.#timers.delete(job);
    this.#forgetIfIdle(job, flow);
  }

  #flowOf({ namespace }: Job): Flow<Job> {
    const flow = this.#flows.get(namespace) ?? { waiting: [], running: 0, startTag: this.#virtualTime };
    this.#flows.set(namespace, flow);
    return flow;
  }

  #forgetIfIdle({ namespace }: Job, flow: Flow<Job>): void {
    if (sizeOf(flow) === 0) this.#flows.delete(namespace);
  }

  #maxWaitMs({ deadline }: Job): number {
    const leftMs = deadline - performance.now();
    return Math.min(leftMs * WAIT_SHARE, leftMs - HEADROOM * this.#usualMs());
  }

  #usualMs(): number {
    return this.#durations.length < SAMPLES.min ? 0 : median(this.#durations);
  }

  #shed(job: Job): void {
    const [busyNamespace] = [...this.#flows].reduce((most, next) => (sizeOf(next[1]) > sizeOf(most[1]) ? next : most));
    this.remove(job);
    this.options.shed(job, { busyNamespace });
  }

  /** The flow is charged in advance, so that it does not take every free seat. */
  #start(job: Job, flow: Flow<Job>): void {
    const advanceMs = Math.max(1, this.#usualMs());
    const started = performance.now();
    this.#virtualTime = Math.max(this.#virtualTime, flow.startTag);
    flow.startTag = this.#virtualTime + advanceMs;
    flow.running++;
    this.#running++;
    this.remove(job);
    void this.options.serve(job).then((hasWorked) => {
      this.#lastEndedAt = performance.now();
      const durationMs = this.#lastEndedAt - started;
      if (hasWorked && this.#durations.push(durationMs) > SAMPLES.max) this.#durations.shift();
      flow.startTag += durationMs - advanceMs;
      flow.running--;
      this.#running--;
      this.#forgetIfIdle(job, flow);
      this.#startNext();
    });
  }

  #startNext(): void {
    let next: Flow<Job> | undefined;
    for (const flow of this.#flows.values())
      if (flow.waiting.length > 0 && (next === undefined || flow.startTag < next.startTag)) next = flow;
    const job = next?.waiting[0];
    if (next !== undefined && job !== undefined) this.#start(job, next);
  }
}

function sizeOf({ waiting, running }: Flow<unknown>): number {
  return waiting.length + running;
}
