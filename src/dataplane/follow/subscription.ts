import { currentVersion } from '../../cluster/client/list-objects.js';
import type { Reflector } from '../../cluster/watch/reflector.js';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import type { Heartbeat } from '../publish/heartbeat.js';
import type { OccurrenceIndex } from '../publish/published-occurrence.js';
import type { WatchQuery } from '../stream/messages.js';
import type { KnownState } from '../stream/server-connection.js';
import type { ServerPool } from '../stream/server-pool.js';
import { StreamClient, type StreamClientOptions } from '../stream/stream-client.js';
import { CombinedSource } from './combined-source.js';
import { EndpointConfirmation, WITHOUT_PODS } from './endpoint-confirmation.js';
import { HeardWithdrawals } from './heard-withdrawals.js';
import { HeartbeatWatch } from './heartbeat-watch.js';
import { OccurrenceFollower, type OccurrenceFollowerOptions } from './occurrence-follower.js';
import { PublicationOrder } from './publication-order.js';
import { SecretSource } from './secret-source.js';
import { StorageProbe } from './storage-probe.js';

export interface SubscriptionOptions
  extends Omit<StreamClientOptions, 'query' | 'onChange'>, Pick<OccurrenceFollowerOptions, 'apply'> {
  readonly identity: Pick<WatchQuery, 'pod' | 'healthPort'>;
  /** `--confirm-timeout`. */
  readonly timeoutMs: number;
  /** Without it, Pod addresses are always used. */
  readonly confirmation: { readonly wasConfirmed: boolean } | undefined;
}

/** The stream's interval is one second with the default timeout. */
const INTERVALS_PER_TIMEOUT = 60;
const PROBES_PER_TIMEOUT = 12;

/** Connects a proxy's follower to all that it can hear: the stream, the published Secrets and the heartbeat. */
export class Subscription {
  readonly follower: OccurrenceFollower;
  readonly #stream: StreamClient;
  readonly #secrets: SecretSource;
  readonly #source: CombinedSource;
  readonly #heartbeats: HeartbeatWatch;
  readonly #storage: StorageProbe;
  readonly #order: PublicationOrder;
  readonly #confirmation: EndpointConfirmation | undefined;
  readonly #withdrawals = new HeardWithdrawals();
  readonly #timer: NodeJS.Timeout;
  readonly #logged = new LogDeduplicator();
  #stored: OccurrenceIndex | undefined;
  #leaderStreamedAt = -Infinity;
  #isRunning = false;
  #watchesIndex = false;

  constructor(private readonly options: SubscriptionOptions) {
    const { timeoutMs, identity, copy, apply, log } = options;
    const query = { ...identity, intervalMs: Math.round(timeoutMs / INTERVALS_PER_TIMEOUT) };
    const stream = new StreamClient({ ...options, query, onChange: (state) => this.#onStream(state) });
    const secrets = new SecretSource(options, () => this.#onIndex());
    const order = new PublicationOrder(timeoutMs);
    this.#storage = new StorageProbe({
      read: (signal) => currentVersion(options.client, secrets.reflector.target, signal),
      intervalMs: timeoutMs / PROBES_PER_TIMEOUT,
    });
    const confirmation =
      options.confirmation &&
      new EndpointConfirmation({
        ...options.confirmation,
        timeoutMs,
        endpoints: () => stream.endpoints(),
        storage: () => this.#storage.state(),
        log,
      });
    this.#source = new CombinedSource({
      stream,
      secrets,
      copy,
      order,
      onReceived: (index, signal) => this.#onReceived(index, signal),
    });
    this.follower = new OccurrenceFollower({
      source: this.#source,
      confirmedPods: () => (confirmation === undefined ? 'all' : confirmation.pods),
      withdrawals: confirmation && ((digest) => this.#withdrawals.of(digest)),
      apply,
      log,
    });
    this.#stream = stream;
    this.#secrets = secrets;
    this.#order = order;
    this.#confirmation = confirmation;
    this.#heartbeats = new HeartbeatWatch({ ...options, onHeartbeat: (heartbeat) => this.#onHeartbeat(heartbeat) });
    this.#timer = setInterval(() => this.#update(), Math.min(query.intervalMs, 1_000)).unref();
  }

  get servers(): Pick<ServerPool, 'connected' | 'unreachable'> {
    return this.#stream.pool;
  }

  /** Why the Secrets cannot be watched. */
  get apiProblem(): string | undefined {
    return this.#apiWatch.problem;
  }

  get isForbidden(): boolean {
    return this.follower.isForbidden || this.#apiWatch.lacksPermission;
  }

