import type { ApiClient } from '../../cluster/client/api-client.js';
import type { Siblings } from '../../cluster/leader/siblings.js';
import type { HealthCheck } from '../../server/contract.js';
import type { HealthServer, RunningServer } from '../../server/https-server.js';
import type { FollowedConfig } from '../iterations/followed-config.js';
import type { LeaderTasks } from '../leader-tasks.js';
import type { ReviewReports } from '../review-reports.js';

/** The parts of a service that are open so far. Startup can wait indefinitely for a certificate. */
export interface Opened {
  client?: ApiClient | undefined;
  leaderTasks?: LeaderTasks;
  siblings?: Siblings | undefined;
  health?: HealthServer;
  iterations?: FollowedConfig;
  server?: RunningServer;
  reports?: ReviewReports;
  /** Timers and watches of files. */
  readonly watches: { close(): void }[];
}

/** Closes the parts in order, however far startup has come. */
export async function closeOpened(opened: Opened): Promise<void> {
  const { watches, server, reports, siblings, leaderTasks, iterations, client, health } = opened;
  for (const watch of watches) watch.close();
  await server?.close();
  reports?.flush();
  siblings?.close();
  // These two still need the API client.
  await leaderTasks?.close();
  await iterations?.close();
  await client?.close();
  await health?.close();
}

/** The entries of /readyz until the configuration is opened. */
export const STARTING: readonly HealthCheck[] = [
  { name: 'start', check: () => ({ ok: false, reason: 'the process has just started; nothing is served yet' }) },
];

/** The entries of /readyz until HTTPS is served: the missing certificate and its possible causes. */
export function startChecks(iterations: FollowedConfig, leaderTasks: LeaderTasks): readonly HealthCheck[] {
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
