import { rm } from 'node:fs/promises';
import type { Logger } from 'pino';
import { createPublisher } from '../publish/publish-directory.js';
import { publicationOf } from '../publish/publication.js';
import { fallbackDirectory, type FallbackStore } from './fallback.js';

/** Keeps the fallback in OUTPUT/verified/current. */
export function directoryStore(output: string, log: Logger): FallbackStore {
  const directory = fallbackDirectory(output);
  const publisher = createPublisher({ directory, log, isBackground: true });
  return {
    save: (files, occurrence, signal) =>
      publisher.publish(publicationOf(files), occurrence, signal).then(() => publisher.tidy()),
    clear: () => rm(directory, { recursive: true, force: true }),
  };
}
