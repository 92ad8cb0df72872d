import { honorRetryAfter } from '../../cluster/client/retry-after.js';
import { replaceSecret, secretOf } from '../../cluster/leader/shared-record.js';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import { Notifier } from '../../util/notifier.js';
import { runSyncLoop } from '../../util/sync-loop.js';
import { messageOf } from '../../util/system-error.js';
import type { SecretPublisherOptions } from './secret-publisher.js';

export const HEARTBEAT_MS = 5_000;
/** A leader that cannot vouch for its publication looks this often, so that the proxies learn at once when it can. */
const RECHECK_MS = 200;
/** The interval while a starting proxy waits for a heartbeat. */
const AWAITED_MS = 250;

export interface Heartbeat {
  /** By the leader's clock. */
  readonly time: number;
  /** Of the publication, if it has the current endpoints, and otherwise empty. Release 0.3 does not write it. */
  readonly digest: string | undefined;
}

/** Whether a proxy waits for a heartbeat. */
export interface HeartbeatDemand {
  readonly isAwaited: boolean;
  /** Notified when one starts to wait. */
  readonly changed: Notifier;
}

export interface HeartbeatSecret {
  readonly data?: { readonly time?: string; readonly digest?: string };
}

export function parseHeartbeat(secret: HeartbeatSecret | undefined): Heartbeat | undefined {
  const decode = (value: string): string => Buffer.from(value, 'base64').toString();
  const { time = '', digest } = secret?.data ?? {};
  const written = Date.parse(decode(time));
  return Number.isNaN(written) ? undefined : { time: written, digest: digest === undefined ? digest : decode(digest) };
}

export function heartbeatSecret(secret: string): string {
  return `${secret}-heartbeat`;
}

/**
 * Writes the time to a Secret beside the publication until the term ends, so that followers can tell a quiet cluster from
 * a missing leader. They may not read the Lease. Never rejects.
 */
export function sendHeartbeats(
  { namespace, secret, log, ...options }: SecretPublisherOptions,
  currentDigest: () => string | undefined,
  term: AbortSignal,
  demand: HeartbeatDemand = { isAwaited: false, changed: new Notifier() },
): Promise<void> {
  const client = honorRetryAfter(options.client);
  const name = heartbeatSecret(secret);
  const logged = new LogDeduplicator();
  let sent = { digest: '', at: -Infinity };
  const sync = async (): Promise<number> => {
    const digest = currentDigest() ?? '';
    if (digest + sent.digest === '' && performance.now() < sent.at + HEARTBEAT_MS) return RECHECK_MS;
    const fields = { time: Buffer.from(new Date().toISOString()), digest: Buffer.from(digest) };
    await replaceSecret(client, secretOf(namespace, name, fields), term);
    sent = { digest, at: performance.now() };
    logged.clear('failure');
    if (digest === '') return RECHECK_MS;
    return demand.isAwaited ? AWAITED_MS : HEARTBEAT_MS;
  };
  const onError = (error: unknown): void => {
    const [problem, effect] = [messageOf(error), 'the proxies report that there is no leader'];
    if (logged.isNew('failure', problem)) log.warn({ secret: name, problem, effect }, 'cannot write the heartbeat');
  };
  return runSyncLoop({ changed: demand.changed, sync, onError }, term);
}
