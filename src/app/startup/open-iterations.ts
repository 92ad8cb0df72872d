import type { Logger } from 'pino';
import { ApplyCache } from '../../cluster/apply/apply-cache.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { inNamespace } from '../../config/resources/controller-resources.js';
import { EmbeddedCluster } from '../../manifests/embedded-cluster.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { Metrics } from '../../server/metrics.js';
import type { LeaderTasks } from '../leader-tasks.js';
import { openReports } from '../cluster-reports.js';
import { UsageError } from '../../util/usage-error.js';
import type { AcceptedConfig } from '../accepted/accepted-config.js';
import type { LoadedFile } from '../accepted/config-source.js';
import type { FollowedConfig, FollowOptions } from '../iterations/followed-config.js';
import { FollowedConfigMap } from '../iterations/followed-config-map.js';
import { type FirstFile, FollowedFile } from '../iterations/followed-file.js';
import { Iteration, type IterationOptions } from '../iterations/iteration.js';
import type { OpenedCluster } from './open-cluster.js';
import { ownNamespace } from '../../util/own-namespace.js';
import type { RouteReports } from '../route-reports.js';
import type { RuntimeOptions } from '../runtime.js';
import { packageVersion } from '../../util/package-root.js';

export interface ConfigFlags {
  /** The file or directory of the configuration. Empty if it was built in memory. */
  readonly config: string;
  /** The name of a RenderConfig in this namespace, to use instead of a file. */
  readonly renderConfig?: string;
  /** The name of the ConfigMap in this namespace that is mounted at `config`. */
  readonly configMap?: string;
  /** Write RouteReports, which the ClusterRole of this name owns. */
  readonly routeReports?: string;
  readonly namespace?: string;
}

export interface IterationParts {
  readonly clusterFor: OpenedCluster['clusterFor'];
  readonly client: ApiClient | undefined;
  readonly leaderTasks: LeaderTasks;
  readonly log: Logger;
  /** What all iterations have in common. */
  readonly shared: Omit<RuntimeOptions, 'config' | 'cluster' | 'log' | 'isElected' | 'applier' | 'outcome'>;
  readonly metrics: Metrics;
  readonly accepted: AcceptedConfig;
  readonly onRejected: (note: string) => void;
  readonly onOpen: (iteration: Iteration) => void;
}

/**
 * Follows the file of `first`, or without one the RenderConfig that the flags name. Throws UsageError for conflicting
 * flags. If the file cannot be loaded or started and there is no fallback, throws that error.
 */
export async function openIterations(
  first: LoadedFile | Error | undefined,
  flags: ConfigFlags,
  { clusterFor, client, leaderTasks, log, shared, metrics, accepted, onRejected, onOpen }: IterationParts,
): Promise<FollowedConfig> {
  const open = async (of: RenderConfig, ofLog: Logger): Promise<Iteration> => {
    const cluster = clusterFor(of);
    const applier = await resourceApplier(of, flags, client, ofLog, () => cluster.absent);
    const namespace = ownNamespace(flags.namespace);
    const reports = await openReports({ config: of, client, namespace, metrics, log: ofLog });
    const readBack = (): void => {
      if (cluster instanceof EmbeddedCluster && shared.output !== undefined)
        cluster.readBack(inNamespace(namespace, of.watchedResources), shared.output);
    };
    readBack();
    const iteration = await Iteration.open({
      config: of,
      cluster,
      ...shared,
      ...applier,
      log: ofLog,
      reports,
      routeReports: await openRouteReports(of, flags, client, ofLog),
      onCheck: metrics.recordCheckerRun.bind(metrics),
      onReconcile: (report) => {
        shared.onReconcile?.(report);
        readBack();
      },
    });
    onOpen(iteration);
    return iteration;
  };
  const options: FollowOptions = {
    log,
    accepted,
    onRejected,
    open: (of, generation) => open(of, log.child({ generation })),
    onInUse: (next) => leaderTasks.onConfig(next),
  };
  const { config: path, configMap: name } = flags;
  if (name !== undefined && client === undefined)
    throw new UsageError('--config-map needs a cluster: pass --kube or --kubeconfig');
  const followFiles = (from?: FirstFile): FollowedConfig =>
    name === undefined || client === undefined
      ? new FollowedFile(path, from, options)
      : new FollowedConfigMap(path, from, { ...options, client, name, namespace: ownNamespace(flags.namespace) });
  if (first !== undefined) {
    try {
      if (first instanceof Error) throw first;
      const iteration = await open(first.config, log);
      return monitored(followFiles({ ...first, iteration }), metrics);
    } catch (error) {
      if ((await accepted.load(first instanceof Error ? undefined : first.source)) === undefined) throw error;
      return monitored(followFiles(), metrics);
    }
  }
  const followed = followedName(flags);
  if (client === undefined || followed === undefined)
    throw new UsageError('--render-config needs a cluster: pass --kube or --kubeconfig');
  const { FollowedObject } = await import('../iterations/followed-object.js');
  return monitored(new FollowedObject({ ...options, ...followed, client }), metrics);
}

