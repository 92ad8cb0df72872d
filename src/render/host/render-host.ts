import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises';
import type { RenderConfig } from '../../config/render-config.js';
import { Backoff } from '../../util/backoff.js';
import { orTimeout, unlessAborted } from '../../util/limited-signal.js';
import type { InstanceId } from '../protocol/keys.js';
import type { RetryReply } from '../protocol/retries.js';
import type { Answer, ContentVerdicts, Need } from '../protocol/need.js';
import type { RenderProgress } from '../protocol/progress.js';
import type { NotificationName, ReconcileReply, RequestName, ReviewReply, ThreadApi } from '../protocol/messages.js';
import type { ObjectChange, StoredQuarantine } from '../protocol/objects.js';
import { portions } from './portions.js';
import { RenderHandles } from './render-handles.js';
import { RenderThread, type ThreadConnection } from './render-thread.js';

/** Returns a thread that has the host's configuration and no objects. */
export type StartThread = (config: RenderConfig, onLost: (reason: string) => void) => ThreadConnection;

let startThreadByDefault: StartThread = (config, onLost) => new RenderThread(config, onLost);

/** For a process that runs one command after another, and reuses their threads. */
export function setDefaultThreadStart(start: StartThread): void {
  startThreadByDefault = start;
}

export interface RenderHostOptions {
  readonly config: RenderConfig;
  /** Replaces the start of a new thread, for callers that reuse one. */
  readonly startThread?: StartThread | undefined;
  /** All stored objects, for a new thread. The host keeps no copy. */
  readonly objects: () => readonly ObjectChange[] | Promise<readonly ObjectChange[]>;
  /** Fetches what suspended renders need. A failed fetch is an answer too. Undefined if the signal aborts. Never rejects. */
  readonly provide?: (needs: readonly Need[], signal: AbortSignal) => Promise<readonly Answer[] | undefined>;
  /** Aliases of optional resources that the cluster does not know. */
  readonly absent?: () => readonly string[];
  /** Reports which URL contents were accepted or refused. */
  readonly onContents?: (verdicts: ContentVerdicts) => void;
  /** After a render was accepted, quarantined objects wait for a retry. */
  readonly onRetries?: () => void;
  readonly quarantine?: () => StoredQuarantine | undefined;
  /** A thread was lost and is being replaced by a cold one. */
  readonly onRestart?: (loss: ThreadLoss) => void;
}

export interface ThreadLoss {
  readonly reason: string;
  readonly progress: RenderProgress;
  /** The instance that a reconcile render was running. Undefined in a review, whose object is not stored. */
  readonly reconciling: InstanceId | undefined;
}

/** Requests that create or release a render are made only through `RenderHandles`. */
type Unowned<Name> = Exclude<Name, 'reconcile' | 'review' | 'renderRetry' | 'combine' | 'isolate' | 'release'>;

/** How long a cancelled cold render gets to reach its next instance. Longer than a shutdown waits for it. */
const CANCEL_MS = 3_000;
const CANCELLED: ReconcileReply = { kind: 'stopped', why: 'cancelled', message: 'the render was cancelled' };
/** Each answer can lead a template to another input. */
const MAX_RETRY_ROUNDS = 32;
/** The requests between a render and its check. */
const PREPARES_CHECK: ReadonlySet<RequestName> = new Set(['checkPlan', 'combine', 'checkFiles']);

/**
 * Owns the render thread and replaces it when it dies. Also implements the cold gate: until a render is accepted,
 * reviews wait here instead of starting a cold render of their own.
 */
export class RenderHost {
  #thread: ThreadConnection;
  #rooted = false;
  readonly #closing = new AbortController();
  /** Delays the restart of threads that die before their first accepted render, because each costs a cold render. */
  readonly #restarts = new Backoff({ firstMs: 1_000, maxMs: 30_000 });
  #losses = 0;
  #hasReconciled = false;
  #firstCheckSince: number | undefined;
  #coldSince = performance.now();
  /** Set until a new thread has started and has its objects. Requests wait for it, or they would see empty stores. */
  #loading: Promise<unknown> | undefined;
  readonly #waiters = new Set<() => void>();
  readonly #preparingChecks = new Set<Promise<unknown>>();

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

  /** The number of lost threads. A loss invalidates all renders. */
  get losses(): number {
    return this.#losses;
  }

  get progress(): RenderProgress {
    return this.#thread.progress;
  }

  /** Milliseconds without an accepted root. Meaningless once there is one. */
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

  request<Name extends Unowned<RequestName>>(name: Name, body: ThreadApi[Name][0]): Promise<ThreadApi[Name][1]> {
    return this.#request(name, body);
  }

