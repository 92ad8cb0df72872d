import pino from 'pino';
import { KEPT_MS } from '../../admission/continued-reviews.js';
import type { ReviewResult } from '../../admission/verdict.js';
import type { ReviewedChange } from '../../admission/reviewed-change.js';
import { judgeOffline } from '../../admission/webhook.js';
import { createRuntime, openChecker, type Runtime, type RuntimeOptions } from '../../app/runtime.js';
import type { CheckOutcome } from '../../check/checker.js';
import type { RenderConfig } from '../../config/render-config.js';
import { warn } from '../../input/summary.js';
import { NAME } from '../../install/manifest.js';
import type { OfflineCluster } from '../../manifests/offline-cluster.js';
import { renderedObjects } from '../../manifests/rendered-objects.js';
import { type ReconcileReport, STAYS } from '../../reconcile/coordinator.js';
import { refKey } from '../../render/protocol/keys.js';
import { RenderHandles } from '../../render/host/render-handles.js';
import type { RenderHost } from '../../render/host/render-host.js';
import type {
  EffectNews,
  ObjectEvent,
  ReconcileReply,
  ReviewRender,
  StatusNews,
} from '../../render/protocol/messages.js';
import type { ObjectChange, QuarantineEntry } from '../../render/protocol/objects.js';
import { UsageError } from '../../util/usage-error.js';
import { PartialChecker } from './partial-checker.js';

export interface EngineOptions extends Partial<
  Pick<
    RuntimeOptions,
    | 'credentials'
    | 'checker'
    | 'checkerSocket'
    | 'urls'
    | 'assumedUrls'
    | 'quarantine'
    | 'log'
    | 'onCheck'
    | 'onThreadLost'
  >
> {
  readonly config: RenderConfig;
  readonly cluster: OfflineCluster;
}

export interface JudgeOptions {
  readonly handles?: RenderHandles;
  /** Defaults to the admission budget. */
  readonly budgetMs?: number;
  /** Ignore what earlier reviews left behind, such as cached verdicts. */
  readonly isolated?: boolean;
}

/**
 * The server's runtime on objects in memory, for every tool. It publishes nothing.
 *
 * `start` and `store` run the server's reconcile loop, which quarantines faulty objects. A tool that has to time or
 * trace each step calls `render`, `check` and `host.accept` itself.
 *
 * A render is kept until the engine closes, unless it is made with the `handles` of `host.withRenders`.
 */
export class Engine {
  readonly config: RenderConfig;
  readonly cluster: OfflineCluster;
  readonly runtime: Runtime;
  readonly host: RenderHost;
  /** The Events of the renders that the reconcile loop accepted. */
  readonly events: ObjectEvent[] = [];
  /** The reconcile loop does not run then. */
  #isUnchecked = false;
  /** The status patches of the accepted render, by `refKey`. */
  readonly statuses = new Map<string, StatusNews>();
  /** The objects that the accepted render leaves out or replaces. */
  quarantined: readonly QuarantineEntry[] = [];
  /** What the local HAProxy could not check so far. Each is also a warning on stderr. */
  readonly notChecked: string[] = [];
  /** How the last reconcile ended. */
  result: ReconcileReport['result'] = 'failed';
  readonly #kept = new RenderHandles(() => undefined);
  readonly #closing = new AbortController();

  constructor({ log = pino({ enabled: false }), ...options }: EngineOptions) {
    this.config = options.config;
    this.cluster = options.cluster;
    const ignore = (): void => undefined;
    const checker = new PartialChecker(options.checker ?? openChecker({ ...options, log }), (message) => {
      this.notChecked.push(message);
      warn(message);
    });
    this.runtime = createRuntime({
      ...options,
      checker,
      log,
      output: undefined,
      boundsCold: true,
      onReconcile: ({ result }) => (this.result = result),
      outcome: {
        accepted: ({ effects, quarantined }) => this.#onAccepted(effects, quarantined),
        refused: ignore,
        deployed: ignore,
        notDeployed: ignore,
      },
    });
    this.host = this.runtime.host;
  }

  /** Why the last reconcile was not accepted, if it was not. */
  get problem(): string | undefined {
    return this.runtime.coordinator.problem?.replace(STAYS, '');
  }

