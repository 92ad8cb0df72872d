import type { Logger } from 'pino';
import { AdaptiveTimeout } from '../../util/adaptive-timeout.js';
import type { FileChange } from '../publish/file-change.js';
import { HardStopWatch } from './hard-stop-watch.js';
import type { MasterTarget } from './master-socket.js';
import type { CutConnections } from './old-workers.js';
import type { LoadHooks } from './loading-release.js';
import { reloadByCommand } from './reload-command.js';
import { ANY_PROGRAM, ReloadTimeoutError } from './reload-error.js';
import { reloadBySocket } from './reload-socket.js';
import { reloadByUrl } from './reload-url.js';

export { ReloadError } from './reload-error.js';

/** HAProxy's master socket, a command that is run without a shell, or a URL on loopback. */
export type ReloadTarget = MasterTarget | { readonly command: readonly string[] } | { readonly url: URL };

/** What logs call the program that is reloaded. */
export function programOf(target: ReloadTarget): string {
  return 'socket' in target ? 'HAProxy' : ANY_PROGRAM;
}

export interface ReloaderOptions {
  readonly target: ReloadTarget;
  /** Minimum timeout of one reload, 30 s by default. It grows when HAProxy needs longer to load. */
  readonly timeoutMs?: number;
  readonly log: Pick<Logger, 'info'>;
  /** Called with the running HAProxy's version after each reload through the socket, even a failed one. */
  readonly onRunning?: (version: string) => void;
  readonly onCut?: (cut: CutConnections) => void;
  /** A problem that did not prevent the reload. */
  readonly onWarning?: (problem: string) => void;
  /** The limit of HAProxy's container, once that has been measured. */
  readonly memoryLimit?: () => number | undefined;
}

export interface WrittenRelease {
  /** Against the previous release; undefined if unknown. */
  readonly changes?: readonly FileChange[] | undefined;
}

/** Brings HAProxy to what is published. The optional members allow further publications in the meantime. */
export interface Reloader {
  /**
   * Resolves when HAProxy runs what is published now, or something newer. Rejects with an error that gives the cause, the
   * effect and the fix on one line.
   */
  reload(signal?: AbortSignal, hooks?: LoadHooks): Promise<void>;
  /** Wraps each publication: calls `write` when that is safe, then applies what needs no reload. */
  publish?<T extends WrittenRelease>(occurrence: string, write: () => Promise<T>, signal: AbortSignal): Promise<T>;
  /** Whether the next publication should go ahead without waiting for `reload`. */
  readonly isAsynchronous?: boolean;
  /** Whether the publications that quickly follow a reload share the next one. */
  readonly batchesReloads?: boolean;
  /** The newest occurrence passed to `publish` that is known to have taken full effect. */
  readonly running?: string | undefined;
  /** Set while HAProxy reads through the link `current`, which blocks `publish`. Resolves afterwards. */
  readonly loading?: Promise<unknown> | undefined;
  /** Whether HAProxy has stopped matching the files, for example after a restart. Never rejects. */
  needsReload?(signal: AbortSignal): Promise<boolean>;
  close?(): void;
}

/** Reloads on every call, one at a time. Calls made during a reload share one more, with the arguments of the first. */
export function createReloader(options: ReloaderOptions): Reloader {
  return new SerialReloader(options);
}

const TIMEOUT_MS = 30_000;

class SerialReloader implements Reloader {
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;
  readonly #timeout: AdaptiveTimeout;
  readonly #hardStops: HardStopWatch | undefined;

  constructor(private readonly options: ReloaderOptions) {
    this.#timeout = new AdaptiveTimeout(options.timeoutMs ?? TIMEOUT_MS);
    const { target, onCut } = options;
    this.#hardStops = 'socket' in target && onCut !== undefined ? new HardStopWatch(target, onCut) : undefined;
  }

  reload(signal: AbortSignal = new AbortController().signal, hooks?: LoadHooks): Promise<void> {
    if (this.#running === undefined && this.#next === undefined) return this.#start(signal, hooks);
    this.#next ??= Promise.allSettled([this.#running]).then(() => {
      this.#next = undefined;
      return this.#start(signal, hooks);
    });
    return this.#next;
  }

  #start(signal: AbortSignal, hooks: LoadHooks | undefined): Promise<void> {
    this.#running = this.#timed(signal, hooks).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async #timed(signal: AbortSignal, hooks: LoadHooks | undefined): Promise<void> {
    const started = performance.now();
    const version = await this.#reload(signal, hooks).catch((error: unknown) => {
      if (error instanceof ReloadTimeoutError) this.#timeout.expired();
      throw error;
    });
    const durationMs = performance.now() - started;
    this.#timeout.succeeded(durationMs);
    const seconds = Math.round(durationMs) / 1000;
    this.options.log.info({ seconds, version }, `${programOf(this.options.target)} reloaded`);
  }

  async #reload(signal: AbortSignal, hooks: LoadHooks | undefined): Promise<string | undefined> {
    const { target, onRunning, onCut, onWarning, memoryLimit } = this.options;
    const onReplaced = (workers: readonly number[]) => this.#hardStops?.replaced(workers);
    const timeoutMs = this.#timeout.ms;
    if ('socket' in target)
      return reloadBySocket(target, timeoutMs, signal, { hooks, onRunning, onReplaced, onCut, onWarning, memoryLimit });
    const run = (): Promise<void> =>
      'url' in target ? reloadByUrl(target.url, timeoutMs, signal) : reloadByCommand(target.command, timeoutMs, signal);
    await (hooks?.withRelease(run) ?? run());
    hooks?.onLoaded();
    return undefined;
  }
}
