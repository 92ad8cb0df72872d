import { setTimeout as delay } from 'node:timers/promises';
import { orTimeout } from '../../util/limited-signal.js';
import { printableText, splitMessages } from '../../check/messages/checker-messages.js';
import { filterMessage } from '../../check/messages/message-filter.js';
import { systemErrorCode } from '../../util/system-error.js';
import { finishReload, prepareReload } from '../handover/prepare-reload.js';
import { startHandover } from '../handover/request-handover.js';
import type { LoadHooks } from './loading-release.js';
import { askMaster, type MasterState, type MasterTarget, parseProcesses } from './master-socket.js';
import { type CutConnections, endOldWorkers } from './old-workers.js';
import { ReloadError, ReloadTimeoutError, unreachable } from './reload-error.js';

/** A loading master queues the command, so polling matters only while the master is away. */
const POLL_MS = 50;
/** Endpoint changes wait until the master is back. */
const RETURN_POLL_MS = 10;

/** From 3.1 on, a master answers while it is loading, for example just after its start. */
const IS_LOADING = /^Success=0\s+--\s+Another reload is still in progress/;
/** The response on a socket with too low a level. From 3.1 on, every command gets it. */
const DENIED = 'Permission denied';

const SEE_LOG = "see HAProxy's own log for the cause";

export interface ReloadListeners {
  readonly hooks?: LoadHooks | undefined;
  readonly onRunning?: ((version: string) => void) | undefined;
  /** A reload succeeded. These workers served until then and still have connections. */
  readonly onReplaced?: (workers: readonly number[]) => Promise<void> | undefined;
  readonly onWarning?: ((problem: string) => void) | undefined;
  readonly onCut?: ((cut: CutConnections) => void) | undefined;
  readonly memoryLimit?: (() => number | undefined) | undefined;
}

/**
 * Asks an HAProxy master (2.6 or newer) to reload, and verifies the result. 2.6 re-executes itself and closes the
 * connection without a response. From 2.7 on, it answers `Success=1` or `Success=0` with its startup messages. If the
 * configuration is rejected, the master counts a failed reload and the old workers continue.
 * Resolves with the version of the new workers, or rejects with ReloadError within `timeoutMs`. In both cases it first
 * calls `onRunning` with the running version, if that is known.
 */
export async function reloadBySocket(
  target: MasterTarget,
  timeoutMs: number,
  signal: AbortSignal,
  listeners: ReloadListeners = {},
): Promise<string | undefined> {
  const stop = orTimeout(signal, timeoutMs);
  const attempt = new MasterReload(target, stop, listeners);
  try {
    return await attempt.reload();
  } catch (error) {
    if (!stop.aborted) throw error;
    throw signal.aborted ? canceledError() : attempt.timeoutError(timeoutMs);
  } finally {
    await finishReload(target);
    if (attempt.version !== undefined) listeners.onRunning?.(attempt.version);
  }
}

/** One reload of one master. */
class MasterReload {
  /** The version of the current workers, as the master last reported it. */
  version: string | undefined;
  #isRequested = false;
  /** The error of the last `show proc`, if it failed. */
  #lastError: unknown;

  constructor(
    private readonly target: MasterTarget,
    private readonly signal: AbortSignal,
    private readonly listeners: ReloadListeners,
  ) {}

