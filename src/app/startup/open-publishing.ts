import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { UsageError } from '../../util/usage-error.js';
import { openReloader, type ReloadFlags, type ReloadObservers } from './open-reloader.js';
import type { Opened } from './opened.js';
import type { Iteration } from '../iterations/iteration.js';
import type { LeaderTasks } from '../leader-tasks.js';
import type { ServerFacts } from '../pod-facts.js';
import type { RuntimeOptions } from '../runtime.js';

export interface PublishFlags extends ReloadFlags {
  readonly namespace?: string;
  /** Accepted configurations are published to this Secret too. */
  readonly publishSecret?: NamespacedName;
  /** The Service of the Secret's followers. They reload their own HAProxy and report what it runs. */
  readonly followers?: NamespacedName;
  readonly host?: string;
  /** Where followers connect. Default: any free port. */
  readonly streamPort?: number;
  /** Where they find all servers, as HOST:PORT. */
  readonly streamAddress?: readonly string[];
}

export interface PublishObservers extends ReloadObservers {
  readonly leaderTasks: Pick<LeaderTasks, 'eachTerm' | 'termNumber'>;
  readonly iteration: () => Pick<Iteration, 'publishedAgeMs' | 'liveEndpoints'> | undefined;
  /** Takes what has to be closed at shutdown. */
  readonly onOpen: (part: Opened['watches'][number]) => void;
}

export interface Publishing extends Pick<RuntimeOptions, 'publishTo' | 'reloader'> {
  readonly publishFacts?: () => Pick<ServerFacts, 'published' | 'storeProblem'>;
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
  if (publishSecret === undefined && flags.streamPort !== undefined)
    throw new UsageError('--stream-port needs --publish-secret: followers get their credentials beside that Secret');
  if (flags.streamAddress !== undefined && !flags.streamPort)
    throw new UsageError('--stream-address needs a fixed --stream-port');
  if (publishSecret === undefined) return { reloader };
  if (client === undefined) throw new UsageError('--publish-secret needs a cluster: pass --kube or --kubeconfig');
  const { openClusterPublishing } = await import('./open-cluster-publishing.js');
  const publishing = await openClusterPublishing({ ...flags, publishSecret }, client, log, observers);
  return { ...publishing, reloader: publishing.reloader ?? reloader };
}
