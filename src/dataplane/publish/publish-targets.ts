import { type FileChange, mergeChanges } from './file-change.js';
import type { Publisher } from './publish-directory.js';
import type { Publication } from './publication.js';

/** A destination besides the output directory. */
export interface PublishTarget {
  publish(publication: Publication, occurrence: string, signal?: AbortSignal): Promise<unknown>;
  /** Whether the last publication still exists. */
  isIntact(signal: AbortSignal): Promise<boolean>;
}

/** Publishes to the directory and then to each target. If one fails, the caller repeats the whole publication. */
export function withTargets(
  directory: Publisher,
  targets: readonly PublishTarget[],
): Publisher & Pick<PublishTarget, 'isIntact'> {
  // When a target fails, the directory has already changed. The next result includes those changes.
  let unreported: readonly FileChange[] | undefined = [];
  return {
    current: () => directory.current(),
    tidy: () => directory.tidy(),
    isIntact: async (signal) => {
      for (const target of targets) if (!(await target.isIntact(signal))) return false;
      return (await directory.current()) !== undefined;
    },
    publish: async (publication, occurrence, signal) => {
      const published = await directory.publish(publication, occurrence, signal);
      const changes = (unreported = mergeChanges(unreported, published.changes));
      for (const target of targets) await target.publish(publication, occurrence, signal);
      unreported = [];
      return { ...published, changes };
    },
  };
}