async function openRouteReports(
  config: RenderConfig,
  { routeReports: owner, renderConfig, namespace }: ConfigFlags,
  client: ApiClient | undefined,
  log: Logger,
): Promise<RouteReports | undefined> {
  if (owner === undefined) return undefined;
  if (client === undefined) throw new UsageError('--route-reports needs a cluster: pass --kube or --kubeconfig');
  const { RouteReports } = await import('../route-reports.js');
  const configuration = renderConfig === undefined ? 'mounted files' : 'RenderConfig object';
  const install = ownNamespace(namespace);
  return new RouteReports({ config, configuration, client, install, owner, version: packageVersion(), log });
}

function monitored(followed: FollowedConfig, metrics: Metrics): FollowedConfig {
  metrics.addCondition('rendergate_cold', () => {
    const host = followed.current?.runtime.host;
    return host?.rooted !== true || host.rendersCold;
  });
  metrics.addCondition('rendergate_audit_failing', () => followed.current?.runtime.audit?.problem !== undefined);
  metrics.addCondition('rendergate_checker_unavailable', () => followed.current?.runtime.checker.problem !== undefined);
  metrics.addCondition('rendergate_config_rejected', () => followed.isRejected);
  metrics.addConfigHold(() => followed.hold);
  metrics.addCondition('rendergate_watch_forbidden', () => (followed.current?.cluster.forbidden.length ?? 0) > 0);
  metrics.addCondition('rendergate_reconcile_failing', () => {
    if (followed.current === undefined) return false;
    const { runtime, cluster } = followed.current;
    return runtime.coordinator.problem !== undefined || cluster.failures.length > 0;
  });
  return followed;
}

/** The RenderConfig object that this server follows. Undefined if it follows a file. */
export function followedName({
  renderConfig,
  namespace,
}: Omit<ConfigFlags, 'config'>): { readonly namespace: string; readonly name: string } | undefined {
  return renderConfig === undefined ? undefined : { namespace: ownNamespace(namespace), name: renderConfig };
}

/**
 * Rendered resources are applied if there is a cluster and the configuration names their kinds. Kinds without an output
 * still need the applier, to prune earlier resources. Without a cluster, resources are published as files.
 */
async function resourceApplier(
  { apply, watchedResources }: RenderConfig,
  options: { readonly namespace?: string },
  client: ApiClient | undefined,
  log: Logger,
  absent: () => readonly string[],
): Promise<Pick<IterationOptions, 'applier' | 'applyCache'>> {
  if (client === undefined || apply.kinds.length === 0) return {};
  const { ResourceApplier } = await import('../../cluster/apply/resource-applier.js');
  const namespace = ownNamespace(options.namespace);
  const { conflicts, kinds } = apply;
  const cache = new ApplyCache({ apply, watchedResources });
  const applier = new ResourceApplier({ client, namespace, conflicts, kinds, absent, cache, log });
  return { applier, applyCache: cache };
}
