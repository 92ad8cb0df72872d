import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { AdaptiveTimeout } from '../../util/adaptive-timeout.js';
import { Backoff } from '../../util/backoff.js';
import { Notifier } from '../../util/notifier.js';
import type { Followers, FollowerState } from '../follow/followers.js';
import type { Reloader } from './reload.js';

export interface FollowersReloaderOptions {
  readonly followers: Pick<Followers, 'ask'>;
  /** Digest of the occurrence that is published now. */
  readonly published: () => string | undefined;
  /** Notified when a follower comes, goes or reports. */
  readonly changed?: Notifier;
  /** The minimum timeout for a follower to fetch it, 30 s by default. It grows when followers need longer. */
  readonly timeoutMs?: number;
  /** How long to wait for a follower that does not answer, 5 s by default. */
  readonly lateMs?: number;
  /** Called after each reload with the HAProxy version of each Pod that reports one. */
  readonly onRunning?: (version: string, pod: string) => void;
  readonly log: Pick<Logger, 'info' | 'warn'>;
}

const TIMEOUT_MS = 30_000;
/** Long enough for a container to restart. */
const LATE_MS = 5_000;
/** For followers without the stream. Most have reloaded by the third poll. Slower ones are polled less often. */
const POLLING = { firstMs: 100, maxMs: 1_000 };
/** Collects reports, or each of hundreds of followers would cause a pass over all of them. */
const BATCH_MS = 25;

/**
 * HAProxies in other Pods reload themselves after each publication (`rendergate follow`). So a reload here only waits
 * until all of them run it, and applying and statuses work as they do with a local HAProxy
 * (docs/internals/architecture.md#rollout). Without any follower, the publication counts as deployed, with a warning.
 */
export class FollowersReloader implements Reloader {
  #waiting: Promise<void> | undefined;
  /** The occurrence that the current wait began with, and those published since. */
  readonly #awaited: { readonly occurrence: string; readonly digest: string | undefined }[] = [];
  #running: string | undefined;
  readonly #timeout: AdaptiveTimeout;
  readonly isAsynchronous = true;
  readonly batchesReloads = true;

  constructor(private readonly options: FollowersReloaderOptions) {
    this.#timeout = new AdaptiveTimeout(options.timeoutMs ?? TIMEOUT_MS);
  }

  /** The occurrence that the slowest follower has reached. */
  get running(): string | undefined {
    return this.#running;
  }

  async publish<T>(occurrence: string, write: () => Promise<T>): Promise<T> {
    const written = await write();
    this.#awaited.push({ occurrence, digest: this.options.published() });
    return written;
  }

  /** Later publications do not extend the wait: under constant change, followers may never all run the newest one. */
  reload(signal: AbortSignal = new AbortController().signal): Promise<void> {
    return (this.#waiting ??= this.#wait(signal).finally(() => (this.#waiting = undefined)));
  }

  async #wait(signal: AbortSignal): Promise<void> {
    this.#awaited.splice(0, this.#awaited.length - 1);
    const digests = () => this.#awaited.map(({ digest }) => digest);
    const { changed = new Notifier() } = this.options;
    const began = performance.now();
    let progressAt = began;
    for (const backoff = new Backoff(POLLING); ;) {
      const states = await this.options.followers.ask(digests, signal);
      signal.throwIfAborted();
      const now = performance.now();
      const others = states.filter(({ kind }) => kind !== 'runs');
      // A follower bounds its own reloads and reports their failure.
      if (others.some(({ kind }) => kind === 'reloads')) progressAt = now;
      else if (now - progressAt >= this.#timeoutFor(others)) {
        this.#reportVersions(states);
        return others.length === 0 ? this.#succeed(states, now - began) : this.#fail(others);
      }
      await changed.wait(backoff.next(), signal);
      await delay(BATCH_MS, undefined, { signal });
    }
  }

  #timeoutFor(others: readonly FollowerState[]): number {
    if (others.every(({ kind }) => kind === 'refuses')) return 0;
    return others.some(({ kind }) => kind === 'takes') ? this.#timeout.ms : (this.options.lateMs ?? LATE_MS);
  }

  #reportVersions(states: readonly FollowerState[]): void {
    for (const { running } of states) if (running !== undefined) this.options.onRunning?.(running.version, running.pod);
  }

  #succeed(states: readonly FollowerState[], ms: number): void {
    const { log } = this.options;
    const followers = states.length;
    const slowest = Math.min(this.#awaited.length - 1, ...states.map(({ position = 0 }) => position));
    this.#running = this.#awaited[slowest]?.occurrence;
    this.#timeout.succeeded(ms);
    if (followers > 0) log.info({ followers, seconds: Math.round(ms) / 1000 }, 'all proxies updated');
    else log.warn({ effect: 'the published configuration is treated as deployed' }, 'no HAProxy Pod is Ready yet');
  }

  #fail(others: readonly FollowerState[]): never {
    if (others.some(({ kind }) => kind === 'takes')) this.#timeout.expired();
    throw new Error(problemOf(others));
  }
}

/** The most informative problem. The choice is stable, so that an unchanged problem is logged once. */
function problemOf(others: readonly FollowerState[]): string {
  const kinds = ['refuses', 'takes', 'silent'];
  const [first] = [...others].sort((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
  const more = others.length > 1 ? ` (and ${others.length - 1} more)` : '';
  return `${first?.problem ?? ''}${more}`;
}
