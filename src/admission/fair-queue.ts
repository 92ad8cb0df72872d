import type { QueueEntry } from './review-queue.js';

export interface QueuedJob {
  readonly entry: QueueEntry;
}

/** The jobs of everybody, of one user, or of one namespace of a user. */
class Flow<Job> {
  /** Only those with a waiting or running job. */
  readonly parts = new Map<string, Flow<Job>>();
  /** Of a namespace. Earliest deadline first, so the later steps of a review go before new reviews. */
  readonly jobs: Job[] = [];
  /** Both count the jobs of all parts too. */
  waiting = 0;
  running = 0;
  /** The `usedMs` that a new part starts with. It never falls. */
  virtualTime = 0;

  constructor(
    readonly name: string = '',
    readonly parent?: Flow<Job>,
    public usedMs: number = 0,
  ) {}

  part(name: string): Flow<Job> {
    return this.parts.getOrInsertComputed(name, () => new Flow(name, this, this.virtualTime));
  }

  /** A flow without jobs is forgotten. */
  count(state: 'waiting' | 'running', change: number): void {
    this[state] += change;
    if (this.waiting + this.running === 0) this.parent?.parts.delete(this.name);
    this.parent?.count(state, change);
  }

  charge(durationMs: number): void {
    const { parent } = this;
    if (parent === undefined) return;
    // Without the second term, a stream of new flows would always come first.
    parent.virtualTime = Math.max(parent.virtualTime, this.usedMs) + durationMs / (parent.parts.size + 1);
    this.usedMs += durationMs;
    parent.charge(durationMs);
  }

  /** The first job of the part that has the fewest running jobs, and among those has used the least time. */
  next(): Job | undefined {
    let first: Flow<Job> | undefined;
    for (const part of this.parts.values()) {
      const order = first === undefined ? -1 : part.running - first.running || part.usedMs - first.usedMs;
      if (part.waiting > 0 && order < 0) first = part;
    }
    return first?.next() ?? this.jobs[0];
  }
}

/**
 * Schedules the steps of queued reviews on the render thread or the checker, by start-time fair queuing between users, and
 * then between the namespaces of a user (docs/internals/architecture.md#scheduling).
 */
export class FairQueue<Job extends QueuedJob> {
  readonly #all = new Flow<Job>();
  /** In the order of arrival. A job is here exactly while it is in the `jobs` of its flow. */
  readonly #waiting = new Map<Job, { readonly flow: Flow<Job>; readonly endWait: () => void }>();

  constructor(
    private readonly concurrency: number,
    /** Runs a job. It may `remove` other jobs to run them too. Never rejects. */
    private readonly serve: (job: Job) => Promise<void>,
  ) {}

  /** In the order of arrival. */
  get waiting(): readonly Job[] {
    return [...this.#waiting.keys()];
  }

  get hasWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** The caller removes the job if the signal of its entry aborts. */
  add(job: Job): void {
    const { user, namespace, deadline, progress } = job.entry;
    // A user's long reviews run one after the other. Side by side, none of them might finish.
    const flow = progress.isLong ? this.#all.part(`long ${user}`) : this.#all.part(`user ${user}`).part(namespace);
    flow.jobs.splice(flow.jobs.findLastIndex(({ entry }) => entry.deadline <= deadline) + 1, 0, job);
    flow.count('waiting', 1);
    this.#waiting.set(job, { flow, endWait: job.entry.beginWait() });
    this.#startNext();
  }

  /** Does nothing unless the job is waiting. */
  remove(job: Job): void {
    const waiting = this.#waiting.get(job);
    if (waiting === undefined) return;
    this.#waiting.delete(job);
    waiting.endWait();
    waiting.flow.jobs.splice(waiting.flow.jobs.indexOf(job), 1);
    waiting.flow.count('waiting', -1);
  }

  #startNext(): void {
    const job = this.#all.running < this.concurrency ? this.#all.next() : undefined;
    const flow = job && this.#waiting.get(job)?.flow;
    if (job === undefined || flow === undefined) return;
    const started = performance.now();
    flow.count('running', 1);
    this.remove(job);
    void this.serve(job).then(() => {
      flow.charge(performance.now() - started);
      flow.count('running', -1);
      this.#startNext();
    });
  }
}
