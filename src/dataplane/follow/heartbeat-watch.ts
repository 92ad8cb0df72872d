import { ApiError } from '../../cluster/client/api-error.js';
import { followObject } from '../../cluster/watch/follow-object.js';
import type { Reflector } from '../../cluster/watch/reflector.js';
import {
  type Heartbeat,
  HEARTBEAT_MS,
  heartbeatSecret,
  type HeartbeatSecret,
  parseHeartbeat,
} from '../publish/heartbeat.js';
import type { OccurrenceFollowerOptions } from './occurrence-follower.js';

export interface LeaderWatchOptions extends Pick<OccurrenceFollowerOptions, 'client' | 'namespace' | 'secret' | 'log'> {
  /** `isNew`: it is not what the first read found. */
  readonly onHeartbeat: (heartbeat: Heartbeat | undefined, isNew: boolean) => void;
}

/** Longer than a failover after a crash. */
const SILENT_SECONDS = 60;

/** Follows the leader's heartbeat. */
export class LeaderWatch {
  readonly reflector: Reflector;
  #isRead = false;
  /** The time in the last heartbeat, by the leader's clock. */
  #written: number | undefined;
  #seenAt: number | undefined;

  constructor(private readonly options: LeaderWatchOptions) {
    const { client, namespace, secret, log } = options;
    this.reflector = followObject<HeartbeatSecret>({
      ...{ client, log, untilListed: 'this proxy cannot tell whether there is a leader' },
      object: { apiVersion: 'v1', kind: 'Secret', resource: 'secrets', name: heartbeatSecret(secret), namespace },
      onObject: (object) => this.#observe(parseHeartbeat(object)),
    });
  }

  /** Undefined before the first heartbeat. Servers of earlier releases send none. */
  get secondsSinceSeen(): number | undefined {
    return this.#seenAt === undefined ? undefined : (performance.now() - this.#seenAt) / 1000;
  }

  get problem(): string | undefined {
    const seconds = Math.floor(this.secondsSinceSeen ?? 0);
    if (seconds < SILENT_SECONDS) return undefined;
    return `no leader was seen for ${seconds} s, so routes, endpoints and certificates are frozen; check the server Pods`;
  }

  /** Whether the API server answers. A watch can be silent for minutes before it notices that it does not. */
  async probe(): Promise<boolean> {
    const { client, namespace, secret } = this.options;
    const path = `/api/v1/namespaces/${namespace}/secrets/${heartbeatSecret(secret)}`;
    try {
      this.#observe(parseHeartbeat(await client.json({ path, signal: AbortSignal.timeout(HEARTBEAT_MS) })));
      return true;
    } catch (error) {
      return error instanceof ApiError && error.status < 429;
    }
  }

  /** A heartbeat that follows an older one counts from its arrival, because clocks differ. Any other may be long past. */
  #observe(heartbeat: Heartbeat | undefined): void {
    const isNew = this.#isRead;
    if (isNew && (heartbeat === undefined || heartbeat.time === this.#written)) return;
    this.#isRead = true;
    this.options.onHeartbeat(heartbeat, isNew);
    if (heartbeat === undefined) return;
    const { time } = heartbeat;
    this.#seenAt = performance.now() - (time > (this.#written ?? Infinity) ? 0 : Math.max(0, Date.now() - time));
    this.#written = time;
  }
}
