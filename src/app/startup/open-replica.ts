import type { Logger } from 'pino';
import type { Siblings } from '../../cluster/leader/siblings.js';
import { ConfigError } from '../../config/render-config.js';
import { type HealthServer, type RunningServer, startHealthServer } from '../../server/https-server.js';
import { createMetrics, type Metrics } from '../../server/metrics.js';
import { ownNamespace } from '../../util/own-namespace.js';
import { packageVersion } from '../../util/package-root.js';
import { AcceptedConfig } from '../accepted/accepted-config.js';
import type { FollowedConfig } from '../iterations/followed-config.js';
import { type LeaderFlags, type LeaderTasks, openLeaderTasks, registrationName } from '../leader-tasks.js';
import { unreclaimableBytes } from '../memory-watch.js';
import { watchFailurePolicies } from '../outage/failure-policies.js';
import type { ServerFacts } from '../pod-facts.js';
import { LIVE, STARTING } from '../ready-checks.js';
import { openReplicaEvents } from '../replica-events.js';
import { logReview, ReviewReports } from '../review-reports.js';
import type { FirstConfig } from './first-config.js';
import { type ClusterOptions, openCluster, type OpenedCluster } from './open-cluster.js';
import { openRecord } from './open-record.js';
import { openSiblings, type SiblingFlags } from './open-siblings.js';
import { type CertificateFlags, ownCertificate } from './own-certificate.js';
import type { PublishFlags, Publishing } from './publishing-options.js';

export interface ReplicaFlags extends ClusterOptions, SiblingFlags, PublishFlags, LeaderFlags, CertificateFlags {
  readonly output: string;
  readonly host?: string;
  readonly healthPort: number;
}

/** What a service has opened so far. Startup can wait indefinitely for a certificate. */
export class Opened {
  /** Closed in the reverse order of their opening. */
  readonly parts = new AsyncDisposableStack();
  /** Timers and watches, which end before the parts. */
  readonly #watches = new DisposableStack();
  health?: HealthServer;
  iterations?: FollowedConfig;
  publishFacts?: Publishing['publishFacts'];
  server?: RunningServer;

  watch(watch: { close(): void }): void {
    this.#watches.defer(() => watch.close());
  }

  close(): Promise<void> {
    this.#watches.dispose();
    return this.parts.disposeAsync();
  }
}

/** The parts of a server that need no configuration in use. */
export interface Replica extends OpenedCluster {
  readonly opened: Opened;
  readonly log: Logger;
  readonly leaderTasks: LeaderTasks;
  readonly accepted: AcceptedConfig;
  readonly policies: ReturnType<typeof watchFailurePolicies>;
  /** Undefined if the replicas share a certificate. */
  readonly ownTls: Awaited<ReturnType<typeof ownCertificate>> | undefined;
  readonly metrics: Metrics;
  readonly siblings: Siblings | undefined;
  readonly health: HealthServer;
  readonly events: Awaited<ReturnType<typeof openReplicaEvents>>;
  readonly reviews: ReviewReports;
}

/** Connects to the cluster and opens the health port. Throws the error of `first` if no accepted configuration can replace it. */
export async function openReplica(
  first: FirstConfig,
  flags: ReplicaFlags,
  log: Logger,
  opened: Opened,
): Promise<Replica> {
  const { parts } = opened;
  // The probes are answered until the end.
  parts.defer(() => opened.health?.close());
  const cluster = await openCluster(flags);
  const { client } = cluster;
  parts.defer(() => client?.close());
  // The Lease is released before the iterations end.
  parts.defer(() => opened.iterations?.close());
  const config = first instanceof ConfigError ? undefined : first?.config;
  const leaderTasks = await openLeaderTasks(config, flags, client, log);
  parts.defer(() => leaderTasks.close());
  const record = await openRecord('accepted-config', 'the last accepted RenderConfig', {
    flags,
    client,
    leaderTasks,
    log,
  });
  const accepted = new AcceptedConfig(record, log);
  if (first instanceof ConfigError && (await accepted.load()) === undefined) throw first;
  const policies = watchFailurePolicies(client, registrationName(flags), log);
  opened.watch(policies);
  const ownTls = leaderTasks.certificate === undefined ? await ownCertificate(flags, log) : undefined;
  const siblings = await openSiblings(flags, client, () => leaderTasks.certificate?.caBundle ?? ownTls?.ca, log);
  parts.defer(() => siblings?.close());

  const metrics = createMetrics();
  const facts = (): ServerFacts => ({
    version: packageVersion(),
    memoryBytes: unreclaimableBytes(),
    ...(opened.iterations && { ...opened.iterations.facts, ...opened.publishFacts?.() }),
  });
  const { host, healthPort } = flags;
  const health = await startHealthServer({ host, healthPort, live: LIVE, ready: STARTING, facts, metrics, log });
  opened.health = health;
  const events = await openReplicaEvents(client, ownNamespace(flags.namespace), metrics, log);
  opened.watch(events);
  const reviews = new ReviewReports((review) => {
    logReview(log, review);
    metrics.recordReview(review);
    events.reviewed(review);
  });
  parts.defer(() => reviews.flush());
  return {
    ...cluster,
    opened,
    log,
    leaderTasks,
    accepted,
    policies,
    ownTls,
    metrics,
    siblings,
    health,
    events,
    reviews,
  };
}
