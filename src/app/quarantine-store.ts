import { join } from 'node:path';
import type { Logger } from 'pino';
import type { ApiClient } from '../cluster/client/api-client.js';
import { QUARANTINE_SECRET } from '../install/manifest.js';
import type { StoredQuarantine } from '../render/protocol/objects.js';
import { readState, writeState } from '../reconcile/state-file.js';
import type { LeaderTasks } from './leader-tasks.js';

/** Accepted revisions of quarantined objects, kept so that cold, restarted and follower renders agree (docs/architecture.md#reconcile). */
export interface QuarantineStore {
  /** What was written last, by this process or one before. */
  read(): StoredQuarantine | undefined;
  /** `isLeader`: for whoever comes after this process too. */
  write(stored: StoredQuarantine, isLeader: boolean): void;
}

/**
 * For a thread that succeeds a lost one: what its own configuration has put aside, since one on trial may put other objects
 * aside. What is shared is for who has nothing yet.
 */
export function quarantineInMemory(shared?: QuarantineStore): QuarantineStore {
  let last: StoredQuarantine | undefined;
  return {
    read: () => last ?? shared?.read(),
    write: (stored, isLeader) => {
      last = stored;
      shared?.write(stored, isLeader);
    },
  };
}

/** Beside the output. */
export function quarantineBeside(output: string, log: Logger): QuarantineStore {
  const file = join(output, 'quarantine.json');
  let last: StoredQuarantine | undefined;
  let saved = '';
  return {
    read: () => last ?? (readState(file, log) as StoredQuarantine | undefined),
    write: (stored, isLeader) => {
      last = stored;
      // A follower leaves the file to the leader, whose output it may stand beside.
      if (!isLeader) return;
      const text = JSON.stringify(stored);
      if (text !== saved && writeState(file, stored, log)) saved = text;
    },
  };
}

/** In a Secret that all replicas read when they start, and the leader writes. Their output ends with their Pod. */
export async function quarantineInCluster(
  namespace: string,
  client: ApiClient,
  leaderTasks: Pick<LeaderTasks, 'eachTerm'>,
  log: Logger,
): Promise<QuarantineStore> {
  const { SharedRecord } = await import('../cluster/leader/shared-record.js');
  const title = 'quarantined objects';
  const record = new SharedRecord<StoredQuarantine>({
    client,
    namespace,
    name: QUARANTINE_SECRET,
    title,
    log,
    shrink: withoutLargest,
  });
  await record.read(AbortSignal.timeout(READ_MS));
  leaderTasks.eachTerm((term) => void record.lead(term));
  return { read: () => record.value, write: (stored, isLeader) => record.set(stored, isLeader) };
}

/** Drops the larger half of the entries of the namespace that takes the most room, so that other tenants keep theirs. */
export function withoutLargest({ entries }: StoredQuarantine): StoredQuarantine | undefined {
  const sized = entries.map((entry) => ({ entry, size: JSON.stringify(entry).length })).sort((a, b) => b.size - a.size);
  const totals = new Map<string, number>();
  for (const { entry, size } of sized) totals.set(entry.namespace, (totals.get(entry.namespace) ?? 0) + size);
  const [largest] = [...totals].sort(([, a], [, b]) => b - a);
  const own = sized.map(({ entry }) => entry).filter(({ namespace }) => namespace === largest?.[0]);
  const dropped = new Set(own.slice(0, Math.ceil(own.length / 2)));
  return dropped.size === 0 ? undefined : { entries: entries.filter((entry) => !dropped.has(entry)) };
}

const READ_MS = 10_000;
