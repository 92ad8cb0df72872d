import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { directoryStore } from '../../dataplane/fallback/directory-store.js';
import { Fallback } from '../../dataplane/fallback/fallback.js';
import { ownNamespace } from '../../util/own-namespace.js';
import type { PublishFlags } from './publishing-options.js';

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
