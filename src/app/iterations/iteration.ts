import type { ReviewHttpCall } from '../../admission/admission.js';
import type { DecodedReview } from '../../admission/decode-review.js';
import type { Cluster, ClusterSink } from '../../cluster/cluster.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { ReconcileReport } from '../../reconcile/coordinator.js';
import type { ClusterReports } from '../cluster-reports.js';
import { Owners, type OwnNames } from '../outage/owners.js';
import { orClose } from '../../util/or-close.js';
import { TrialQuarantine } from './trial-quarantine.js';
import { createRuntime, type Runtime, type RuntimeOptions } from '../runtime.js';

export interface IterationOptions extends RuntimeOptions {
  readonly cluster: Cluster;
  /** What the cluster is told of its objects; undefined where there is no cluster. */
  readonly reports?: ClusterReports | undefined;
}

/**
 * One configuration at work: the objects that it watches, its render thread, its reconcile loop and its reviews. Another
 * configuration is another iteration, so that the two can stand beside each other while one takes the other's place.
 */
export class Iteration {
  #under = 0;
  #isSynced = false;
  readonly #stopping = new AbortController();
  #onIdle: () => void = () => undefined;
  /** For whoever waits for its first render. */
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
  ) {
    void synced.then(() => (this.#isSynced = true));
  }

  /** The classes and Gateways that are ours; nothing is known of them while a watch is behind. */
  get ownNames(): OwnNames {
    return this.#isSynced && this.cluster.problems.length === 0 ? this.owners.names : {};
  }

  /** Begins to follow the objects and starts the thread. Nothing is rendered before `start`, or published before `lead`. */
  static async open(options: IterationOptions): Promise<Iteration> {
    const { config, cluster, log, reports } = options;
    // Before the thread starts: it is fed with what the first batch brought.
    const early: ((runtime: Runtime) => void)[] = [];
    let take = (deliver: (runtime: Runtime) => void): void => void early.push(deliver);
    const owners = new Owners(config);
    const sink: ClusterSink = {
      listed: (part, changes) => {
        owners.listed(part, changes);
        take(({ coordinator }) => coordinator.relist(part, changes));
      },
      changed: (changes) => {
        owners.changed(changes);
        take(({ admission, coordinator }) => admission.shown(changes, coordinator.change(changes)));
      },
    };
    const { synced } = await cluster.watch(log, reports?.before(sink) ?? sink);
    // A directory of manifests does not send its first objects to the sink.
    if (reports === undefined) owners.changed(await cluster.objects());
    const quarantine = options.quarantine && new TrialQuarantine(options.quarantine);
    const runtime = await orClose(cluster, () =>
      createRuntime({
        ...options,
        quarantine,
        isElected: true,
        ...(reports === undefined ? {} : { outcome: reports }),
        onReconcile: (report) => {
          options.onReconcile?.(report);
          iteration.onReport(report);
        },
        onThreadLost: (reason, instance) => iteration.onThreadLost(reason, instance),
      }),
    );
    take = (deliver) => deliver(runtime);
    early.forEach(take);
    const iteration = new Iteration(config, cluster, runtime, synced, reports, owners, quarantine);
    return iteration;
  }

  /** The first render follows when all objects are there. */
  start(): void {
    void this.synced.then(() => this.runtime.coordinator.start());
  }

  /** Its configuration has come into use. */
  activate(): void {
    this.quarantine?.activate();
  }

  /** Judges a review; it may outlive the iteration's time in use. */
  async review(call: ReviewHttpCall, decoded?: DecodedReview): Promise<{ status: number; body: string }> {
    this.#under++;
    try {
      return await this.runtime.admission.handle(call, decoded);
    } finally {
      this.#under--;
      if (this.#under === 0) this.#onIdle();
    }
  }

  /** Publishes and tells the cluster of it, until the term or its own time ends. */
  lead(term: AbortSignal): void {
    this.reports?.lead(AbortSignal.any([term, this.#stopping.signal]));
    this.runtime.coordinator.lead(term);
  }

  /** Publishes no more, and resolves when nothing of it is under way; reviews go on. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.runtime.coordinator.close();
  }

  /** Ends after its last review. None may begin any more. */
  async retire(): Promise<void> {
    if (this.#under > 0) await new Promise<void>((resolve) => (this.#onIdle = resolve));
    await this.close();
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    await this.cluster.close();
    await this.runtime.close();
  }
}
