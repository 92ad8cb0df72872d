import { Worker } from 'node:worker_threads';
import type { RenderConfig } from '../../config/render-config.js';
import { compileAll } from '../../template/compile-all.js';
import { WakeSignal } from '../protocol/wake-signal.js';
import { ProgressBuffer, type RenderProgress } from '../protocol/progress.js';
import type { NewsName, ReplyMessage, RequestMessage, RequestName, ThreadApi } from '../protocol/messages.js';
import type { ThreadData } from '../protocol/thread-data.js';

/** The thread ended (out of memory, terminated) before it could answer. */
export class ThreadLost extends Error {
  override readonly name = 'ThreadLost';
  readonly code = 'RENDER_THREAD_LOST';

  constructor(
    message: string,
    /** It ended while it worked on this very request; the others only waited. */
    readonly isAtWork = false,
  ) {
    super(message);
  }
}

interface Waiting {
  resolve(body: unknown): void;
  reject(error: Error): void;
}

/** Stacks of deeply nested templates need no more; a larger one only costs memory. */
const STACK_MIB = 4;

/**
 * The main thread's end of one render thread. Requests are answered in order; a thread that dies rejects what is under way
 * with ThreadLost and takes its stores with it: whoever owns it starts another and feeds it again (docs/architecture.md#threads).
 */
export class RenderThread {
  readonly #worker: Worker;
  readonly #progress = new ProgressBuffer();
  readonly #wakeSignal = new WakeSignal();
  /** What it is told with the next request, or at the end of this turn. */
  #news: { readonly name: NewsName; readonly body: unknown }[] = [];
  readonly #waiting = new Map<number, Waiting>();
  readonly #exited: Promise<void>;
  #next = 0;
  /** The newest reconcile request; it may have been answered. */
  #reconcile: number | undefined;
  #lost: ThreadLost | undefined;

  constructor(
    config: RenderConfig,
    private readonly onLost: (reason: string) => void = () => undefined,
  ) {
    const workerData: ThreadData = {
      config,
      templates: compileAll(config),
      progress: this.#progress.shared,
      wakeSignal: this.#wakeSignal.shared,
    };
    // More room for young objects than the engine's own would speed a cold render up, but what moves out of it at once could
    // then pass the limit by more than the engine allows a thread that ends, and end the process.
    const resourceLimits = { maxOldGenerationSizeMb: config.render.heapMiB, stackSizeMb: STACK_MIB };
    this.#worker = new Worker(threadFile(), { workerData, resourceLimits, stdout: false, stderr: false });
    this.#worker.on('message', (reply: string | ReplyMessage) =>
      this.#answered(typeof reply === 'string' ? (JSON.parse(reply) as ReplyMessage) : reply),
    );
    this.#worker.on('error', (error) => this.#fail(error.message));
    this.#exited = new Promise((resolve) => {
      this.#worker.on('exit', (code) => {
        this.#fail(`it ended with code ${code}`);
        resolve();
      });
    });
  }

  get progress(): RenderProgress {
    return this.#progress.read();
  }

  /** Whether it is at work on a reconcile render, or was when it was lost. */
  get reconciles(): boolean {
    return this.#progress.reconciles;
  }

  get rendersCold(): boolean {
    return this.#progress.isCold;
  }

  get lost(): boolean {
    return this.#lost !== undefined;
  }

  request<Name extends RequestName>(name: Name, body: ThreadApi[Name][0]): Promise<ThreadApi[Name][1]> {
    if (this.#lost !== undefined) return Promise.reject(this.#lost);
    const id = ++this.#next;
    if (name === 'reconcile') this.#reconcile = id;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve: resolve as (body: unknown) => void, reject });
      this.#send({ id, name, body });
    });
  }

  /** Without an answer. The thread hears of it before the next request; lost with the thread. */
  tell<Name extends NewsName>(name: Name, body: ThreadApi[Name][0]): void {
    if (this.#lost !== undefined) return;
    // To wake a thread takes its time: whoever waits for what is done in this turn comes first.
    if (this.#news.push({ name, body }) === 1) setImmediate(() => this.#send());
  }

  /** All in one message, in order. */
  #send(...requests: readonly RequestMessage[]): void {
    const messages: readonly RequestMessage[] = [...this.#news, ...requests];
    this.#news = [];
    if (messages.length === 0 || this.#lost !== undefined) return;
    this.#worker.postMessage(JSON.stringify(messages));
    this.#wakeSignal.notify();
  }

  /** Asks the reconcile render that was requested last to stop between two instances, whether or not it has begun. */
  cancel(): void {
    this.#progress.cancel(this.#reconcile);
  }

  /** Ends the thread, whatever it is doing; its stores are lost. */
  async terminate(): Promise<void> {
    this.#lost ??= new ThreadLost('the render thread was terminated');
    await this.#worker.terminate();
    await this.#exited;
  }

  #answered(reply: ReplyMessage): void {
    const waiting = this.#waiting.get(reply.id);
    this.#waiting.delete(reply.id);
    if ('error' in reply) waiting?.reject(new Error(reply.error));
    else waiting?.resolve(reply.body);
  }

  #fail(reason: string): void {
    const first = this.#lost === undefined;
    this.#lost ??= new ThreadLost(`the render thread was lost: ${reason}`);
    const { message } = this.#lost;
    for (const [id, waiting] of this.#waiting) waiting.reject(new ThreadLost(message, id === this.#progress.atWork));
    this.#waiting.clear();
    if (first) this.onLost(reason);
  }
}

/** thread-main.ts as the build bundles it: beside the bundled program, and below dist/ for everybody else. */
function threadFile(): URL {
  const folder = import.meta.url.replace(/(?:\/dist)?\/(?:src\/render\/host|bin)\/[^/]*$/, '/dist/bin/');
  return new URL('render-thread.js', folder);
}
