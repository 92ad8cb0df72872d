import type { Logger } from 'pino';
import { AdaptiveTimeout } from '../../util/adaptive-timeout.js';
import type { MasterTarget } from './master-socket.js';
import { reloadByCommand } from './reload-command.js';
import { ReloadTimeoutError } from './reload-error.js';
import { reloadBySocket } from './reload-socket.js';

export { ReloadError } from './reload-error.js';

/** How the HAProxy is reached: its master, or the words of a command, which no shell gets to see. */
export type ReloadTarget = MasterTarget | { readonly command: readonly string[] };

export interface ReloaderOptions {
  readonly target: ReloadTarget;
  /** Minimum timeout of one reload, 30 s by default. It grows when HAProxy needs longer to load. */
  readonly timeoutMs?: number;
  readonly log: Pick<Logger, 'info'>;
  /** Told with each reload through the socket, also one that fails, which version of HAProxy serves: `2.6.12-1+deb12u4`. */
  readonly onRunning?: (version: string) => void;
}

export interface Reloader {
  /**
   * Makes HAProxy take what is published, and resolves when a worker with it has started. Reloads are done one after the
   * other; those asked for while one runs become one more together, with the signal of the first of them. Rejects with an
   * error that says in one line why, what follows and what to do (docs/architecture.md#reconcile).
   */
  reload(signal?: AbortSignal): Promise<void>;
}

export function createReloader(options: ReloaderOptions): Reloader {
  return new SerialReloader(options);
}

const TIMEOUT_MS = 30_000;

class SerialReloader implements Reloader {
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;
  readonly #timeout: AdaptiveTimeout;

  constructor(private readonly options: ReloaderOptions) {
    this.#timeout = new AdaptiveTimeout(options.timeoutMs ?? TIMEOUT_MS);
  }

  reload(signal: AbortSignal = new AbortController().signal): Promise<void> {
    if (this.#running === undefined && this.#next === undefined) return this.#start(signal);
    this.#next ??= Promise.allSettled([this.#running]).then(() => {
      this.#next = undefined;
      return this.#start(signal);
    });
    return this.#next;
  }

  #start(signal: AbortSignal): Promise<void> {
    this.#running = this.#timed(signal).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async #timed(signal: AbortSignal): Promise<void> {
    const started = performance.now();
    const version = await this.#reload(signal).catch((error: unknown) => {
      if (error instanceof ReloadTimeoutError) this.#timeout.expired();
      throw error;
    });
    const durationMs = performance.now() - started;
    this.#timeout.succeeded(durationMs);
    const seconds = Math.round(durationMs) / 1000;
    this.options.log.info({ seconds, version }, 'HAProxy reloaded');
  }

  async #reload(signal: AbortSignal): Promise<string | undefined> {
    const { target, onRunning } = this.options;
    const timeoutMs = this.#timeout.ms;
    if ('socket' in target) return reloadBySocket(target, timeoutMs, signal, onRunning);
    await reloadByCommand(target.command, timeoutMs, signal);
    return undefined;
  }
}
