import type { AdmissionSettings } from '../config/render-config.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { ReviewReply } from '../render/protocol/messages.js';
import { hasUsedLimit, wallTimeFor } from '../util/cpu-time.js';
import { unlessAborted } from '../util/limited-signal.js';
import type { ConcurrentReviews } from './concurrent-reviews.js';
import { KEPT_MS } from './continued-reviews.js';
import type { QueuedReview } from './review-queue.js';
import type { Ledger } from './ledger.js';
import { type QueuedJob, FairQueue } from './fair-queue.js';

interface RenderJob extends QueuedJob {
  /** Sends the requests, and resolves when the thread has answered them. */
  readonly send: () => Promise<void>;
}

interface Render {
  readonly call: QueuedReview;
  readonly timeoutMs: number;
  readonly without?: 'all' | undefined;
  readonly continues?: boolean;
}

export interface VersionedReply extends ReviewReply {
  /** The number of admitted changes when the render left the queue. It has seen those. */
  readonly since: number;
}

const LATE: VersionedReply = { render: { kind: 'late' }, related: [], own: undefined, since: 0 };

/** Ordinary reviews end in their first slice. The later ones are short, because each request of other work waits for one. */
const SLICE_MS = { first: 200, later: 20 };
/** While no other review waits, a job has as many slices as fit this time. An aborted review stops only between jobs. */
const LONG_JOB_MS = 1_000;
/** An instance that starts at the end of a slice still has the rest of the timeout. */
const MAX_SHARE_OF_TIMEOUT = 0.1;

/** Queues the renders of reviews for the render thread. Every method returns when the review's signal aborts, or throws ThreadLost. */
export class RenderQueue {
  // A check needs several requests. Each of them would otherwise wait for another render.
  readonly #queue = new FairQueue<RenderJob>(1, (job) => this.host.checksPrepared().then(job.send));
  readonly #window = new BatchWindow();
  /** The running jobs that go on from slice to slice until they are preempted. */
  #preemptible = 0;

  constructor(
    private readonly host: Pick<RenderHost, 'review' | 'checksPrepared' | 'tell'>,
    private readonly ledger: Ledger,
    private readonly concurrent: Pick<ConcurrentReviews, 'version'>,
    private readonly settings: Pick<AdmissionSettings, 'renderTimeoutMs'>,
  ) {}

  /**
   * The timeout counts CPU time, but V8 can stop a render only by the wall clock. So a render that was stopped on a slow machine
   * is repeated with more time. It gets at most half of what is left, because other reviews wait meanwhile.
   */
  async render(call: QueuedReview, without?: 'all'): Promise<VersionedReply> {
    const limitMs = this.settings.renderTimeoutMs;
    for (let wallMs = limitMs; ;) {
      const [reply = LATE] = await this.#inSlices({ call, without, timeoutMs: wallMs });
      const { render } = reply;
      if (render.kind !== 'timeout' || hasUsedLimit(render.cpuMs, limitMs)) return reply;
      const longerMs = Math.min(wallTimeFor(limitMs, render.cpuMs, wallMs), (call.deadline - performance.now()) / 2);
      if (longerMs <= wallMs) return reply;
      wallMs = longerMs;
    }
  }

