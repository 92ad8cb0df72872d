import type { Cluster, ClusterSink } from '../../cluster/cluster.js';
import type { RenderConfig } from '../../config/render-config.js';
import { EndpointIndex } from '../../dataplane/stream/endpoint-table.js';
import type { Withdrawal } from '../../dataplane/stream/messages.js';
import { WithdrawalLog } from '../../dataplane/stream/withdrawal-log.js';
import type { ReconcileReport } from '../../reconcile/coordinator.js';
import type { ClusterReports } from '../cluster-reports.js';
import { Owners, type OwnNames } from '../outage/owners.js';
import { orClose } from '../../util/or-close.js';
import type { RouteReports } from '../route-reports.js';
import { SettingReferences } from './setting-references.js';
import { TrialQuarantine } from './trial-quarantine.js';
import { createRuntime, type Runtime, type RuntimeOptions } from '../runtime.js';

export interface IterationOptions extends RuntimeOptions {
  readonly cluster: Cluster;
  /** Writes statuses and Events. Undefined without a cluster. */
  readonly reports?: ClusterReports | undefined;
  readonly routeReports?: RouteReports | undefined;
  /** Follows the watches for the applier. */
  readonly applyCache?: ClusterSink;
}

/**
 * One running configuration: its watches, render thread, reconcile loop and reviews. Each configuration has its own
 * iteration, so a new one can be tried while the old one serves.
 */
export class Iteration {
  #isSynced = false;
  readonly #stopping = new AbortController();
  /** Another iteration is in use, and answers the reviews. */
  isOnTrial = false;
  /** Set by the code that waits for the first render. */
  onReport: (report: ReconcileReport) => void = () => undefined;
  onThreadLost: (reason: string, instance: string) => void = () => undefined;

  private constructor(
    readonly config: RenderConfig,
    readonly cluster: Cluster,
    readonly runtime: Runtime,
    /** Resolves when all objects were listed once. */
    readonly synced: Promise<void>,
    private readonly reports: ClusterReports | undefined,
    private readonly owners: Owners,
    private readonly quarantine: TrialQuarantine | undefined,
    readonly routeReports: RouteReports | undefined,
    private readonly endpoints: EndpointIndex | undefined,
    private readonly references: SettingReferences,
  ) {
    void synced.then(() => (this.#isSynced = true));
  }

  /** The classes and Gateways of this controller. Empty while a watch is behind. */
  get ownNames(): OwnNames {
    return this.#isSynced && this.cluster.problems.length === 0 ? this.owners.names : {};
  }

  /** What is wrong with the configuration, although it runs. */
  get warnings(): readonly string[] {
    return [...(this.config.warnings ?? []), ...(this.#isSynced ? this.references.warnings : [])];
  }

  /** Undefined unless the watch of EndpointSlices is live. Another watch that fails leaves the endpoints current. */
  get liveEndpoints(): EndpointIndex | undefined {
    return this.endpoints !== undefined && this.cluster.isLive(this.endpoints.alias) ? this.endpoints : undefined;
  }

  /** How long ago the publication had the cluster's endpoints. Undefined if this replica cannot tell. */
  get publishedAgeMs(): number | undefined {
    const { coordinator } = this.runtime;
    const isBlind = this.endpoints !== undefined && this.liveEndpoints === undefined;
    return coordinator.hasPublished && !isBlind ? coordinator.lagMs : undefined;
  }

  /** The addresses that the proxies should stop using before the next publication. */
  get withdrawals(): readonly Withdrawal[] | undefined {
    return this.endpoints?.withdrawals?.overdue;
  }

  /** Starts the watches and the render thread. Nothing is rendered before `start`, or published before `lead`. */
  static async open(options: IterationOptions): Promise<Iteration> {
    const { config, cluster, log, reports, routeReports, applyCache } = options;
    // Changes that arrive before the runtime exists are replayed to it.
    const early: ((runtime: Runtime) => void)[] = [];
    let dispatch = (deliver: (runtime: Runtime) => void): void => void early.push(deliver);
    const owners = new Owners(config);
    const withdrawals = new WithdrawalLog(() => options.publishTo?.forEach((target) => target.announce?.()));
    const endpoints = options.publishTo === undefined ? undefined : endpointIndexFor(config, withdrawals);
    const references = new SettingReferences(config);
    const observers = [owners, applyCache, references];
    // The endpoints come last, so that no unpublished withdrawal is older than the coordinator's `behindSince`.
    const sink: ClusterSink = {
      listed: (part, changes) => {
        for (const observer of observers) observer?.listed(part, changes);
        dispatch(({ coordinator }) => coordinator.relist(part, changes));
        endpoints?.listed(part, changes);
      },
      changed: (changes) => {
        for (const observer of observers) observer?.changed(changes);
        dispatch(({ admission, coordinator }) => admission.ledger.shown(changes, coordinator.change(changes)));
        endpoints?.changed(changes);
      },
    };
    const { synced } = await cluster.watch(log, reports?.before(sink) ?? sink);
    // A directory of manifests does not send its first objects to the sink.
    if (reports === undefined) {
      const objects = await cluster.objects();
      owners.changed(objects);
      references.changed(objects);
    }
    const quarantine = options.quarantine && new TrialQuarantine(options.quarantine);
    const runtime = await orClose(cluster, () =>
      createRuntime({
        ...options,
        quarantine,
        isElected: true,
        isOnTrial: () => iteration.isOnTrial,
        ...(reports === undefined ? {} : { outcome: reports }),
        onReconcile: (report) => {
          withdrawals.forgetBefore(iteration.runtime.coordinator.behindSince ?? Infinity);
          if (report.result === 'published' || report.result === 'unchanged') routeReports?.published();
          options.onReconcile?.(report);
          iteration.onReport(report);
        },
        onThreadLost: (reason, instance) => iteration.onThreadLost(reason, instance),
      }),
    );
    dispatch = (deliver) => deliver(runtime);
    early.forEach(dispatch);
    const iteration: Iteration = new Iteration(
      config,
      cluster,
      runtime,
      synced,
      reports,
      owners,
      quarantine,
      routeReports,
      endpoints,
      references,
    );
    return iteration;
  }

  /** Starts the first render once all objects are listed. */
  start(): void {
    void this.synced.then(() => this.runtime.coordinator.start());
  }

  /** Called when the trial has passed. */
  activate(): void {
    this.isOnTrial = false;
    this.quarantine?.activate();
  }

  /** Publishes and writes to the cluster until the term ends or the iteration stops. */
  lead(term: AbortSignal): void {
    const signal = AbortSignal.any([term, this.#stopping.signal]);
    this.reports?.lead(signal);
    this.routeReports?.lead(this.runtime.host, signal);
    this.runtime.coordinator.lead(term);
  }

  /** Stops publishing and waits for the reconcile loop to end. Reviews continue. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.runtime.coordinator.close();
  }

  /** Closes after the reviews in progress. The caller must send no new ones. */
  async retire(): Promise<void> {
    await this.runtime.admission.answered();
    await this.close();
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    await this.cluster.close();
    await this.runtime.close();
  }
}

/** The shipped templates' watch comes first. An on-demand store's watch has no endpoints. */
function endpointIndexFor({ watchedResources }: RenderConfig, withdrawals: WithdrawalLog): EndpointIndex | undefined {
  const watches = watchedResources.filter(({ kind, store }) => kind === 'EndpointSlice' && store !== 'onDemand');
  const watch = watches.find(({ alias, resource }) => alias === resource) ?? watches[0];
  return watch && new EndpointIndex(watch.alias, withdrawals);
}