  /** Starts the reconcile loop and waits until it is idle. */
  start(): Promise<void> {
    this.runtime.coordinator.start();
    return this.runtime.coordinator.settled();
  }

  /** Stores changes as a watch would, and waits until the reconcile loop is idle. */
  store(changes: readonly ObjectChange[]): Promise<void> {
    const { admission, coordinator } = this.runtime;
    this.cluster.apply(changes);
    admission.ledger.shown(changes, coordinator.change(changes));
    return coordinator.settled();
  }

  /** The objects that the accepted render has for the resources with `renderedIn`. A server would have applied them. */
  async records(): Promise<readonly ObjectChange[]> {
    const records: ObjectChange[] = [];
    for (const resource of this.config.watchedResources) {
      if (resource.renderedIn === undefined) continue;
      const namespace = this.cluster.objectsOf(resource.alias)[0]?.namespace ?? NAME;
      const text = await this.host.request('acceptedText', { name: resource.renderedIn });
      records.push(...renderedObjects({ ...resource, namespaces: resource.namespaces ?? [namespace] }, text));
    }
    return records;
  }

  /** Stores the `records`, as the server's watch would deliver them. */
  async readBack(): Promise<void> {
    const changed = (await this.records()).filter((record) => this.cluster.get(record)?.text !== record.text);
    if (changed.length === 0) return;
    if (!this.#isUnchecked) return this.store(changed);
    this.cluster.apply(changed);
    await this.host.request('store', { changes: changed });
    await this.acceptUnchecked();
  }

  /** Renders the stored objects, without those in quarantine. */
  render(handles = this.#kept): Promise<ReconcileReply> {
    return this.host.reconcile(
      { timeoutMs: this.config.render.timeoutMs, boundsCold: true },
      this.#closing.signal,
      handles,
    );
  }

  /** Renders and accepts the stored objects without a check, instead of `start`. Throws UsageError if the render fails. */
  async acceptUnchecked(): Promise<void> {
    this.#isUnchecked = true;
    const reply = await this.render();
    if (reply.kind === 'stopped' && reply.again !== undefined) return this.acceptUnchecked();
    if (reply.kind !== 'rendered') {
      const cause = reply.kind === 'stopped' ? reply.message : reply.faults.map(({ reason }) => reason).join('; ');
      throw new UsageError(`the objects cannot be rendered: ${cause}`);
    }
    this.#onAccepted(await this.host.request('effects', { render: reply.render }), reply.quarantined);
    await this.host.accept(reply.render);
    this.result = 'accepted';
  }

  #onAccepted({ events, statuses }: EffectNews, quarantined: readonly QuarantineEntry[]): void {
    for (const event of events) this.events.push(event);
    for (const status of statuses) this.statuses.set(refKey(status), status);
    this.quarantined = quarantined;
  }

  /** Runs the checker on the whole output of a render. */
  check(render: number): Promise<CheckOutcome> {
    const files = () => this.host.request('files', { render });
    return this.runtime.checker.check({ files, lane: 'reconcile', signal: this.#closing.signal });
  }

  /** Reviews a change against the accepted root, as the webhook does. Nobody retries here, so it also gets the time of the retries. */
  judge(change: ReviewedChange, options: JudgeOptions = {}): Promise<ReviewResult> {
    const { handles = this.#kept, budgetMs = this.config.admission.budgetMs, isolated = false } = options;
    const admission = isolated ? this.runtime.isolatedAdmission() : this.runtime.admission;
    const receivedAt = performance.now();
    // Offline, no later render would bring a root, so there is nothing to wait for.
    const deadline = receivedAt + (this.host.rooted ? budgetMs + KEPT_MS : 0);
    return judgeOffline(admission, change, { receivedAt, deadline, handles, signal: this.#closing.signal });
  }

  /** Renders a change on the accepted root without checking it. */
  async preview(change: ObjectChange, handles = this.#kept): Promise<ReviewRender> {
    const { timeoutMs } = this.config.render;
    const body = { change, without: 'all', timeoutMs, expiresAt: Date.now() + timeoutMs } as const;
    return (await this.host.review(body, this.#closing.signal, handles)).render;
  }

  close(): Promise<void> {
    this.#closing.abort();
    return this.runtime.close();
  }
}
