import { setTimeout as wait } from 'node:timers/promises';
import type { RenderConfig } from '../../config/render-config.js';
import { limitOf, unlessAborted } from '../../util/limited-signal.js';
import type { RetryReply } from '../protocol/retries.js';
import type { Answer, ContentVerdicts, Need } from '../protocol/need.js';
import type { RenderProgress } from '../protocol/progress.js';
import type { NewsName, ReconcileReply, RequestName, ReviewReply, ThreadApi } from '../protocol/messages.js';
import type { ObjectChange, StoredQuarantine } from '../protocol/objects.js';
import { portions } from './portions.js';
import { RenderHandles } from './render-handles.js';
import { RenderThread } from './render-thread.js';

export interface RenderHostOptions {
  readonly config: RenderConfig;
  /** All stored objects, for a thread that starts: the host keeps none itself. */
  readonly objects: () => readonly ObjectChange[] | Promise<readonly ObjectChange[]>;
  /**
   * Answers what renders need; a remote that fails is an answer, too. Undefined when the signal aborts before. Never rejects.
   */
  readonly provide?: (needs: readonly Need[], signal: AbortSignal) => Promise<readonly Answer[] | undefined>;
  /** Aliases of optional resources that the cluster does not know. */
  readonly absent?: () => readonly string[];
  /** What has become of contents of URLs that renders were given. */
  readonly onContents?: (verdicts: ContentVerdicts) => void;
  /** After a render was accepted, quarantined objects wait for a retry. */
  readonly onRetries?: () => void;
  readonly quarantine?: () => StoredQuarantine | undefined;
  /**
   * A thread was lost; its successor is cold and fed again already. `reconciles`: the instance was that of a stored object, not of
   * one that is reviewed.
   */
  readonly onRestart?: (reason: string, instance: string, reconciles: boolean) => void;
}

/** A render that can be cancelled stops at its next instance, long before that. More than a shutdown waits for it. */
const CANCEL_MS = 3_000;
/** Each answer can lead a template to another input. */
const MAX_RETRY_ROUNDS = 32;
const FIRST_PAUSE_MS = 1_000;
const LONGEST_PAUSE_MS = 30_000;

/**
 * Owns the render thread and replaces it when it dies, and keeps the **cold gate** (decision 0029): until a render has been
 * accepted, reviews wait here instead of starting a cold render of their own.
 */
export class RenderHost {
  #thread: RenderThread;
  #rooted = false;
  readonly #closing = new AbortController();
  /** Between threads that are lost before a render of theirs was accepted: each costs as much as a start. */
  #pauseMs = FIRST_PAUSE_MS;
  /** What the last lost thread was rendering: `backends of ingresses shop/web`. */
  #lastLost: string | undefined;
  #losses = 0;
  #firstCheckSince: number | undefined;
  #coldSince = performance.now();
  /** While a new thread, or its objects, are on their way: what is asked of it meanwhile waits, or it would render without them. */
  #feeding: Promise<unknown> | undefined;
  readonly #waiters = new Set<() => void>();

  constructor(private readonly options: RenderHostOptions) {
    this.#thread = this.#start();
  }

  /** Whether there is an accepted root, so that reviews can be judged. */
  get rooted(): boolean {
    return this.#rooted;
  }

  /** Whether a cold render occupies the thread. With a root, reviews still cannot run until it ends. */
  get rendersCold(): boolean {
    return this.#thread.rendersCold;
  }

  get lastLost(): string | undefined {
    return this.#lastLost;
  }

  /** Threads lost so far: a render that was made before the last loss is gone. */
  get losses(): number {
    return this.#losses;
  }

  get progress(): RenderProgress {
    return this.#thread.progress;
  }

  /** Milliseconds since this host became cold; meaningless once it is rooted. */
  get coldForMs(): number {
    return performance.now() - this.#coldSince;
  }

  /** Seconds that the check of the first render has been running. Undefined if it is not running. */
  get firstCheckSeconds(): number | undefined {
    const since = this.#firstCheckSince;
    return since === undefined ? undefined : Math.round((performance.now() - since) / 1000);
  }