  tell<Name extends Unowned<NotificationName>>(name: Name, body: ThreadApi[Name][0]): void {
    if (this.#loading === undefined) this.#thread.tell(name, body);
    else void this.#loading.then(() => this.tell(name, body));
  }

  #request<Name extends RequestName>(name: Name, body: ThreadApi[Name][0]): Promise<ThreadApi[Name][1]> {
    if (this.#loading !== undefined) return this.#loading.then(() => this.#request(name, body));
    const reply = this.#thread.request(name, body);
    if (!PREPARES_CHECK.has(name)) return reply;
    this.#preparingChecks.add(reply);
    return reply.finally(() => this.#preparingChecks.delete(reply));
  }

  /** Resolves when no check waits for the thread. One reply leads to the next request within a turn of the event loop. */
  async checksPrepared(): Promise<void> {
    do {
      await Promise.allSettled(this.#preparingChecks);
      await nextTurn();
    } while (this.#preparingChecks.size > 0);
  }

  /** For renders that outlive the call that makes them. The caller has to close the result. */
  openHandles(): RenderHandles {
    // A new thread ignores the handles of a lost one.
    return new RenderHandles((render) => this.#thread.tell('release', { render }));
  }

  /** Runs `work`, and releases the renders that were made with its handles when it resolves or rejects. */
  async withRenders<T>(work: (handles: RenderHandles) => Promise<T>): Promise<T> {
    const handles = this.openHandles();
    try {
      return await work(handles);
    } finally {
      handles.close();
    }
  }

  /**
   * Runs one reconcile render. When the signal aborts, it stops at its next instance. A cold render has no timeout by
   * default, so its thread is replaced if it does not stop. Throws ThreadLost.
   */
  async reconcile(
    body: ThreadApi['reconcile'][0],
    signal: AbortSignal,
    handles: RenderHandles,
  ): Promise<ReconcileReply> {
    while (this.#loading !== undefined && (await unlessAborted(this.#loading, signal)));
    if (signal.aborted) return CANCELLED;
    const thread = this.#thread;
    let killTimer: NodeJS.Timeout | undefined;
    const cancel = (): void => {
      thread.cancel();
      killTimer = setTimeout(() => {
        if (!this.#rooted || thread.rendersCold) this.#kill(thread);
      }, CANCEL_MS);
    };
    signal.addEventListener('abort', cancel);
    try {
      // The first thread starts before the watches have listed, and would take each quarantined object for deleted.
      if (!this.#hasReconciled) void this.#restore(thread).catch(() => undefined);
      this.#hasReconciled = true;
      let reply = await thread.request('reconcile', body);
      while (reply.kind === 'suspended') {
        if (!(await this.#supply(thread, reply.needs, signal))) {
          thread.tell('abandon', {});
          return CANCELLED;
        }
        reply = await thread.request('reconcile', { ...body, resumes: true });
      }
      if (reply.kind === 'rendered') handles.add(reply.render);
      return reply;
    } finally {
      clearTimeout(killTimer);
      signal.removeEventListener('abort', cancel);
    }
  }

  /** Renders a review. If its inputs do not arrive in time, it is abandoned and returned as suspended. Throws ThreadLost. */
  async review(
    body: ThreadApi['review'][0],
    signal: AbortSignal,
    handles: RenderHandles,
    onSuspended?: () => void,
  ): Promise<ReviewReply> {
    if (this.#loading !== undefined) await this.#loading;
    const thread = this.#thread;
    let reply = await thread.request('review', body);
    while (reply.render.kind === 'suspended') {
      onSuspended?.();
      const { needs, review } = reply.render;
      const limit = orTimeout(signal, body.expiresAt - Date.now());
      const isSupplied = await this.#supply(thread, needs, limit);
      if (!isSupplied) {
        thread.tell('abandon', { review });
        return reply;
      }
      reply = await thread.request('review', { ...body, resumes: review });
    }
    if (reply.render.kind === 'rendered') handles.add(reply.render.render);
    if (reply.render.kind === 'paused') handles.add(reply.render.session);
    return reply;
  }

  /** Renders the whole backlog. Returns false if the signal aborts first. Throws ThreadLost. */
  async renderBacklog(timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted) {
      const reply = await this.#request('renderBacklog', { timeoutMs });
      if (reply.kind === 'done') return true;
      if (reply.kind === 'suspended' && !(await this.#supply(this.#thread, reply.needs, signal))) break;
    }
    return false;
  }

  /** Renders a retry of quarantined objects. It stays suspended if its inputs do not arrive. Throws ThreadLost. */
  async renderRetry(
    body: ThreadApi['renderRetry'][0],
    signal: AbortSignal,
    handles: RenderHandles,
  ): Promise<RetryReply> {
    let reply = await this.#request('renderRetry', body);
    for (let round = 0; reply.kind === 'suspended' && round < MAX_RETRY_ROUNDS; round++) {
      if (!(await this.#supply(this.#thread, reply.needs, signal))) break;
      reply = await this.#request('renderRetry', body);
    }
    if (reply.kind === 'rendered') handles.add(reply.render);
    return reply;
  }

  /** Renders the changes of several reviews together, unless they depend on each other. Throws ThreadLost. */
  async combine(body: ThreadApi['combine'][0], handles: RenderHandles): Promise<ThreadApi['combine'][1]> {
    const reply = await this.#request('combine', body);
    if (reply.render !== undefined) handles.add(reply.render);
    return reply;
  }

  async isolate(body: ThreadApi['isolate'][0], handles: RenderHandles): Promise<ThreadApi['isolate'][1]> {
    const reply = await this.#request('isolate', body);
    handles.add(reply.render);
    return reply;
  }

  async #supply(thread: ThreadConnection, needs: readonly Need[], signal: AbortSignal): Promise<boolean> {
    const answers = await this.options.provide?.(needs, signal);
    if (answers === undefined) return false;
    thread.tell('supply', { answers });
    return true;
  }

  #kill(thread: ThreadConnection): void {
    void thread.terminate().then(() => {
      if (thread === this.#thread) this.#replace('it did not end a render that was cancelled', 0);
    });
  }

  cancel(): void {
    this.#thread.cancel();
  }

  /**
   * Makes a checked render the accepted root, and opens the cold gate. Returns undefined instead if the render read new URL
   * contents whose readers' inputs have changed since. Another render is needed then.
   */
  async accept(render: number): Promise<StoredQuarantine | undefined> {
    const accepted = await this.#thread.request('accept', { render });
    if (accepted === null) return undefined;
    this.options.onContents?.(accepted.contents);
    if (accepted.hasRetries) this.options.onRetries?.();
    this.#rooted = true;
    this.#restarts.reset();
    for (const wake of this.#waiters) wake();
    this.#waiters.clear();
    return accepted.quarantine;
  }

  /** Resolves to true once there is an accepted root, or to false on timeout or abort. */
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

  #start(): ThreadConnection {
    const onLost = (reason: string): void => this.#replace(reason);
    const { config, startThread = startThreadByDefault } = this.options;
    const thread = startThread(config, onLost);
    const objects = this.options.objects();
    if ('then' in objects) this.#loadLater(thread, objects);
    else void this.#load(thread, objects).catch(() => undefined); // If the thread dies, #replace runs.
    return thread;
  }

  #loadLater(thread: ThreadConnection, objects: Promise<readonly ObjectChange[]>): void {
    const loading = objects
      .then((changes) => {
        void this.#load(thread, changes).catch(() => undefined);
      })
      .catch(() => undefined) // The cluster was closed.
      .finally(() => {
        if (this.#loading === loading) this.#loading = undefined;
      });
    this.#loading = loading;
  }

  /** Sends everything synchronously, so that the next render finds both the objects and the quarantine. */
  async #load(thread: ThreadConnection, changes: readonly ObjectChange[]): Promise<void> {
    const sent: Promise<unknown>[] = portions(changes).map((portion) => thread.request('store', { changes: portion }));
    for (const alias of this.options.absent?.() ?? [])
      sent.push(thread.request('store', { changes: [], relist: { alias, isAbsent: true } }));
    if (this.#hasReconciled) sent.push(this.#restore(thread));
    await Promise.all(sent);
  }

  async #restore(thread: ThreadConnection): Promise<void> {
    const stored = this.options.quarantine?.();
    if (stored !== undefined) await thread.request('restore', stored);
  }

  #replace(reason: string, afterMs = this.#rooted ? 0 : this.#restarts.next()): void {
    if (this.#closing.signal.aborted) return;
    const { progress, reconciles } = this.#thread;
    this.#losses++;
    if (afterMs === 0) this.#thread = this.#start();
    else this.#startLater(afterMs);
    this.#rooted = false;
    this.#coldSince = performance.now();
    this.options.onRestart?.({ reason, progress, reconciling: reconciles ? progress.running : undefined });
  }

  #startLater(afterMs: number): void {
    this.#loading = wait(afterMs, undefined, { signal: this.#closing.signal, ref: false })
      .then(() => {
        this.#loading = undefined;
        this.#thread = this.#start();
      })
      .catch(() => (this.#loading = undefined)); // The host was closed.
  }
}
