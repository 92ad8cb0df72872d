import type { Logger } from 'pino';
import { Notifier } from '../../util/notifier.js';
import type { Change } from '../runtime/plan-update.js';
import type { RuntimeUpdater } from '../runtime/runtime-updater.js';
import { type LoadHooks, LoadingRelease } from './loading-release.js';
import type { Reloader, WrittenRelease } from './reload.js';

export interface ProxyMetrics {
  recordReload(cause: string, result: 'succeeded' | 'failed', seconds?: number): void;
  recordRuntimeUpdate(commands: number): void;
  recordCutConnections(cause: string, connections: number): void;
  setReloadPending(isPending: boolean): void;
}

export interface ProxyUpdaterOptions {
  /** The link to the newest release, which HAProxy loads. */
  readonly current: string;
  /** Its name in the log. Default: HAProxy. */
  readonly program?: string;
  readonly reloader: Pick<Reloader, 'reload'>;
  /** Without it, every publication needs a reload. */
  readonly runtime: Pick<RuntimeUpdater, 'loaded' | 'resume' | 'update' | 'close'> | undefined;
  /** Waits while HAProxy starts. */
  readonly awaitStart?: ((signal: AbortSignal) => Promise<void>) | undefined;
  /** Minimum time from the end of one reload to the start of the next. */
  readonly intervalMs: number;
  /** Called with the version of an HAProxy that is taken over without a reload. */
  readonly onRunning: (version: string) => void;
  readonly onClose?: () => void;
  readonly metrics: ProxyMetrics;
  readonly log: Pick<Logger, 'info'>;
}

interface ReloadReason {
  /** A metric label. */
  readonly cause: string;
  /** For the log: it may name backends and files. */
  readonly reason: string;
}

const START: ReloadReason = { cause: 'start', reason: 'this is the first configuration since rendergate started' };
const NO_RUNTIME: ReloadReason = { cause: 'runtime-updates-off', reason: 'every change needs a reload' };

/**
 * Brings a local HAProxy to each published release: through the Runtime API at once, and with a rate-limited reload for
 * what remains. Writes pause only until HAProxy has entered a known release. While it loads that one, the serving worker
 * gets the newer ones, and the new worker gets them as soon as it serves. Calls of `reload` must not overlap.
 */
export class ProxyUpdater implements Reloader {
  #published: string | undefined;
  #running: string | undefined;
  #pending: ReloadReason | undefined = START;
  /** What the last update left for a reload. */
  #remaining: ReloadReason | undefined;
  /** False until a reload succeeds or the worker is taken over, and after a reload fails. Only a reload clears `#pending` then. */
  #isLoaded = false;
  /** A publication failed, possibly after it had switched the directory. */
  #missedChanges = false;
  #nextReloadAt = 0;
  #loading: Promise<unknown> | undefined;
  #loadingRelease: LoadingRelease | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  readonly #updated = new Notifier();

  constructor(private readonly options: ProxyUpdaterOptions) {}

  get isAsynchronous(): boolean {
    return this.options.runtime !== undefined || this.options.intervalMs > 0;
  }

  get batchesReloads(): boolean {
    return this.options.intervalMs > 0;
  }

  get running(): string | undefined {
    return this.#running;
  }

  get loading(): Promise<unknown> | undefined {
    return this.#loading;
  }

