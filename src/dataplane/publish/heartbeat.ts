import { honorRetryAfter } from '../../cluster/client/retry-after.js';
import { replaceSecret, secretOf } from '../../cluster/leader/shared-record.js';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import { Notifier } from '../../util/notifier.js';
import { runSyncLoop } from '../../util/sync-loop.js';
import { messageOf } from '../../util/system-error.js';
import type { SecretPublisherOptions } from './secret-publisher.js';

export const HEARTBEAT_MS = 15_000;

export function heartbeatSecret(secret: string): string {
  return `${secret}-heartbeat`;
}

/**
 * Writes the time to a Secret beside the publication until the term ends, so that followers can tell a quiet cluster from
 * a missing leader. They may not read the Lease. Never rejects.
 */
export function sendHeartbeats(
  { namespace, secret, log, ...options }: SecretPublisherOptions,
  term: AbortSignal,
): Promise<void> {
  const client = honorRetryAfter(options.client);
  const name = heartbeatSecret(secret);
  const logged = new LogDeduplicator();
  const sync = async (): Promise<number> => {
    await replaceSecret(client, secretOf(namespace, name, 'time', Buffer.from(new Date().toISOString())), term);
    logged.clear('failure');
    return HEARTBEAT_MS;
  };
  const onError = (error: unknown): void => {
    const [problem, effect] = [messageOf(error), 'the proxies report that there is no leader'];
    if (logged.isNew('failure', problem)) log.warn({ secret: name, problem, effect }, 'cannot write the heartbeat');
  };
  return runSyncLoop({ changed: new Notifier(), sync, onError }, term);
}
