import { followObject } from '../../cluster/watch/follow-object.js';
import type { Reflector } from '../../cluster/watch/reflector.js';
import { HEARTBEAT_MS, heartbeatSecret } from '../publish/heartbeat.js';
import type { OccurrenceFollowerOptions } from './occurrence-follower.js';

/** Longer than a failover after a crash. */
const SILENT_SECONDS = (4 * HEARTBEAT_MS) / 1000;

/** Follows the leader's heartbeat. */
export class LeaderWatch {
  readonly reflector: Reflector;
  /** The time in the last heartbeat, by the leader's clock. */
  #written: number | undefined;
  #seenAt: number | undefined;

  constructor({ client, namespace, secret, log }: Omit<OccurrenceFollowerOptions, 'apply'>) {
    this.reflector = followObject<{ readonly data?: { readonly time?: string } }>({
      ...{ client, log, untilListed: 'this proxy cannot tell whether there is a leader' },
      object: { apiVersion: 'v1', kind: 'Secret', resource: 'secrets', name: heartbeatSecret(secret), namespace },
      onObject: (object) => this.#observe(Date.parse(Buffer.from(object?.data?.time ?? '', 'base64').toString())),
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

  /** A heartbeat that follows an older one counts from its arrival, because clocks differ. Any other may be long past. */
  #observe(written: number): void {
    if (Number.isNaN(written) || written === this.#written) return;
    const ageMs = written > (this.#written ?? Infinity) ? 0 : Math.max(0, Date.now() - written);
    this.#written = written;
    this.#seenAt = performance.now() - ageMs;
  }
}
