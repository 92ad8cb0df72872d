import type { AdmissionSettings } from '../config/render-config.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { ReviewReply } from '../render/protocol/messages.js';
import { hasUsedLimit, wallTimeFor } from '../util/cpu-time.js';
import { BatchWindow } from './batch-window.js';
import { FairQueue, type Overload, type QueuedJob } from './fair-queue.js';
import { isInTime, type JudgeCall } from './judge-call.js';
import type { Ledger } from './ledger.js';

/** The render thread's reply, or why there is none. */
export interface RenderReply extends ReviewReply {
  /** Set if the render is `late` because it was shed. */
  readonly overload?: Overload;
}

interface Turn extends QueuedJob {
  /** Sends the requests, and resolves when the thread has answered them. */
  readonly send: () => Promise<boolean>;
  readonly refuse: (overload: Overload) => void;
}

interface Render {
  readonly call: JudgeCall;
  readonly without?: 'all' | undefined;
}

const LATE: RenderReply = { render: { kind: 'late' }, related: [], own: undefined };

/** Gives reviews their turns on the render thread. Every method returns by the review's deadline, or throws ThreadLost. */
export class RenderQueue {
  readonly #queue = new FairQueue<Turn>({
    seats: 1,
    // A check needs several requests. Each of them would otherwise wait for another render.
    serve: (turn) => this.host.checksPrepared().then(turn.send),
    shed: (turn, overload) => turn.refuse(overload),
  });
  readonly #window = new BatchWindow();

  constructor(
    private readonly host: Pick<RenderHost, 'review' | 'checksPrepared'>,
    private readonly ledger: Ledger,
    private readonly settings: Pick<AdmissionSettings, 'renderTimeoutMs'>,
  ) {}

  /**
   * The timeout counts CPU time, but V8 can stop a render only by the wall clock. So a render that was stopped on a slow machine
   * is repeated with more time. It gets at most half of what is left, because other reviews wait meanwhile.
   */
  async render(call: JudgeCall, without?: 'all'): Promise<RenderReply> {
    const limitMs = this.settings.renderTimeoutMs;
    for (let wallMs = limitMs; ;) {
      const [reply = LATE] = await this.#inOneTurn(call, [{ call, without }], wallMs);
      const { render } = reply;
      if (render.kind !== 'timeout' || hasUsedLimit(render.cpuMs, limitMs)) return reply;
      const longerMs = Math.min(wallTimeFor(limitMs, render.cpuMs, wallMs), (call.deadline - performance.now()) / 2);
      if (longerMs <= wallMs) return reply;
      wallMs = longerMs;
    }
  }

  /** Renders the backlog with the change, and without it and the ledger. Both have the same backlog. */
  async renderOnBacklog(call: JudgeCall): Promise<{ included: RenderReply; alone: RenderReply }> {
    const renders: Render[] = [
      { call: { ...call, backlog: 'include' } },
      { call: { ...call, backlog: 'alone' }, without: 'all' },
    ];
    const [included = LATE, alone = LATE] = await this.#inOneTurn(call, renders, this.settings.renderTimeoutMs);
    return { included, alone };
  }

  /** Resolves when a rendered review should wait no longer for others that could share its check. */
  async awaitOthers(call: JudgeCall): Promise<void> {
    if (this.#queue.hasWaiting) await this.#window.join(call);
  }

  async #inOneTurn(call: JudgeCall, renders: readonly Render[], timeoutMs: number): Promise<readonly RenderReply[]> {
    let answer: (replies: readonly RenderReply[] | Promise<readonly RenderReply[]>) => void = () => undefined;
    const asked = new Promise<readonly RenderReply[]>((resolve) => (answer = resolve));
    const turn: Turn = {
      namespace: call.reviewed.change.namespace,
      deadline: call.deadline,
      refuse: (overload) => answer(renders.map(() => ({ ...LATE, overload }))),
      // A render that waits for a URL or an object gives up its seat.
      send: () =>
        new Promise((resolve) => {
          const release = (): void => resolve(true);
          const replies = Promise.all(renders.map((render) => this.#send(render, timeoutMs, release)));
          replies.then(release, release);
          answer(replies);
        }),
    };
    this.#queue.add(turn);
    try {
      return (await isInTime(call, asked)) ? await asked : [];
    } finally {
      this.#queue.remove(turn);
      if (!this.#queue.hasWaiting) this.#window.flush();
    }
  }

  #send({ call, without }: Render, timeoutMs: number, onSuspended: () => void): Promise<ReviewReply> {
    const { ledger } = this;
    const body = {
      without: without ?? [...ledger.own(call.reviewed), ...(call.backlog === 'include' ? ledger.delivered : [])],
      change: call.reviewed.change,
      backlog: call.backlog,
      leaveOut: call.leaveOut,
      timeoutMs,
      expiresAt: Date.now() + Math.max(0, call.deadline - performance.now()),
    };
    return this.host.review(body, call.signal, call.handles, onSuspended);
  }
}
