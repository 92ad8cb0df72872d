import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { NAME } from '../../install/manifest.js';
import type { Metrics } from '../../server/metrics.js';
import { ownName } from '../../util/own-namespace.js';
import { ownPod } from '../cluster-reports.js';

export interface ConfigEvents {
  rejected(note: string): void;
  close(): void;
}

/** Each replica writes these itself, because a replica that has just started may refuse what the leader runs. */
export async function openConfigEvents(
  client: ApiClient | undefined,
  namespace: string,
  metrics: Pick<Metrics, 'recordClusterWrite'>,
  log: Logger,
): Promise<ConfigEvents> {
  if (client === undefined) return { rejected: () => undefined, close: () => undefined };
  const { EventWriter } = await import('../../cluster/status/event-writer.js');
  const onResult = (result: string): void => metrics.recordClusterWrite('event', result);
  const events = new EventWriter({ client, log, instance: ownName(), onResult });
  const closing = new AbortController();
  void events.lead(closing.signal);
  const regarding = ownPod(namespace) ?? { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', namespace, name: NAME };
  return {
    rejected: (note) => events.record([{ regarding, type: 'Warning', reason: 'ConfigRejected', note }], 'occurred'),
    close: () => closing.abort(),
  };
}
