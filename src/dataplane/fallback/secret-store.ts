import { hash } from 'node:crypto';
import { honorRetryAfter } from '../../cluster/client/retry-after.js';
import { MAIN_FILE } from '../../config/render-config.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import { digestWithoutPods, MAX_CHURN_DELAY_MS } from '../publish/endpoint-churn.js';
import { SecretPublisher, type SecretPublisherOptions } from '../publish/secret-publisher.js';
import { publicationOf } from '../publish/publication.js';
import { fallbackSecret, type FallbackStore } from './fallback.js';

interface Saved {
  readonly outline: string;
  readonly term: AbortSignal;
  /** Until then, an output that differs only in its Pods is not written. */
  readonly keptUntil: number;
  isBehind: boolean;
}

/**
 * Keeps the fallback in Secrets beside those of the publication that `options` describes. Changed Pods are written rarely,
 * because a proxy that confirms its endpoints never uses those of the fallback.
 */
export function secretStore(options: SecretPublisherOptions): FallbackStore {
  // A pause must outlast the publisher that was asked for it.
  const own = { ...options, client: honorRetryAfter(options.client), secret: fallbackSecret(options.secret) };
  let publisher: SecretPublisher | undefined;
  let saved: Saved | undefined;
  return {
    async save(files, occurrence, term) {
      const outline = await outlineOf(files);
      if (saved?.outline === outline && saved.term === term && performance.now() < saved.keptUntil) {
        saved.isBehind = true;
        return;
      }
      saved = undefined;
      publisher ??= new SecretPublisher(own);
      await publisher.publish(publicationOf(files), occurrence, term);
      saved = { outline, term, keptUntil: performance.now() + MAX_CHURN_DELAY_MS, isBehind: false };
    },
    async isIntact(signal) {
      const isDue = saved?.isBehind === true && performance.now() >= saved.keptUntil;
      const isIntact = !isDue && ((await publisher?.isIntact(signal)) ?? true);
      if (!isIntact) saved = undefined;
      return isIntact;
    },
    async clear(signal) {
      publisher = undefined;
      saved = undefined;
      await new SecretPublisher(own).removeAll(signal);
    },
  };
}

/** A digest of everything but the Pods. */
async function outlineOf(files: readonly FlatFile[]): Promise<string> {
  const main = files.filter(({ name }) => name === MAIN_FILE);
  const others = await publicationOf(files.filter(({ name }) => name !== MAIN_FILE)).list();
  return hash('sha256', JSON.stringify(others) + digestWithoutPods(Buffer.from(JSON.stringify(main))));
}
