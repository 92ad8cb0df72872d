import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { WakeSignal } from '../protocol/wake-signal.js';
import type { ReplyMessage, RequestMessage, RequestName, ReviewReply, ThreadApi } from '../protocol/messages.js';
import type { Renderer } from './renderer.js';
import type { Reviewer } from '../review/reviewer.js';
import { runBounded, TimedOut } from './run-bounded.js';
import { tuneHeap } from '../../util/heap-tuning.js';

export type Handlers = {
  readonly [Name in RequestName]: (body: ThreadApi[Name][0], id: number | undefined) => ThreadApi[Name][1];
};

/** These run under the timeout that reviews share. */
const REVIEW_NOTIFICATIONS: ReadonlySet<RequestName> = new Set(['remember', 'forget', 'release', 'supply', 'abandon']);

/** These replies hold megabytes of text, for which a structured clone is several times faster than JSON. */
const LARGE: ReadonlySet<RequestName> = new Set(['files', 'checkFiles', 'texts', 'acceptedFiles']);

/** After this long without a request, the thread counts as idle. */
const IDLE_MS = 2;

/** A cold render's deferred work starts after this long without a request. */
const FINISH_AFTER_MS = 20;

/** After these requests it waits longer, because the check cannot start before the main thread has asked for its files. */
const BEFORE_CHECK: ReadonlySet<RequestName> = new Set(['reconcile', 'checkPlan']);
const AWAIT_CHECK_MS = 2_000;

/**
 * Answers the main thread's requests in order, except that others overtake a long review. Setting up a timeout costs as much
 * as a review. So after each review the loop sets one up in advance and waits inside it, and the next reviews share it.
 */
export class RequestLoop {
  /** The first request may be in progress. */
  readonly #inbox: RequestMessage[] = [];
  /** Lets the request be answered even if the shared timeout interrupts it. */
  #current: { readonly id: number | undefined; reply?: ReplyMessage } | undefined;

  #finishing: NodeJS.Timeout | undefined;

  constructor(
    private readonly port: MessagePort,
    private readonly wakeSignal: WakeSignal,
    private readonly handlers: Handlers,
    private readonly renderer: Renderer,
    private readonly reviewer: Reviewer,
    private readonly tunesHeap: boolean = true,
  ) {}

  /** `text` is a JSON list of requests. */
  take(text: string): void {
    this.#receive(text);
    for (let request = this.#inbox[0]; request !== undefined; request = this.#inbox[0]) {
      this.#answer(request);
      this.#finishLater(BEFORE_CHECK.has(request.name) ? AWAIT_CHECK_MS : FINISH_AFTER_MS);
      if (request.name === 'review') this.#serveReviews((request.body as ThreadApi['review'][0]).timeoutMs);
    }
  }

  #receive(text: string): void {
    this.#inbox.push(...(JSON.parse(text) as RequestMessage[]));
  }

  /** The thread is idle while the outputs are checked and published. */
  #finishLater(delayMs: number): void {
    clearTimeout(this.#finishing);
    if (this.renderer.isUnfinished) this.#finishing = setTimeout(() => this.#finish(), delayMs);
  }

  #finish(): void {
    // First, or the graph would be built on top of the render's garbage.
    if (this.tunesHeap) tuneHeap();
    this.renderer.finish();
  }

  /** Never throws. Errors are sent as text, because SES would hide their details. */
  #answer(request: RequestMessage): void {
    const { id } = request;
    this.#current = { id };
    this.renderer.context.progress.request(id ?? 0);
    const body = this.#replyTo(request);
    if ('body' in body && this.#keepsTurn(request, body.body)) this.#inbox.push(request);
    else if (id !== undefined) this.#send((this.#current.reply = { id, ...body }), LARGE.has(request.name));
    this.#done();
  }

  /** If each slice needed a request of its own, a long review would spend most of its time waiting for a busy main thread. */
  #keepsTurn({ name, body }: RequestMessage, reply: unknown): boolean {
    if (name !== 'review') return false;
    const { session, runsUntil = 0 } = body as ThreadApi['review'][0];
    const { render } = reply as ReviewReply;
    if (render.kind !== 'paused' || render.session !== session || Date.now() >= runsUntil) return false;
    while (this.#poll());
    return !this.#inbox.some((waiting) => waiting.name === 'preempt');
  }

  /** Moves one message to the inbox, if there is one. */
  #poll(): boolean {
    const received = receiveMessageOnPort(this.port) as { readonly message: string } | undefined;
    if (received !== undefined) this.#receive(received.message);
    return received !== undefined;
  }

  #send(reply: ReplyMessage, isLarge = false): void {
    this.port.postMessage(isLarge ? reply : JSON.stringify(reply));
  }

  #done(): void {
    this.#current = undefined;
    this.renderer.context.progress.request(0);
    this.#inbox.shift();
  }

  #replyTo({ id, name, body }: RequestMessage): { readonly body: unknown } | { readonly error: string } {
    try {
      return { body: (this.handlers[name] as (body: unknown, id: number | undefined) => unknown)(body, id) };
    } catch (error) {
      return { error: error instanceof Error ? `${error.message}\n${error.stack ?? ''}` : String(error) };
    }
  }

  /** Returns when the slack is used up, or at a request that cannot share the timeout. */
  #serveReviews(timeoutMs: number): void {
    const slackMs = this.reviewer.maxTimeoutMs(timeoutMs) - timeoutMs;
    const until = performance.now() + slackMs;
    try {
      runBounded(() => this.#answerUntil(until, timeoutMs), timeoutMs + slackMs);
    } catch (error) {
      if (!(error instanceof TimedOut)) throw error;
      this.#stopped();
    }
  }

  #answerUntil(until: number, timeoutMs: number): void {
    for (;;) {
      const leftMs = until - performance.now();
      if (leftMs <= 0) return;
      const [request] = this.#inbox;
      if (request === undefined) this.#await(leftMs);
      else if (sharesTimeout(request, timeoutMs)) this.#answer(request);
      else return;
    }
  }

  /** Waits for a request, and uses idle time to catch up with the ledger. */
  #await(leftMs: number): void {
    const { count } = this.wakeSignal;
    if (this.#poll()) return;
    if (!this.reviewer.isBehind && this.wakeSignal.wait(count, Math.min(leftMs, IDLE_MS))) return;
    if (!this.reviewer.catchUp()) this.wakeSignal.wait(count, leftMs);
  }

  /** Answers the request that the shared timeout interrupted. */
  #stopped(): void {
    const stopped = this.#current;
    if (stopped !== undefined) this.#done();
    const review = this.reviewer.stopped();
    // The reply may have been sent already. The main thread ignores a second one.
    if (stopped?.id !== undefined) this.#send(stopped.reply ?? { id: stopped.id, body: review ?? null });
  }
}

/** A review has a longer timeout if it has paused before, or if it repeats a render that a slow machine has held up. */
function sharesTimeout({ name, body }: RequestMessage, sharedMs: number): boolean {
  if (name !== 'review') return REVIEW_NOTIFICATIONS.has(name);
  const { session, timeoutMs } = body as ThreadApi['review'][0];
  return session === undefined && timeoutMs === sharedMs;
}
