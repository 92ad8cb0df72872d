import type { Checker } from '../../check/checker.js';
import { VersionWatch } from '../../dataplane/reload/version-watch.js';
import type { Metrics } from '../../server/metrics.js';
import { releaseMemory } from '../../util/heap-tuning.js';
import { ownNamespace } from '../../util/own-namespace.js';
import type { FollowedConfig } from '../iterations/followed-config.js';
import type { Iteration } from '../iterations/iteration.js';
import { quarantineInCluster } from '../quarantine-store.js';
import { startChecks } from '../ready-checks.js';
import { ReplicaCandidate } from '../replica-candidate.js';
import type { FirstConfig } from './first-config.js';
import { type ConfigFlags, type IterationParts, openIterations } from './open-iterations.js';
import { openFallback, openPublishing } from './open-publishing.js';
import { openRecord } from './open-record.js';
import type { Replica, ReplicaFlags } from './open-replica.js';

export interface ReconcileFlags extends ReplicaFlags, ConfigFlags {
  /** Unix socket of `rendergate checker`. Without it, checks run in child processes. */
  readonly checkerSocket?: string;
  /** Folder of the files that `spec.http.origins` names. */
  readonly credentials?: string;
}

/** The garbage of a start is collected when the fallback is written and HAProxy has usually loaded. */
const COLLECT_AFTER_MS = 2_000;

/** Follows the configuration, starts its first render, and enters the election. */
export async function startReconciling(
  first: FirstConfig,
  flags: ReconcileFlags,
  replica: Replica,
  checker?: Checker,
): Promise<FollowedConfig> {
  const { leaderTasks, metrics, log } = replica;
  const iterations = await openIterations(first, flags, {
    ...replica,
    shared: { ...(await openShared(flags, replica)), ...(checker && { checker }) },
    onRejected: (note) => replica.events.rejected(note),
    onOpen: (iteration) =>
      void checkerVersion(iteration).then((version) => log.info({ version: version ?? 'unknown' }, 'checker')),
  });
  replica.opened.iterations = iterations;
  const needsReviews = (): boolean => iterations.current?.config.watchedResources.some(({ review }) => review) ?? true;
  metrics.addCondition('rendergate_webhook_unarmed', () => replica.policies.isUnarmed() && needsReviews());
  leaderTasks.addMetrics(metrics);
  replica.health.setReady(startChecks(iterations, leaderTasks));
  leaderTasks.eachTerm((term) => leadIn(term, iterations, metrics));
  metrics.setLevels({ isLeader: !leaderTasks.isElected });
  iterations.start();
  // A replica that cannot list the objects must not win the election and keep the others from publishing.
  void iterations.electable.then(() => leaderTasks.start(new ReplicaCandidate(iterations)));
  return iterations;
}

/** Opens what outlasts a change of the configuration: the places to publish to, and the stored state. */
async function openShared(flags: ReconcileFlags, replica: Replica): Promise<IterationParts['shared']> {
  const { opened, client, leaderTasks, metrics, siblings, log } = replica;
  const iteration = (): Iteration | undefined => opened.iterations?.current;
  const versions = new VersionWatch(() => checkerVersion(iteration()), log);
  const { publishFacts, ...publishing } = await openPublishing(flags, client, log, {
    registry: metrics.registry,
    leaderTasks,
    iteration,
    onOpen: (part) => opened.watch(part),
    onRunning: (version, pod) => void versions.compare(version, pod),
  });
  opened.publishFacts = publishFacts;
  opened.watch({ close: () => publishing.reloader?.close?.() });
  // Replicas share the quarantine. A single server keeps it beside its output.
  const sharesQuarantine = client !== undefined && flags.leaderElect === true;
  return {
    output: flags.output,
    credentials: flags.credentials,
    apiServer: client,
    urlStore: await openRecord('url-contents', 'the contents of URLs', { flags, client, leaderTasks, log }),
    onFetch: metrics.recordFetch.bind(metrics),
    checkerSocket: flags.checkerSocket,
    ...publishing,
    fallback: await openFallback(flags, client, log),
    isVerifiedElsewhere: siblings && ((output) => siblings.hasVerified(output)),
    quarantine: sharesQuarantine
      ? await quarantineInCluster(ownNamespace(flags.namespace), client, leaderTasks, log)
      : undefined,
    onReconcile: (report) => {
      metrics.recordReconcile(report);
      // All objects have passed through this thread.
      if (report.kind === 'cold') setTimeout(releaseMemory, COLLECT_AFTER_MS).unref();
    },
    onApply: metrics.recordApply.bind(metrics),
  };
}

function leadIn(term: AbortSignal, iterations: FollowedConfig, metrics: Metrics): void {
  metrics.setLevels({ isLeader: true });
  term.addEventListener('abort', () => metrics.setLevels({ isLeader: false }), { once: true });
  iterations.lead(term);
}

async function checkerVersion(iteration: Iteration | undefined): Promise<string | undefined> {
  return iteration?.runtime.checker.probeVersion?.();
}
