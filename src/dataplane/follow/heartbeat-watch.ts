import { followObject } from '../../cluster/watch/follow-object.js';
import type { Reflector } from '../../cluster/watch/reflector.js';
import { type Heartbeat, heartbeatSecret, type HeartbeatSecret, parseHeartbeat } from '../publish/heartbeat.js';
import type { PublishedSecrets } from './secret-source.js';

export interface HeartbeatWatchOptions extends PublishedSecrets {
  /** Not called for what the first read finds, which may be long past. */
  readonly onHeartbeat: (heartbeat: Heartbeat) => void;
}

/** Follows the leader's heartbeat. */
export class HeartbeatWatch {
  readonly reflector: Reflector;
  /** When the last one was written, by this process's monotonic clock. */
  seenAt = -Infinity;
  #isRead = false;
  /** The time in the last heartbeat, by the leader's clock. */
  #written: number | undefined;

  constructor(private readonly options: HeartbeatWatchOptions) {
    const { client, namespace, secret, log } = options;
    this.reflector = followObject<HeartbeatSecret>({
      client,
      log,
      untilListed: 'this follower cannot tell whether there is a leader',
      object: { apiVersion: 'v1', kind: 'Secret', resource: 'secrets', name: heartbeatSecret(secret), namespace },
      onObject: (object) => this.#observe(parseHeartbeat(object)),
    });
  }

  /** A heartbeat that follows an older one counts from its arrival, because clocks differ. Any other may be long past. */
  #observe(heartbeat: Heartbeat | undefined): void {
    const isNew = this.#isRead;
    this.#isRead = true;
    if (heartbeat === undefined || heartbeat.time === this.#written) return;
    if (isNew) this.options.onHeartbeat(heartbeat);
    const { time } = heartbeat;
    this.seenAt = performance.now() - (time > (this.#written ?? Infinity) ? 0 : Math.max(0, Date.now() - time));
    this.#written = time;
  }
}
