import { honorRetryAfter } from '../../cluster/client/retry-after.js';
import { SecretPublisher, type SecretPublisherOptions } from '../publish/secret-publisher.js';
import { publicationOf } from '../publish/publication.js';
import { fallbackSecret, type FallbackStore } from './fallback.js';

/** Keeps the fallback in Secrets beside those of the publication that `options` describes. */
export function secretStore(options: SecretPublisherOptions): FallbackStore {
  // A pause must outlast the publisher that was asked for it.
  const own = { ...options, client: honorRetryAfter(options.client), secret: fallbackSecret(options.secret) };
  let publisher: SecretPublisher | undefined;
  return {
    save(files, occurrence, signal) {
      publisher ??= new SecretPublisher(own);
      return publisher.publish(publicationOf(files), occurrence, signal);
    },
    isIntact: async (signal) => (await publisher?.isIntact(signal)) ?? true,
    async clear(signal) {
      publisher = undefined;
      await new SecretPublisher(own).removeAll(signal);
    },
  };
}