  /** Undefined if none was ever seen. */
  get secondsSinceLeader(): number | undefined {
    const seenAt = Math.max(this.#heartbeats.seenAt, this.#leaderStreamedAt);
    return seenAt === -Infinity ? undefined : (performance.now() - seenAt) / 1000;
  }

  /** Why this proxy may lack the newest publication. */
  get fetchProblem(): string | undefined {
    return this.follower.problem ?? (this.#hasLeader ? undefined : this.apiProblem);
  }

  get leaderProblem(): string | undefined {
    const seconds = Math.floor(this.secondsSinceLeader ?? 0);
    if (seconds * 1000 < this.options.timeoutMs) return undefined;
    return `no leader was seen for ${seconds} s, so the configuration is frozen; check the server Pods`;
  }

  get endpointProblem(): string | undefined {
    const pods = this.#confirmation?.pods;
    if (pods === 'none') return `no leader confirms the endpoints, so ${WITHOUT_PODS}`;
    if (pods === 'all' || !this.follower.hasDisabledPods) return undefined;
    return 'some Services have lost Pods and no leader has published that, so they use their other Pods or their cluster IPs';
  }

  /** Links that are down, while another may keep this proxy up to date. */
  get warnings(): readonly string[] {
    return [this.#streamWarning, this.#apiWarning].filter((warning) => warning !== undefined);
  }

  start(): void {
    this.#isRunning = true;
    this.#stream.start();
    this.#watchIndexWithoutLeader();
    this.#heartbeats.reflector.start();
  }

  /** Tells the servers what HAProxy runs now. */
  report(): void {
    for (const server of this.servers.connected) server.sendReport();
  }

  async close(): Promise<void> {
    this.#isRunning = false;
    clearInterval(this.#timer);
    this.#storage.close();
    const parts = [this.follower, this.#stream, this.#secrets.reflector, this.#heartbeats.reflector];
    await Promise.all(parts.map((part) => part.close()));
  }

  get #hasLeader(): boolean {
    return this.#stream.pool.leaders.length > 0;
  }

  get #apiWatch(): Reflector {
    return this.#watchesIndex ? this.#secrets.reflector : this.#heartbeats.reflector;
  }

  /** DNS names a deleted server for up to half a minute, which is no fault. */
  get #streamWarning(): string | undefined {
    const unreachable = this.servers.unreachable(this.options.timeoutMs);
    if (unreachable.length === 0) return undefined;
    const effect = this.#hasLeader
      ? 'it may depend on the API server after a failover'
      : 'it depends on the API server';
    const fix = 'check the server Pods and DNS, and allow that port in network policies';
    return `it cannot connect to the server at ${unreachable.join(', ')}, so ${effect}; ${fix}`;
  }

  get #apiWarning(): string | undefined {
    if (this.apiProblem === undefined) return undefined;
    const effect = this.#hasLeader ? 'it depends on its connection to the leader' : 'it gets no publications';
    const fix = "check this Pod's network and RBAC rules";
    return `it cannot watch the API server (${this.apiProblem}), so ${effect}; ${fix}`;
  }

  #onStream(state: KnownState | undefined): void {
    const { index, ageMs, withdrawals } = state ?? {};
    if (index !== undefined) {
      this.#leaderStreamedAt = performance.now();
      this.#source.leaderConnected();
      this.#order.claimed(index);
      this.#withdrawals.heard(index.digest, withdrawals);
      if (ageMs !== undefined) this.#confirmation?.confirmed({ digest: index.digest, ageMs });
    }
    this.#update();
  }

  #onIndex(): void {
    const before = this.#stored;
    const index = this.#secrets.newest();
    this.#stored = index;
    if (before && index && before.occurrence !== index.occurrence) this.#order.claimed(index);
    this.#update();
  }

  #onHeartbeat(heartbeat: Heartbeat): void {
    if (this.#stored?.digest === heartbeat.digest) this.#order.claimed(this.#stored);
    this.#confirmation?.confirmed(heartbeat);
    // A heartbeat can arrive late, so the stream knows better.
    if (!this.#hasLeader) this.#withdrawals.confirmed(heartbeat);
    this.#update();
  }

  async #onReceived({ digest }: OccurrenceIndex, signal: AbortSignal): Promise<void> {
    this.#confirmation?.received(digest);
    this.#update();
    // A table that is older than the publication lacks its new Pods, which would count as withdrawn.
    const usesTable = typeof this.#confirmation?.pods === 'object';
    if (usesTable) await this.#stream.refreshEndpoints(signal);
  }

  /** Each event of that watch has the whole index, which grows with the cluster. A leader sends only its changes. */
  #watchIndexWithoutLeader(): void {
    const isNeeded = !this.#hasLeader;
    if (!this.#isRunning || isNeeded === this.#watchesIndex) return;
    this.#watchesIndex = isNeeded;
    this.#stored = undefined;
    if (isNeeded) this.#secrets.reflector.start();
    else void this.#secrets.pause();
  }

  #update(): void {
    this.#watchIndexWithoutLeader();
    this.#confirmation?.update();
    this.follower.refresh();
    const problem = this.#streamWarning;
    if (problem === undefined) this.#logged.clear('stream');
    else if (this.#logged.isNew('stream', problem)) this.options.log.warn({ problem }, 'a server is unreachable');
  }
}
