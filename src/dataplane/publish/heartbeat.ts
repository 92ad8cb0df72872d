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

/** A leader's word that a publication had the cluster's endpoints this long ago. */
export interface Confirmation {
  readonly digest: string;
  readonly ageMs: number;
}

/** The digest is empty unless the leader can vouch for a publication. */
export interface Heartbeat extends Confirmation {
  /** By the leader's clock. */
  readonly time: number;
}

export interface HeartbeatSecret {
  readonly data?: { readonly time?: string; readonly digest?: string; readonly ageMs?: string };
}

export function parseHeartbeat(secret: HeartbeatSecret | undefined): Heartbeat | undefined {
  const decode = (value: string): string => Buffer.from(value, 'base64').toString();
  // A heartbeat that release 0.3 stored has only the time.
  const { time = '', digest, ageMs = '' } = secret?.data ?? {};
  const written = Date.parse(decode(time));
  if (Number.isNaN(written)) return undefined;
  return { time: written, digest: decode(digest ?? ''), ageMs: Number(decode(ageMs)) || 0 };
}

export function heartbeatSecret(secret: string): string {
  return `${secret}-heartbeat`;
}

/**
 * Writes the time to a Secret beside the publication until the term ends. Followers without the stream need it to tell
 * a quiet cluster from a missing leader, since they may not read the Lease. Never rejects.
 */
export function sendHeartbeats(
  { namespace, secret, log, ...options }: SecretPublisherOptions,
  confirmation: () => Confirmation | undefined,
  term: AbortSignal,
): Promise<void> {
  const client = honorRetryAfter(options.client);
  const name = heartbeatSecret(secret);
  const logged = new LogDeduplicator();
  let sent = { digest: '', at: -Infinity };
  const sync = async (): Promise<number> => {
    const { digest = '', ageMs = 0 } = confirmation() ?? {};
    if (digest + sent.digest === '' && performance.now() < sent.at + HEARTBEAT_MS) return RECHECK_MS;
    const fields = {
      time: Buffer.from(new Date().toISOString()),
      digest: Buffer.from(digest),
      ageMs: Buffer.from(ageMs.toFixed()),
    };
    await replaceSecret(client, secretOf(namespace, name, fields), term);
    sent = { digest, at: performance.now() };
    logged.clear('failure');
    return digest === '' ? RECHECK_MS : HEARTBEAT_MS;
  };
  const onError = (error: unknown): void => {
    const problem = messageOf(error);
    const effect = 'proxies that are not connected report that there is no leader';
    if (logged.isNew('failure', problem)) log.warn({ secret: name, problem, effect }, 'cannot write the heartbeat');
  };
  return runSyncLoop({ changed: new Notifier(), sync, onError }, term);
}
