import type { Logger } from 'pino';
import { setLast } from '../../util/set-last.js';
import { type Confirmation, HEARTBEAT_MS } from '../publish/heartbeat.js';
import type { EndpointTable } from '../stream/endpoint-table.js';
import type { StorageState } from './storage-probe.js';
import type { ConfirmedPods } from './without-pod-addresses.js';

export interface ConfirmationOptions {
  /** An earlier follower of the same HAProxy was using all Pod addresses. */
  readonly wasConfirmed: boolean;
  /** `--confirm-timeout`. */
  readonly timeoutMs: number;
  /** The endpoints that a server with a live watch has now. Called only while no leader confirms the publication. */
  readonly endpoints: () => EndpointTable | undefined;
  /** Whether etcd answers through the API server. Called only while nobody confirms the addresses in use. */
  readonly storage: () => StorageState;
  readonly log: Pick<Logger, 'info' | 'warn'>;
}

/** How long a starting proxy that reaches no server waits for a heartbeat. */
const START_MS = HEARTBEAT_MS + 3_000;
/** The share of the timeout after which the other servers are asked. */
const LEADER_SHARE = 1 / 6;
const MAX_DIGESTS = 256;

export const WITHOUT_PODS = 'requests go to the cluster IPs of Services, and Services without one answer 503';

/**
 * Decides which Pod addresses of the publication a proxy may use, since other Pods may have them by now
 * (docs/concepts/proxy-updates.md#unconfirmed-endpoints). All times are by this process's monotonic clock.
 */
export class EndpointConfirmation {
  #pods: ConfirmedPods | undefined;
  #digest: string | undefined;
  /** When each recent publication was replaced here, and when a leader knew it to be current. Either can come first. */
  readonly #replacedAt = new Map<string, number>();
  readonly #currentAt = new Map<string, number>();
  /** When the publication here, or one before it, is last known to have been current. */
  #confirmedAt = -Infinity;
  #comparedAt = -Infinity;
  /** When this process last could not see the cluster work: at its start, after a pause, or while etcd was away. */
  #clusterUnseenAt = performance.now();
  #updatedAt = performance.now();
  #firstReceivedAt = Infinity;

  constructor(private readonly options: ConfirmationOptions) {
    if (options.wasConfirmed) this.#pods = 'all';
  }

  /** Undefined while a starting proxy waits. */
  get pods(): ConfirmedPods | undefined {
    return this.#pods;
  }

  received(digest: string): void {
    const now = performance.now();
    this.#firstReceivedAt = Math.min(this.#firstReceivedAt, now);
    if (this.#digest !== undefined) remember(this.#replacedAt, this.#digest, now);
    remember(this.#replacedAt, digest, Infinity);
    this.#digest = digest;
    this.#match(digest);
  }

  confirmed({ digest, ageMs }: Confirmation): void {
    remember(this.#currentAt, digest, performance.now() - ageMs);
    this.#match(digest);
  }

  /** Call after each of the above, and as time passes. */
  update(): void {
    const now = performance.now();
    // A process that was frozen has not yet read what the servers sent meanwhile.
    const wasPaused = now > this.#updatedAt + this.options.timeoutMs * LEADER_SHARE;
    if (wasPaused) this.#clusterUnseenAt = now;
    this.#updatedAt = now;

    const before = this.#pods;
    if (this.#digest !== undefined) this.#pods = this.#decide(now);
    this.#logChange(before, this.#pods);
  }

  /** A digest recurs when a change is undone. So a publication that this proxy has left counts only until it did. */
  #match(digest: string): void {
    const at = Math.min(this.#currentAt.get(digest) ?? -Infinity, this.#replacedAt.get(digest) ?? -Infinity);
    this.#confirmedAt = Math.max(this.#confirmedAt, at);
  }

  #decide(now: number): ConfirmedPods | undefined {
    const { timeoutMs, endpoints } = this.options;
    if (now < this.#confirmedAt + timeoutMs * LEADER_SHARE) return 'all';
    const table = endpoints();
    if (table !== undefined) {
      this.#comparedAt = now;
      return table;
    }
    return this.#decideAlone(now);
  }

  /** While the cluster cannot change, no other Pod can get an address, so that time does not count. */
  #decideAlone(now: number): ConfirmedPods | undefined {
    const { timeoutMs, storage } = this.options;
    const pods = this.#confirmedAt > Math.max(this.#comparedAt, now - timeoutMs) ? 'all' : this.#pods;
    if (pods === undefined) return now < this.#firstReceivedAt + START_MS ? undefined : 'none';
    if (pods === 'none') return pods;

    const state = storage();
    if (state === 'away') this.#clusterUnseenAt = now;
    const isOverdue = now >= Math.max(this.#confirmedAt, this.#comparedAt, this.#clusterUnseenAt) + timeoutMs;
    return isOverdue && state === 'working' ? 'none' : pods;
  }

  #logChange(before: ConfirmedPods | undefined, pods: ConfirmedPods | undefined): void {
    const { log } = this.options;
    if (pods === before) return;
    if (pods === 'none') {
      log.warn({ effect: WITHOUT_PODS, fix: 'check the server Pods' }, 'no leader confirms the endpoints');
    } else if (pods === 'all') {
      if (before !== undefined) log.info('a leader has confirmed the endpoints');
    } else if (typeof before !== 'object') {
      log.info({ effect: 'withdrawn addresses are disabled' }, "comparing the endpoints with a server's watch");
    }
  }
}

function remember(times: Map<string, number>, digest: string, at: number): void {
  setLast(times, digest, at);
  const [oldest] = times.keys();
  if (oldest !== undefined && times.size > MAX_DIGESTS) times.delete(oldest);
}
