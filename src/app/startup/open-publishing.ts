import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { FollowersReloader } from '../../dataplane/reload/reload-followers.js';
import { UsageError } from '../../util/usage-error.js';
import { openReloader, type ReloadFlags, type ReloadObservers } from './open-reloader.js';
import { ownNamespace } from '../../util/own-namespace.js';
import type { LeaderTasks } from '../leader-tasks.js';
import type { ServerFacts } from '../pod-facts.js';
import type { RuntimeOptions } from '../runtime.js';

export interface PublishFlags extends ReloadFlags {
  readonly namespace?: string;
  /** Accepted configurations are published to this Secret too. */
  readonly publishSecret?: NamespacedName;
  /** The Service of the Secret's followers. They reload their own HAProxy and report what it runs. */
  readonly followers?: NamespacedName;
}

export interface PublishObservers extends ReloadObservers, Pick<LeaderTasks, 'eachTerm'> {
  /** Whether this replica has published the cluster's endpoints as they are now. */
  readonly isCurrent: () => boolean;
}

export interface Publishing extends Pick<RuntimeOptions, 'publishTo' | 'reloader'> {
  readonly published?: () => ServerFacts['published'];
}

export interface NamespacedName {
  /** Default: the namespace of this installation. */
  readonly namespace?: string;
  readonly name: string;
}

/**
 * Opens the publish targets other than the output directory, and the reloader that confirms what HAProxy runs. Throws
 * UsageError for conflicting flags.
 */
export async function openPublishing(
  flags: PublishFlags,
  client: ApiClient | undefined,
  log: Logger,
  observers: PublishObservers,
): Promise<Publishing> {
  const { publishSecret, followers } = flags;
  const reloader = openReloader(flags, log, observers);
  if (publishSecret === undefined && followers !== undefined)
    throw new UsageError('--followers needs --publish-secret: followers read that Secret');
  if (publishSecret === undefined) return { reloader };
  if (client === undefined) throw new UsageError('--publish-secret needs a cluster: pass --kube or --kubeconfig');
  const { SecretPublisher } = await import('../../dataplane/publish/secret-publisher.js');
  const { sendHeartbeats } = await import('../../dataplane/publish/heartbeat.js');
  const own = ownNamespace(flags.namespace);
  const { namespace: place = own, name: secret } = publishSecret;
  const target = { client, namespace: place, secret, log };
  const publisher = new SecretPublisher(target);
  const currentDigest = (): string | undefined => (observers.isCurrent() ? publisher.digest : undefined);
  const { watchStartingProxies } = await import('../../dataplane/follow/starting-proxies.js');
  const proxies = followers && { client, namespace: followers.namespace ?? own, service: followers.name };
  observers.eachTerm((term) => {
    const demand = proxies && watchStartingProxies({ ...proxies, log }, term);
    void sendHeartbeats(target, currentDigest, term, demand);
  });
  const publishTo = [publisher];
  const published = () => publisher.index && { occurrence: publisher.index.occurrence, digest: publisher.index.digest };
  if (proxies === undefined) return { publishTo, reloader, published };
  const { Followers } = await import('../../dataplane/follow/followers.js');
  const asked = { followers: new Followers(proxies), published: () => publisher.digest };
  return { publishTo, published, reloader: new FollowersReloader({ ...asked, onRunning: observers.onRunning, log }) };
}