  trackFirstCheck<T>(check: Promise<T>): Promise<T> {
    this.#firstCheckSince = performance.now();
    return check.finally(() => (this.#firstCheckSince = undefined));
  }

  request<Name extends RequestName>(name: Name, body: ThreadApi[Name][0]): Promise<ThreadApi[Name][1]> {
    if (this.#feeding === undefined) return this.#thread.request(name, body);
    return this.#feeding.then(() => this.request(name, body));
  }

  tell<Name extends NewsName>(name: Name, body: ThreadApi[Name][0]): void {
    if (this.#feeding === undefined) this.#thread.tell(name, body);
    else void this.#feeding.then(() => this.tell(name, body));
  }

  /** Runs `work`, and releases the renders that were made with its handles when it resolves or rejects. */
  async withRenders<T>(work: (handles: RenderHandles) => Promise<T>): Promise<T> {
    const handles = new RenderHandles((render) => this.tell('release', { render }));
    try {
      return await work(handles);
    } finally {
      handles.close();
    }
  }

  /**
   * One reconcile render, which ends early when the signal aborts (decision 0029, 1): at its next instance. A cold one has
   * no time-out unless the body says so; if no next instance comes, its thread is ended and a new one takes its place.
   * Throws ThreadLost.
   */
  async reconcile(
    body: ThreadApi['reconcile'][0],
    signal: AbortSignal,
    handles?: RenderHandles,
  ): Promise<ReconcileReply> {
    await this.#fed(signal);
    if (signal.aborted) return { kind: 'stopped', why: 'cancelled', message: 'the render was cancelled' };
    const thread = this.#thread;
    let ending: NodeJS.Timeout | undefined;
    const cancel = (): void => {
      thread.cancel();
      ending = setTimeout(() => this.#rooted || this.#end(thread), CANCEL_MS);
    };
    signal.addEventListener('abort', cancel);
    try {
      const reply = await this.#reconciled(thread, body, signal);
      if (reply.kind === 'rendered') handles?.add(reply.render);
      return reply;
    } finally {
      clearTimeout(ending);
      signal.removeEventListener('abort', cancel);
    }
  }

  /** Resolves when the thread has its objects, or the signal aborts. */
  async #fed(signal: AbortSignal): Promise<void> {
    while (this.#feeding !== undefined && (await unlessAborted(this.#feeding, signal)));
  }

  /** The render goes on in its open session as often as it is suspended. */
  async #reconciled(
    thread: RenderThread,
    body: ThreadApi['reconcile'][0],
    signal: AbortSignal,
  ): Promise<ReconcileReply> {
    let reply = await thread.request('reconcile', body);
    while (reply.kind === 'suspended') {
      if (!(await this.#supply(thread, reply.needs, signal))) {
        thread.tell('abandon', {});
        return { kind: 'stopped', why: 'cancelled', message: 'the render was cancelled' };
      }
      reply = await thread.request('reconcile', { ...body, resumes: true });
    }
    return reply;
  }

  /** Renders a review; one that still is suspended when its time is up stays so, and is forgotten. Throws ThreadLost. */
  async review(body: ThreadApi['review'][0], signal: AbortSignal, handles?: RenderHandles): Promise<ReviewReply> {
    if (this.#feeding !== undefined) await this.#feeding;
    const thread = this.#thread;
    let reply = await thread.request('review', body);
    while (reply.render.kind === 'suspended') {
      const { needs, review } = reply.render;
      const limit = limitOf(signal, body.expiresAt - Date.now());
      const isThere = await this.#supply(thread, needs, limit.signal);
      limit.lift();
      if (!isThere) {
        thread.tell('abandon', { review });
        return reply;
      }
      reply = await thread.request('review', { ...body, resumes: review });
    }
    if (reply.render.kind === 'rendered') handles?.add(reply.render.render);
    return reply;
  }

  /** Renders a retry of quarantined objects. It stays suspended if its inputs do not arrive. Throws ThreadLost. */
  async renderRetry(
    body: ThreadApi['renderRetry'][0],
    signal: AbortSignal,
    handles?: RenderHandles,
  ): Promise<RetryReply> {
    let reply = await this.request('renderRetry', body);
    for (let round = 0; reply.kind === 'suspended' && round < MAX_RETRY_ROUNDS; round++) {
      if (!(await this.#supply(this.#thread, reply.needs, signal))) break;
      reply = await this.request('renderRetry', body);
    }
    if (reply.kind === 'rendered') handles?.add(reply.render);
    return reply;
  }

  /** Renders the changes of several reviews together, unless they depend on each other. Throws ThreadLost. */
  async combine(body: ThreadApi['combine'][0], handles: RenderHandles): Promise<ThreadApi['combine'][1]> {
    const reply = await this.request('combine', body);
    if (reply.render !== undefined) handles.add(reply.render);
    return reply;
  }

  async #supply(thread: RenderThread, needs: readonly Need[], signal: AbortSignal): Promise<boolean> {
    const answers = await this.options.provide?.(needs, signal);
    if (answers === undefined) return false;
    thread.tell('supply', { answers });
    return true;
  }

  #end(thread: RenderThread): void {
    void thread.terminate().then(() => {
      if (thread === this.#thread) this.#replace('it did not end a render that was cancelled', 0);
    });
  }

  cancel(): void {
    this.#thread.cancel();
  }

  /**
   * The render passed its check: it is the accepted root, and the gate opens. Undefined: it is not, since it has read contents
   * that nobody had accepted, and what it has seen with them has moved; another render comes to it.
   */
  async accept(render: number): Promise<StoredQuarantine | undefined> {
    const accepted = await this.#thread.request('accept', { render });
    if (accepted === null) return undefined;
    this.options.onContents?.(accepted.contents);
    if (accepted.hasRetries) this.options.onRetries?.();
    this.#rooted = true;
    this.#pauseMs = FIRST_PAUSE_MS;
    for (const wake of this.#waiters) wake();
    this.#waiters.clear();
    return accepted.quarantine;
  }

  /** Resolves true when there is a root, false when the time is up or the caller has gone. */
  waitForRoot(timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    if (this.#rooted) return Promise.resolve(true);
    if (timeoutMs <= 0 || signal.aborted) return Promise.resolve(false);
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', finish);
        this.#waiters.delete(finish);
        resolve(this.#rooted);
      };
      const timer = setTimeout(finish, timeoutMs);
      signal.addEventListener('abort', finish);
      this.#waiters.add(finish);
    });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#thread.cancel();
    await this.#thread.terminate();
  }

  #start(): RenderThread {
    const thread = new RenderThread(this.options.config, (reason) => this.#replace(reason));
    const objects = this.options.objects();
    if ('then' in objects) this.#feedLater(thread, objects);
    else void this.#feed(thread, objects).catch(() => undefined); // a thread that dies while it is fed is replaced like any other
    return thread;
  }

  #feedLater(thread: RenderThread, objects: Promise<readonly ObjectChange[]>): void {
    const feeding = objects
      .then((changes) => {
        void this.#feed(thread, changes).catch(() => undefined);
      })
      .catch(() => undefined) // only when the cluster was closed
      .finally(() => {
        if (this.#feeding === feeding) this.#feeding = undefined;
      });
    this.#feeding = feeding;
  }

  /** Sent at once: a render that is asked for next must find both. */
  async #feed(thread: RenderThread, changes: readonly ObjectChange[]): Promise<void> {
    const fed: Promise<unknown>[] = portions(changes).map((portion) => thread.request('store', { changes: portion }));
    for (const alias of this.options.absent?.() ?? [])
      fed.push(thread.request('store', { changes: [], relist: { alias, isAbsent: true } }));
    const stored = this.options.quarantine?.();
    if (stored !== undefined) fed.push(thread.request('restore', stored));
    await Promise.all(fed);
  }

  #replace(reason: string, afterMs = this.#rooted ? 0 : this.#nextPause()): void {
    if (this.#closing.signal.aborted) return;
    const { progress, reconciles } = this.#thread;
    const { instance } = progress;
    this.#lastLost = instance;
    this.#losses++;
    if (afterMs === 0) this.#thread = this.#start();
    else this.#startLater(afterMs);
    this.#rooted = false;
    this.#coldSince = performance.now();
    this.options.onRestart?.(reason, instance, reconciles);
  }

  #nextPause(): number {
    const pause = this.#pauseMs;
    this.#pauseMs = Math.min(2 * pause, LONGEST_PAUSE_MS);
    return pause;
  }

  #startLater(afterMs: number): void {
    const starting = wait(afterMs, undefined, { signal: this.#closing.signal, ref: false })
      .then(() => {
        this.#feeding = undefined;
        this.#thread = this.#start();
      })
      .catch(() => (this.#feeding = undefined)); // only when the host was closed
    this.#feeding = starting;
  }
}