  get #path(): string {
    return this.target.socket;
  }

  async reload(): Promise<string | undefined> {
    for (;;) {
      const before = await this.#stateBefore();
      const problem = await prepareReload(this.target, this.signal);
      this.#isRequested = true;
      const answer = await this.#request(before);
      if (!IS_LOADING.test(printableText(answer))) {
        if (problem !== undefined) this.listeners.onWarning?.(problem);
        refuseFailure(answer);
        const after = await this.#outcome(before);
        if (hasRestarted(before, after)) continue;
        this.listeners.hooks?.onLoaded();
        const { oldWorkers, version } = after;
        const warning = await startHandover(this.#path, oldWorkers, this.signal);
        if (warning !== undefined) this.listeners.onWarning?.(warning);
        await this.listeners.onReplaced?.(before.workers.filter((worker) => oldWorkers.includes(worker)));
        const cuts = await endOldWorkers(this.target, oldWorkers, this.signal, this.listeners.memoryLimit?.());
        for (const cut of cuts) this.listeners.onCut?.(cut);
        return version;
      }
      await delay(POLL_MS, undefined, { signal: this.signal });
    }
  }

  /** Sends `reload`, and resolves with the answer. */
  async #request(before: MasterState): Promise<Buffer> {
    const { hooks } = this.listeners;
    const send = (): Promise<Buffer> => askMaster(this.#path, 'reload', this.signal);
    if (hooks === undefined) return send();
    const { answer } = await hooks.withRelease(async () => {
      const sent = send();
      await this.#untilBack(before, sent);
      return { answer: sent };
    });
    return answer;
  }

  /**
   * A master that answers again has re-executed itself and entered the release. From 3.1 on, its new worker is then
   * still loading. An older master first loads the configuration itself.
   */
  async #untilBack(before: MasterState, answer: Promise<Buffer>): Promise<void> {
    // HAProxy 2.6 closes the connection as the reload begins, so an empty answer tells nothing.
    let hasEnded = false;
    answer.then(
      (text) => (hasEnded = text.length > 0),
      () => (hasEnded = true),
    );
    for (;;) {
      await delay(RETURN_POLL_MS, undefined, { signal: this.signal });
      if (hasEnded) return;
      const state = await this.#stateAfter();
      if (state !== undefined && (state.reloads > before.reloads || hasRestarted(before, state))) return;
    }
  }

  /**
   * An empty response means that the master is busy with another reload. Any other unknown one is from another program.
   */
  async #stateBefore(): Promise<MasterState> {
    for (;;) {
      const answer = await askMaster(this.#path, 'show proc', this.signal).catch((error: unknown) => {
        if (this.signal.aborted) throw error;
        throw unreachable(this.#path, error);
      });
      const text = printableText(answer);
      const state = this.#stateIn(text);
      if (state !== undefined) return state;
      if (text.startsWith(DENIED)) throw denied(text);
      if (text.trim() !== '') throw notTheMaster(this.#path);
      await delay(POLL_MS, undefined, { signal: this.signal });
    }
  }

  async #outcome(before: MasterState): Promise<MasterState> {
    for (;;) {
      const state = await this.#stateAfter();
      if (state !== undefined && hasRestarted(before, state)) return state;
      if (state !== undefined && state.reloads > before.reloads) {
        if (state.failed > 0) throw new ReloadError('it rejected the published configuration', SEE_LOG);
        if (state.workers.some((worker) => !before.workers.includes(worker))) return state;
      }
      await delay(POLL_MS, undefined, { signal: this.signal });
    }
  }

  /** The master may be unreachable for a while, as it re-executes or a supervisor restarts it. */
  async #stateAfter(): Promise<MasterState | undefined> {
    try {
      const answer = await askMaster(this.#path, 'show proc', this.signal);
      this.#lastError = undefined;
      return this.#stateIn(printableText(answer));
    } catch (error) {
      if (this.signal.aborted) throw error;
      this.#lastError = error;
      return undefined;
    }
  }

  #stateIn(text: string): MasterState | undefined {
    const state = parseProcesses(text);
    this.version = state?.version ?? this.version;
    return state;
  }

  timeoutError(timeoutMs: number): ReloadError {
    if (!this.#isRequested)
      return new ReloadError(`its master did not answer within ${timeoutMs} ms: ${this.#path}`, SEE_LOG);
    const gone = `its master disconnected and did not come back within ${timeoutMs} ms (${systemErrorCode(this.#lastError)})`;
    if (this.#lastError !== undefined)
      return new ReloadError(gone, `start it with absolute paths (-C, -f), ${SEE_LOG}`, 'exited');
    return new ReloadTimeoutError(`it did not finish loading within ${timeoutMs} ms`, SEE_LOG);
  }
}

/** A new master may run the fallback configuration. In a container it can have the same PID as before. */
function hasRestarted(before: MasterState, now: MasterState): boolean {
  return now.pid !== before.pid || now.reloads < before.reloads;
}

/** Any response other than success or none is a refusal: `Success=0` with startup messages, or `Permission denied`. */
function refuseFailure(answer: Buffer): void {
  const text = printableText(answer).trim();
  if (text === '' || /^Success=1\b/.test(text)) return;
  if (!/^Success=0\b/.test(text)) throw denied(text);
  const alerts = splitMessages(answer).filter(({ severity }) => severity === 'alert');
  const detail = shown(alerts.map((alert) => alert.text).join('; '));
  throw new ReloadError(`it rejected the published configuration${detail === '' ? '' : `: ${detail}`}`, SEE_LOG);
}

function denied(text: string): ReloadError {
  const fix = 'give the socket the level admin, which it has by default';
  return new ReloadError(`its master refuses the command: ${shown(text.split('\n')[0] ?? '')}`, fix);
}

/** Keeps only HAProxy's own words, because it quotes configuration lines, which may contain secrets. */
function shown(text: string): string {
  return filterMessage(text, { lines: [], fileNamed: () => undefined, sensitive: false, foreign: false });
}

function notTheMaster(path: string): ReloadError {
  const fix = 'give the path of the master socket (-S), not of a stats socket; HAProxy 2.6 or newer is needed';
  return new ReloadError(`${path} is not an HAProxy master socket`, fix);
}

function canceledError(): ReloadError {
  return new ReloadError('the reload was canceled', 'reload it manually if needed', 'unknown');
}