  /** Renders the backlog with the change, and without it and the ledger. Both have the same backlog. */
  async renderOnBacklog(call: QueuedReview): Promise<{ included: VersionedReply; alone: VersionedReply }> {
    const timeoutMs = this.settings.renderTimeoutMs;
    const [included = LATE, alone = LATE] = await this.#inSlices(
      { call: { ...call, backlog: 'include' }, timeoutMs },
      { call: { ...call, backlog: 'alone' }, timeoutMs, without: 'all' },
    );
    return { included, alone };
  }

  /** Resolves when a rendered review should wait no longer for others of its user that could share its check. */
  async awaitOthers(call: QueuedReview): Promise<void> {
    const hasOthers = this.#queue.waiting.some(({ entry }) => entry.user === call.user && !entry.progress.isLong);
    if (hasOthers) await this.#window.join(call);
  }

  /** Queues jobs until the first render has ended. The others are part of its first job. */
  async #inSlices(first: Render, ...others: readonly Render[]): Promise<readonly VersionedReply[]> {
    const { call } = first;
    const replies = await this.#inOneJob(call, [first, ...others]);
    let [reply = LATE] = replies;
    const { since } = reply;
    while (reply.render.kind === 'paused') {
      call.entry.progress.session = reply.render.session;
      [reply = LATE] = await this.#inOneJob(call, [{ ...first, continues: true }]);
    }
    return [{ ...reply, since }, ...replies.slice(1)];
  }

  async #inOneJob({ entry, signal }: QueuedReview, renders: readonly Render[]): Promise<readonly VersionedReply[]> {
    if (signal.aborted) return [];
    let answer: (replies: Promise<readonly VersionedReply[]>) => void = () => undefined;
    const asked = new Promise<readonly VersionedReply[]>((resolve) => (answer = resolve));
    const job: RenderJob = {
      entry,
      // A render that waits for a URL or an object lets the next job start.
      send: () =>
        new Promise((resolve) => {
          const release = (): void => resolve();
          const since = this.concurrent.version;
          const replies = Promise.all(
            renders.map(async (render) => ({ ...(await this.#send(render, release)), since })),
          );
          replies.then(release, release);
          answer(replies);
        }),
    };
    if (this.#preemptible > 0) this.host.tell('preempt', null);
    this.#queue.add(job);
    try {
      return (await unlessAborted(asked, signal)) ? await asked : [];
    } finally {
      this.#queue.remove(job);
      if (!this.#queue.hasWaiting) this.#window.flush();
    }
  }

  async #send({ call, without, timeoutMs, continues = false }: Render, onSuspended: () => void): Promise<ReviewReply> {
    const { ledger } = this;
    const { session, isLong, handles } = call.entry.progress;
    const sliceMs = Math.min(continues ? SLICE_MS.later : SLICE_MS.first, timeoutMs * MAX_SHARE_OF_TIMEOUT);
    const body = {
      without: without ?? [...ledger.own(call.reviewed), ...(call.backlog === 'include' ? ledger.delivered : [])],
      change: call.reviewed.change,
      backlog: call.backlog,
      leaveOut: call.leaveOut,
      // A render without the ledger only confirms a verdict.
      outcomeOnly: call.outcomeOnly === true || without === 'all',
      timeoutMs,
      expiresAt: Date.now() + (isLong ? KEPT_MS : Math.max(0, call.deadline - performance.now())),
      ...(call.backlog !== 'alone' && { sliceMs, session, continues }),
    };
    if (!continues || this.#queue.hasWaiting) return this.host.review(body, call.signal, handles, onSuspended);
    this.#preemptible++;
    try {
      return await this.host.review(
        { ...body, runsUntil: Date.now() + LONG_JOB_MS },
        call.signal,
        handles,
        onSuspended,
      );
    } finally {
      this.#preemptible--;
    }
  }
}

/** A review may wait for this share of the time that it has already taken, so one that was not queued hardly waits. */
const ELAPSED_SHARE = 0.5;
const REMAINING_SHARE = 0.25;

interface Batch {
  readonly startsAt: number;
  readonly started: Promise<void>;
  readonly start: () => void;
}

/**
 * Holds rendered reviews back while others wait for the render thread, so that they reach the checker together. In a burst,
 * many small checks would take the CPU that the remaining renders need.
 */
export class BatchWindow {
  /** In the order of their start. */
  #batches: readonly Batch[] = [];

  /** Joins the last batch that starts soon enough, or opens one. */
  join({ receivedAt, deadline }: { readonly receivedAt: number; readonly deadline: number }): Promise<void> {
    const now = performance.now();
    const waitMs = Math.min((now - receivedAt) * ELAPSED_SHARE, (deadline - now) * REMAINING_SHARE);
    return (this.#batches.findLast(({ startsAt }) => startsAt <= now + waitMs) ?? this.#open(waitMs)).started;
  }

  /** No further review is about to arrive. */
  flush(): void {
    for (const batch of this.#batches) batch.start();
  }

  #open(waitMs: number): Batch {
    const { promise: started, resolve } = Promise.withResolvers<void>();
    const start = (): void => {
      clearTimeout(timer);
      this.#batches = this.#batches.filter((other) => other !== batch);
      resolve();
    };
    const timer = setTimeout(start, waitMs);
    const batch = { startsAt: performance.now() + waitMs, started, start };
    this.#batches = [batch, ...this.#batches];
    return batch;
  }
}