  publish<T extends WrittenRelease>(occurrence: string, write: () => Promise<T>, signal: AbortSignal): Promise<T> {
    return this.#exclusive(async () => {
      const missedChanges = this.#missedChanges;
      this.#missedChanges = true;
      const written = await write();
      this.#missedChanges = false;
      const resumed = this.#published === undefined ? await this.#resume(signal) : undefined;
      this.#published = occurrence;
      const changes = missedChanges ? undefined : written.changes;
      this.#loadingRelease?.published(changes);
      this.#remaining = await this.#update(resumed ?? changes, signal);
      this.#setPending(this.#isLoaded ? this.#remaining : this.#pending);
      this.#updated.notify();
      return written;
    });
  }

  async reload(signal: AbortSignal = new AbortController().signal): Promise<void> {
    const waitMs = (): number => Math.ceil(this.#nextReloadAt - performance.now());
    if (this.#pending !== undefined && waitMs() > 0)
      this.options.log.info({ ...this.#pending, inSeconds: waitMs() / 1000 }, 'reload scheduled');
    // A later publication may undo the change that needed the reload.
    while (this.#pending !== undefined && waitMs() > 0) {
      await this.#updated.wait(waitMs(), signal);
      signal.throwIfAborted();
    }
    if (this.#pending !== undefined) await this.options.awaitStart?.(signal);
    await this.#exclusive(async () => {
      // An HAProxy that has started in the meantime may have loaded all that is needed.
      const resumed = this.#pending && (await this.#resume(signal));
      if (resumed !== undefined) this.#setPending(await this.#update(resumed, signal));
    });
    if (this.#pending === undefined) return;
    signal.throwIfAborted();
    await this.#load(this.#pending, signal);
  }

  needsReload(signal: AbortSignal): Promise<boolean> {
    return this.#exclusive(async () => {
      if (this.#pending === undefined && this.options.runtime !== undefined)
        this.#setPending(await this.#update([], signal));
      return this.#pending !== undefined;
    });
  }

  close(): void {
    this.options.runtime?.close();
    this.options.onClose?.();
  }

  /** Takes over a worker that is new to this process. Returns the changes since its release, if that is known. */
  async #resume(signal: AbortSignal): Promise<readonly Change[] | undefined> {
    const { runtime, onRunning, metrics, log } = this.options;
    const resumed = await runtime?.resume(signal);
    if (resumed === undefined) return undefined;
    this.#isLoaded = true;
    // Scripts wait for this counter to learn that a new HAProxy is under control.
    if (resumed.isNew) metrics.recordReload(START.cause, 'succeeded');
    log.info(
      { version: resumed.version, changedFiles: resumed.changes.length },
      'resumed updates of the running HAProxy',
    );
    onRunning(resumed.version);
    return resumed.changes;
  }

  async #update(changes: readonly Change[] | undefined, signal: AbortSignal): Promise<ReloadReason | undefined> {
    const { runtime, metrics, log } = this.options;
    if (runtime === undefined) return NO_RUNTIME;
    const started = performance.now();
    const { commands, reloadReason, reloadCause } = await runtime.update(changes, signal);
    if (commands > 0) {
      metrics.recordRuntimeUpdate(commands);
      log.info({ commands, seconds: secondsSince(started) }, 'HAProxy updated through the Runtime API');
    }
    return reloadReason === undefined ? undefined : { cause: reloadCause ?? 'configuration', reason: reloadReason };
  }

  async #load(pending: ReloadReason, signal: AbortSignal): Promise<void> {
    const { current, program = 'HAProxy', reloader, intervalMs, metrics, log } = this.options;
    const started = performance.now();
    log.info(pending, `reloading ${program}`);
    this.#isLoaded = false;
    let caughtUp: Promise<void> | undefined;
    const hooks: LoadHooks = {
      withRelease: (enter) => this.#exclusive(() => this.#withRelease(enter)),
      onLoaded: () => void (caughtUp = this.#exclusive(() => this.#catchUp(signal))),
    };
    try {
      await reloader.reload(signal, hooks).finally(async () => {
        await caughtUp;
        // A link that stays only keeps one more release on disk.
        await LoadingRelease.unpin(current).catch(() => undefined);
      });
      await this.#exclusive(() => Promise.resolve(this.#confirmLoad()));
    } finally {
      this.#loadingRelease = undefined;
      // Failures count too: an attempt costs as much as a reload.
      this.#nextReloadAt = performance.now() + intervalMs;
      if (this.#isLoaded || !signal.aborted)
        metrics.recordReload(pending.cause, this.#isLoaded ? 'succeeded' : 'failed', secondsSince(started));
    }
  }

  async #withRelease<T>(enter: () => Promise<T>): Promise<T> {
    this.#loadingRelease = await LoadingRelease.pin(this.options.current, this.#published);
    const entered = enter().finally(() => (this.#loading = undefined));
    this.#loading = entered.catch(() => undefined);
    return entered;
  }

  /** Gives the new worker what was published while it loaded. Until then it serves with older endpoints. */
  async #catchUp(signal: AbortSignal): Promise<void> {
    const release = this.#loadingRelease;
    if (release === undefined) return;
    await this.options.runtime?.loaded(release.path);
    this.#remaining = release.isNewest ? undefined : await this.#update(release.changes, signal);
  }

  #confirmLoad(): void {
    this.#isLoaded = true;
    this.#running = this.#loadingRelease?.occurrence;
    this.#setPending(this.#remaining);
  }

  #setPending(pending: ReloadReason | undefined): void {
    this.#pending = pending;
    if (pending === undefined) this.#running = this.#published;
    this.options.metrics.setReloadPending(pending !== undefined);
  }

  #exclusive<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => undefined);
    return result;
  }
}

function secondsSince(started: number): number {
  return Math.round(performance.now() - started) / 1000;
}
