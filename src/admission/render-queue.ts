import type { AdmissionSettings } from '../config/render-config.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { ReviewReply } from '../render/protocol/messages.js';
import { hasUsedLimit, wallTimeFor } from '../util/cpu-time.js';
import { unlessAborted } from '../util/limited-signal.js';
import { BatchWindow } from './batch-window.js';
import { KEPT_MS } from './continued-reviews.js';
import type { JudgeCall } from './judge-call.js';
import type { Ledger } from './ledger.js';
import { type QueuedJob, TurnQueue } from './turn-queue.js';

interface Turn extends QueuedJob {
  /** Sends the requests, and resolves when the thread has answered them. */
  readonly send: () => Promise<void>;
}

interface Render {
  readonly call: JudgeCall;
  readonly timeoutMs: number;
  readonly without?: 'all' | undefined;
  readonly continues?: boolean;
}

const LATE: ReviewReply = { render: { kind: 'late' }, related: [], own: undefined };

/** Ordinary reviews end in their first slice. The later ones are short, because each request of other work waits for one. */
const SLICE_MS = { first: 200, later: 20 };
/** While no other review waits, a turn has as many slices as fit this time. An aborted review stops only between turns. */
const LONG_TURN_MS = 1_000;
/** An instance that starts at the end of a slice still has the rest of the timeout. */
const MAX_SHARE_OF_TIMEOUT = 0.1;

/** Gives reviews their turns on the render thread. Every method returns when the review's signal aborts, or throws ThreadLost. */
export class RenderQueue {
  // A check needs several requests. Each of them would otherwise wait for another render.
  readonly #queue = new TurnQueue<Turn>(1, (turn) => this.host.checksPrepared().then(turn.send));
  readonly #window = new BatchWindow();
  #longTurns = 0;

  constructor(
    private readonly host: Pick<RenderHost, 'review' | 'checksPrepared' | 'tell'>,
    private readonly ledger: Ledger,
    private readonly settings: Pick<AdmissionSettings, 'renderTimeoutMs'>,
  ) {}

  /**
   * The timeout counts CPU time, but V8 can stop a render only by the wall clock. So a render that was stopped on a slow machine
   * is repeated with more time. It gets at most half of what is left, because other reviews wait meanwhile.
   */
  async render(call: JudgeCall, without?: 'all'): Promise<ReviewReply> {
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
  async renderOnBacklog(call: JudgeCall): Promise<{ included: ReviewReply; alone: ReviewReply }> {
    const timeoutMs = this.settings.renderTimeoutMs;
    const [included = LATE, alone = LATE] = await this.#inSlices(
      { call: { ...call, backlog: 'include' }, timeoutMs },
      { call: { ...call, backlog: 'alone' }, timeoutMs, without: 'all' },
    );
    return { included, alone };
  }

  /** Resolves when a rendered review should wait no longer for others of its user that could share its check. */
  async awaitOthers(call: JudgeCall): Promise<void> {
    const hasOthers = this.#queue.waiting.some(({ place }) => place.user === call.user && !place.progress.isLong);
    if (hasOthers) await this.#window.join(call);
  }

  /** Takes turns until the first render has ended. The others are part of its first turn. */
  async #inSlices(first: Render, ...others: readonly Render[]): Promise<readonly ReviewReply[]> {
    const { call } = first;
    const replies = await this.#inOneTurn(call, [first, ...others]);
    let [reply = LATE] = replies;
    while (reply.render.kind === 'paused') {
      call.place.progress.session = reply.render.session;
      [reply = LATE] = await this.#inOneTurn(call, [{ ...first, continues: true }]);
    }
    return [reply, ...replies.slice(1)];
  }

  async #inOneTurn({ place, signal }: JudgeCall, renders: readonly Render[]): Promise<readonly ReviewReply[]> {
    if (signal.aborted) return [];
    let answer: (replies: Promise<readonly ReviewReply[]>) => void = () => undefined;
    const asked = new Promise<readonly ReviewReply[]>((resolve) => (answer = resolve));
    const turn: Turn = {
      place,
      // A render that waits for a URL or an object gives up its seat.
      send: () =>
        new Promise((resolve) => {
          const release = (): void => resolve();
          const replies = Promise.all(renders.map((render) => this.#send(render, release)));
          replies.then(release, release);
          answer(replies);
        }),
    };
    if (this.#longTurns > 0) this.host.tell('endTurn', null);
    this.#queue.add(turn);
    try {
      return (await unlessAborted(asked, signal)) ? await asked : [];
    } finally {
      this.#queue.remove(turn);
      if (!this.#queue.hasWaiting) this.#window.flush();
    }
  }

  async #send({ call, without, timeoutMs, continues = false }: Render, onSuspended: () => void): Promise<ReviewReply> {
    const { ledger } = this;
    const { session, isLong, handles } = call.place.progress;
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
    this.#longTurns++;
    try {
      return await this.host.review(
        { ...body, turnEndsAt: Date.now() + LONG_TURN_MS },
        call.signal,
        handles,
        onSuspended,
      );
    } finally {
      this.#longTurns--;
    }
  }
}
