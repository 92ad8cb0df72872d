import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { directoryStore } from '../../dataplane/fallback/directory-store.js';
import { Fallback } from '../../dataplane/fallback/fallback.js';
import { ownNamespace } from '../../util/own-namespace.js';
import { UsageError } from '../../util/usage-error.js';
import { openReloader } from './open-reloader.js';
import type { PublishFlags, Publishing, PublishObservers } from './publishing-options.js';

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
  if (publishSecret === undefined && flags.secretOnly === true)
    throw new UsageError('--secret-only needs --publish-secret: nothing would be published');
  if (flags.streamAddress !== undefined && !flags.streamPort)
    throw new UsageError('--stream-address needs a fixed --stream-port');
  if (publishSecret === undefined) return { reloader };
  if (client === undefined) throw new UsageError('--publish-secret needs a cluster: pass --kube or --kubeconfig');
  const { openClusterPublishing } = await import('./open-cluster-publishing.js');
  const publishing = await openClusterPublishing({ ...flags, publishSecret }, client, log, observers);
  return { ...publishing, reloader: publishing.reloader ?? reloader };
}

/** Keeps the last fully checked output wherever the newest one is published. */
export async function openFallback(flags: PublishFlags, client: ApiClient | undefined, log: Logger): Promise<Fallback> {
  const stores = flags.secretOnly === true ? [] : [directoryStore(flags.output, log)];
  if (flags.publishSecret !== undefined && client !== undefined) {
    const { secretStore } = await import('../../dataplane/fallback/secret-store.js');
    const { namespace = ownNamespace(flags.namespace), name: secret } = flags.publishSecret;
    stores.push(secretStore({ client, namespace, secret, log }));
  }
  return new Fallback(stores, log);
}
