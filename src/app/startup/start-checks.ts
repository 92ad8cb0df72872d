import type { HealthCheck } from '../../server/contract.js';
import type { FollowedConfig } from '../iterations/followed-config.js';
import type { LeaderTasks } from '../leader-tasks.js';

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
