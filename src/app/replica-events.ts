import type { Logger } from 'pino';
import { DUE_TO_LOAD } from '../admission/retry-delays.js';
import type { ReviewRecord } from '../admission/review-record.js';
import type { ApiClient } from '../cluster/client/api-client.js';
import { DENIED, denialNote } from '../cluster/status/denial-event.js';
import type { ClusterEvent, Regarding } from '../cluster/status/event-text.js';
import { NAME } from '../install/manifest.js';
import type { Metrics } from '../server/metrics.js';
import { ownName } from '../util/own-namespace.js';
import { ownPod } from './cluster-reports.js';

const MAX_FIELD = 1_024;

export interface ReplicaEvents {
  rejected(note: string): void;
  reviewed(record: ReviewRecord): void;
  close(): void;
}

/**
 * The Events that each replica writes itself, because the leader does not know of them. They are in the install's
 * namespace, so tenants cannot read each other's denials.
 */
export async function openReplicaEvents(
  client: ApiClient | undefined,
  namespace: string,
  metrics: Pick<Metrics, 'recordClusterWrite'>,
  log: Logger,
): Promise<ReplicaEvents> {
  if (client === undefined) return { rejected: () => undefined, reviewed: () => undefined, close: () => undefined };
  const { EventWriter } = await import('../cluster/status/event-writer.js');
  const onResult = (result: string): void => metrics.recordClusterWrite('event', result);
  const events = new EventWriter({ client, log, instance: ownName(), namespace, onResult });
  const closing = new AbortController();
  void events.lead(closing.signal);
  const regarding = ownPod(namespace) ?? { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', namespace, name: NAME };
  return {
    rejected: (note) => events.record([{ regarding, type: 'Warning', reason: 'ConfigRejected', note }], 'occurred'),
    reviewed: (record) => events.record(denialEvents(record, regarding), 'occurred'),
    close: () => closing.abort(),
  };
}

/** A dry run must have no side effect. A review that load has put off is no denial: its client tries again. */
function denialEvents(
  { verdict, reason, dryRun, user, operation, subject, message }: ReviewRecord,
  self: Regarding,
): ClusterEvent[] {
  if (verdict === 'allowed' || dryRun || subject === undefined) return [];
  if (DUE_TO_LOAD.has(reason) || reason === 'continuing') return [];
  const { kind, namespace, name } = subject;
  // No API server sends such a request, and queued Events must stay small.
  if ([kind, namespace, name, user, operation].some(({ length }) => length > MAX_FIELD)) return [];
  const object = `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`;
  // More people may read Events than Secrets, and a message may quote what is wrong.
  const shown = kind === 'Secret' ? 'see the rendergate log for the cause' : message.replace(/\n.*/s, '');
  const note = denialNote({ user, operation, object, message: shown });
  // The API server takes Events about cluster-scoped objects only in `default`.
  return [
    { regarding: namespace === '' ? self : { apiVersion: '', ...subject }, type: 'Warning', reason: DENIED, note },
  ];
}
