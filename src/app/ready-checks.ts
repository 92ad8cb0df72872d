import type { Checker } from '../check/checker.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Siblings } from '../cluster/leader/siblings.js';
import type { Audit } from '../reconcile/audit.js';
import type { Coordinator } from '../reconcile/coordinator.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { HealthCheck, HealthResult } from '../server/contract.js';
import type { FollowedConfig } from './iterations/followed-config.js';
import type { LeaderTasks } from './leader-tasks.js';

export interface ReadyParts {
  readonly host: Pick<RenderHost, 'rooted' | 'rendersCold' | 'progress' | 'firstCheckSeconds'>;
  readonly coordinator: Pick<Coordinator, 'problem' | 'quarantined'>;
  readonly audit?: Pick<Audit, 'problem' | 'verifiedOutput'> | undefined;
  readonly cluster: Pick<Cluster, 'problems' | 'forbidden'>;
  /** Only a remote checker reports a problem. */
  readonly checker?: Pick<Checker, 'problem'>;
  /** Undefined where there is one replica. */
  readonly siblings?: Pick<Siblings, 'ask'> | undefined;
}

/**
 * The entries of /readyz. `partsInUse` is called for each request, and returns undefined if no configuration is in use.
 */
export function readyChecks(partsInUse: () => ReadyParts | undefined): HealthCheck[] {
  const parts = (): ReadyParts => partsInUse() ?? NO_CONFIG;
  return [
    { name: 'sources', check: () => sources(parts()) },
    { name: 'permissions', check: () => permissions(parts()) },
    { name: 'render-graph', check: () => renderGraph(parts()), own: () => ownGraph(parts()) },
    {
      name: 'checker',
      check: () => noted(parts().checker?.problem ?? parts().audit?.problem),
      // A standby asks this, so that it need not audit the same output.
      own: () => noted(parts().audit?.verifiedOutput),
    },
    { name: 'reconcile', check: () => reconcile(parts()) },
  ];
}

/** Stands in while no configuration is in use. The entry `render-config` gives the reason. */
const NO_CONFIG: ReadyParts = {
  host: {
    rooted: false,
    rendersCold: false,
    firstCheckSeconds: undefined,
    progress: { stage: 'idle', done: 0, known: 0, heapMiB: 0, instance: '' },
  },
  coordinator: { problem: undefined, quarantined: [] },
  cluster: { problems: [], forbidden: [] },
};

/** Stay ready: a denial with cause and fix is better than a Service without endpoints. */
function noted(note: string | undefined): HealthResult {
  return note === undefined ? { ok: true } : { ok: true, note };
}

function sources({ cluster: { problems } }: ReadyParts): HealthResult {
  return problems.length === 0 ? { ok: true } : { ok: true, note: problems.join('; ') };
}

/** An install that has upgraded its image but not its RBAC rules must keep serving. */
function permissions({ cluster: { forbidden } }: ReadyParts): HealthResult {
  if (forbidden.length === 0) return { ok: true };
  const fix = 'apply the RBAC rules of this version, or set watchedResources.ALIAS.enabled to false';
  return noted(`no permission to list ${forbidden.join(', ')}, so these objects have no effect; ${fix}`);
}

/**
 * A cold replica is unready if a Ready sibling can validate, or if that is unknown. If no sibling can, it stays ready
 * with a note, so that callers get a denial with cause and fix. A warm replica asks no sibling.
 */
async function renderGraph(parts: ReadyParts): Promise<HealthResult> {
  const { siblings } = parts;
  if (isWarm(parts)) return { ok: true };
  if (siblings === undefined) return { ok: true, note: `${coldState(parts)}, and no other replica can validate` };
  const { kind, reason } = await siblings.ask();
  if (isWarm(parts)) return { ok: true };
  const state = coldState(parts);
  if (kind === 'none') return { ok: true, note: `${state}, and no other replica can validate: ${reason}` };
  if (kind === 'graph') return { ok: false, reason: `${state}; another replica is validating: ${reason}` };
  return { ok: false, reason: `${state}, and it is unknown whether another replica can validate: ${reason}` };
}

/** A journal gap makes a render cold again, and reviews cannot run meanwhile. */
export function isWarm({ host }: Pick<ReadyParts, 'host'>): boolean {
  return host.rooted && !host.rendersCold;
}

function ownGraph(parts: ReadyParts): HealthResult {
  return isWarm(parts) ? { ok: true } : { ok: true, note: coldState(parts) };
}

function coldState({ host }: ReadyParts): string {
  if (host.firstCheckSeconds !== undefined)
    return `first render not complete (its check has been running for ${host.firstCheckSeconds} s)`;
  const { done, known, stage } = host.progress;
  return `${host.rooted ? 'full' : 'first'} render not complete (${stage}, ${done} of ${known} instances)`;
}

function reconcile({ coordinator: { problem, quarantined } }: ReadyParts): HealthResult {
  if (problem !== undefined) return { ok: true, note: problem.split('\n')[0] ?? problem };
  return quarantined.length === 0 ? { ok: true } : { ok: true, note: `objects in quarantine: ${quarantined.length}` };
}

/** The entries of /livez. */
export const LIVE: readonly HealthCheck[] = [{ name: 'ping', check: () => ({ ok: true }) }];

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
