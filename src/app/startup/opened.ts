import type { ApiClient } from '../../cluster/client/api-client.js';
import type { Siblings } from '../../cluster/leader/siblings.js';
import type { HealthCheck } from '../../server/contract.js';
import type { HealthServer, RunningServer } from '../../server/https-server.js';
import type { LeaderTasks } from '../leader-tasks.js';
import type { Iterations } from '../iterations/iterations.js';
import type { ReviewReports } from '../review-reports.js';

/** What is open of a service: more and more while it starts, which takes as long as there is no certificate. */
export interface Opened {
  client?: ApiClient | undefined;
  leaderTasks?: LeaderTasks;
  siblings?: Siblings | undefined;
  health?: HealthServer;
  iterations?: Iterations;
  server?: RunningServer;
  reports?: ReviewReports;
  /** Timers and watches of files. */
  readonly watches: { close(): void }[];
}

/** Ends all of it in order, however far the start has come. */
export async function closeOpened(opened: Opened): Promise<void> {
  const { watches, server, reports, siblings, leaderTasks, iterations, client, health } = opened;
  for (const watch of watches) watch.close();
  await server?.close();
  reports?.flush();
  siblings?.close();
  // While the API server can still be called.
  await leaderTasks?.close();
  await iterations?.close();
  await client?.close();
  await health?.close();
}

/** Of /readyz before there is anything to tell. */
export const STARTING: readonly HealthCheck[] = [
  { name: 'start', check: () => ({ ok: false, reason: 'the process has just started; nothing is served yet' }) },
];

/** Entries of /readyz until HTTPS is served: what it waits for, and what may be in the way of that. */
export function startChecks(iterations: Iterations, leaderTasks: LeaderTasks): readonly HealthCheck[] {
  const problems = (): readonly string[] => iterations.current?.cluster.problems ?? [];
  const certificate = (): string => leaderTasks.certificate?.whyNone ?? 'it is being loaded';
  return [
    {
      name: 'certificate',
      check: () => ({ ok: false, reason: `no certificate yet, so HTTPS is not served: ${certificate()}` }),
    },
    {
      name: 'sources',
      check: () => (problems().length === 0 ? { ok: true } : { ok: false, reason: problems().join('; ') }),
    },
    ...iterations.checks,
    ...leaderTasks.checks,
  ];
}
