import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { FollowerSlices } from '../../dataplane/follow/follower-slices.js';
import { Followers } from '../../dataplane/follow/followers.js';
import type { PublishedSecrets } from '../../dataplane/follow/secret-source.js';
import { ClusterPublisher } from '../../dataplane/publish/cluster-publisher.js';
import { DurableCopy } from '../../dataplane/publish/durable-copy.js';
import { sendHeartbeats } from '../../dataplane/publish/heartbeat.js';
import { noDirectory } from '../../dataplane/publish/publish-targets.js';
import { SecretPublisher } from '../../dataplane/publish/secret-publisher.js';
import { FollowersReloader } from '../../dataplane/reload/reload-followers.js';
import { addressText } from '../../dataplane/stream/address.js';
import { CredentialStore } from '../../dataplane/stream/credential-store.js';
import { accessSecret } from '../../dataplane/stream/credentials.js';
import { StreamServer } from '../../dataplane/stream/stream-server.js';
import { STREAM_SECRET } from '../../install/manifest.js';
import { MetricFactory } from '../../server/metric-factory.js';
import { Notifier } from '../../util/notifier.js';
import { ownNamespace } from '../../util/own-namespace.js';
import { messageOf } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';
import type { NamespacedName, PublishFlags, Publishing, PublishObservers } from './publishing-options.js';

/** Opens what `--publish-secret` stands for: the stream, the Secrets and the heartbeat. */
export async function openClusterPublishing(
  flags: PublishFlags & { readonly publishSecret: NamespacedName },
  client: ApiClient,
  log: Logger,
  observers: PublishObservers,
): Promise<Publishing> {
  const { leaderTasks, iteration, onRunning, onOpen } = observers;
  const own = ownNamespace(flags.namespace);
  const target = { client, namespace: flags.publishSecret.namespace ?? own, secret: flags.publishSecret.name, log };
  const changed = new Notifier();
  const onFollowers = (): void => {
    changed.notify();
    durable.schedule();
  };

  const stream: StreamServer = new StreamServer({
    publication: () => publisher.announcement,
    part: (digest, bases) => publisher.part(digest, bases),
    endpoints: () => iteration()?.liveEndpoints,
    onReport: () => changed.notify(),
    onLeft: onFollowers,
    log,
  });
  const watchFollowers = ({ namespace = own, name: service }: NamespacedName): Followers => {
    const slices = new FollowerSlices({ client, namespace, service, onChange: onFollowers, log });
    onOpen(slices.reflector);
    leaderTasks.eachTerm(() => slices.reflector.start());
    return new Followers({ client, namespace, service, watched: () => slices.current, stream });
  };
  const followers = flags.followers && watchFollowers(flags.followers);
  const durable = new DurableCopy({
    secrets: new SecretPublisher(target),
    areAllConnected: () => followers?.areAllConnected === true,
    log,
  });
  const publisher = new ClusterPublisher({
    stream,
    durable,
    termNumber: () => leaderTasks.termNumber,
    ageMs: () => iteration()?.publishedAgeMs,
    withdrawals: () => iteration()?.withdrawals,
  });

  await listen(stream, flags, target, observers);
  leaderTasks.eachTerm((term) => void sendHeartbeats(target, () => publisher.storedConfirmation, term));
  new MetricFactory(observers.registry).condition(
    'rendergate_publication_unstored',
    '1 while the leader updates the connected proxies, but cannot write the published Secrets.',
    () => durable.problem !== undefined,
  );
  const published = (): string | undefined => publisher.index?.digest;
  return {
    publishTo: [publisher],
    directory: flags.secretOnly === true ? noDirectory(`secret ${target.namespace}/${target.secret}`) : undefined,
    reloader: followers && new FollowersReloader({ followers, published, changed, onRunning, log }),
    publishFacts: () => ({
      published: publisher.index && { occurrence: publisher.index.occurrence, digest: publisher.index.digest },
      storeProblem: durable.problem,
      followers: followers === undefined ? stream.reports : undefined,
    }),
  };
}

/** Opens no port that a follower could not find. */
async function listen(
  stream: StreamServer,
  { host, streamPort, streamAddress = [], namespace }: PublishFlags,
  { client, log, ...published }: PublishedSecrets,
  { leaderTasks, onOpen }: PublishObservers,
): Promise<void> {
  const ownHost = host === undefined || ['0.0.0.0', '::'].includes(host) ? process.env['POD_IP'] : host;
  if (ownHost === undefined && streamPort === undefined) return;
  onOpen(stream);
  const port = await stream.listen(streamPort ?? 0, host).catch((error: unknown) => {
    throw new UsageError(`cannot listen for proxies: ${messageOf(error)}; choose another --stream-port`);
  });
  const credentials = new CredentialStore({
    client,
    forServers: { namespace: ownNamespace(namespace), name: STREAM_SECRET },
    forFollowers: { namespace: published.namespace, name: accessSecret(published.secret) },
    // With the leader's own address, a proxy finds it while DNS is down.
    addresses: ownHost === undefined ? streamAddress : [addressText({ host: ownHost, port }), ...streamAddress],
    onTls: (tls) => stream.setTls(tls),
    log,
  });
  onOpen(credentials.reflector);
  credentials.reflector.start();
  leaderTasks.eachTerm((term) => void credentials.lead(term));
}
