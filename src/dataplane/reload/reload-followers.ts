import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { Followers, FollowerState } from '../follow/followers.js';
import type { Reloader } from './reload.js';

export interface FollowersReloaderOptions {
  readonly followers: Pick<Followers, 'ask'>;
  /** Digest of the occurrence that is published now. */
  readonly published: () => string | undefined;
  /** HAProxies that answer may take so long with it, milliseconds; 30,000 by default, as for a reload through the socket. */
  readonly timeoutMs?: number;
  /** The same for one that does not answer, or was too late the last time; 5,000 by default. */
  readonly lateMs?: number;
  /** Told at the end of each reload which version of HAProxy serves in which Pod, where that is known. */
  readonly onRunning?: (version: string, pod: string) => void;
  readonly log: Pick<Logger, 'info' | 'warn'>;
}

const TIMEOUT_MS = 30_000;
/** A container starts anew in it. Every publication waits so long while a HAProxy is out of reach. */
const LATE_MS = 5_000;
/** Most have taken it by the third question; who takes longer is asked less often. */
const PAUSE_MS = { first: 100, most: 1_000 } as const;

/**
 * HAProxies in other Pods reload by themselves when something is published (`rendergate follow`). A reload here is to learn
 * that all of them run it, so that the apply gate, the statuses and the log know what they know of a HAProxy beside the
 * server (decision 0024). Where nobody follows yet, what is published counts as in use, and the log says so.
 */
export class FollowersReloader implements Reloader {
  #waiting: Promise<void> | undefined;
  #wasLate = false;

  constructor(private readonly options: FollowersReloaderOptions) {}

  /** Those asked for while one runs are one with it: it is always about the newest publication. */
  reload(signal: AbortSignal = new AbortController().signal): Promise<void> {
    return (this.#waiting ??= this.#wait(signal).finally(() => (this.#waiting = undefined)));
  }

  async #wait(signal: AbortSignal): Promise<void> {
    const { followers, published } = this.options;
    let digest = published();
    let began = performance.now();
    for (let pauseMs: number = PAUSE_MS.first; ; pauseMs = Math.min(pauseMs * 2, PAUSE_MS.most)) {
      const states = await followers.ask(digest, signal);
      signal.throwIfAborted();
      const ms = performance.now() - began;
      const others = states.filter(({ kind }) => kind !== 'runs');
      if (digest !== published()) {
        digest = published();
        began = performance.now();
      } else if (others.length === 0 || ms >= this.#patienceMs(others)) {
        this.#tellVersions(states);
        return others.length === 0 ? this.#taken(states.length, ms) : this.#notTaken(others);
      }
      await delay(pauseMs, undefined, { signal });
    }
  }

  #patienceMs(others: readonly FollowerState[]): number {
    const { timeoutMs = TIMEOUT_MS, lateMs = LATE_MS } = this.options;
    if (others.every(({ kind }) => kind === 'refuses')) return 0;
    return others.some(({ kind }) => kind === 'takes') && !this.#wasLate ? timeoutMs : lateMs;
  }

  #tellVersions(states: readonly FollowerState[]): void {
    for (const { running } of states) if (running !== undefined) this.options.onRunning?.(running.version, running.pod);
  }

  #taken(followers: number, ms: number): void {
    const { log } = this.options;
    this.#wasLate = false;
    if (followers > 0) log.info({ followers, seconds: Math.round(ms) / 1000 }, 'HAProxy reloaded');
    else log.warn({ effect: 'the published configuration is treated as deployed' }, 'no HAProxy Pod is Ready yet');
  }

  #notTaken(others: readonly FollowerState[]): never {
    this.#wasLate = others.some(({ kind }) => kind === 'takes');
    throw new Error(problemOf(others));
  }
}

/** The first that says most; the same as long as nothing changes, so that it is told once. */
function problemOf(others: readonly FollowerState[]): string {
  const kinds = ['refuses', 'takes', 'silent'];
  const [first] = [...others].sort((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
  const more = others.length > 1 ? ` (and ${others.length - 1} more)` : '';
  return `${first?.problem ?? ''}${more}`;
}
