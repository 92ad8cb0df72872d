import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { orClose } from '../util/or-close.js';
import { ManifestWatcher, type WatcherOptions, type WatchTimes } from './manifest-watcher.js';
import { systemErrorCode } from '../util/system-error.js';

export type WatchOptions = Omit<WatcherOptions, keyof WatchTimes> & Partial<WatchTimes>;

export interface ManifestWatch {
  /** No call of `onChanges` after it has resolved. */
  close(): Promise<void>;
}

/** The path given for manifests is not there, cannot be read, or is of the wrong kind. */
export class ManifestPathError extends Error {
  override readonly name = 'ManifestPathError';
  readonly code = 'MANIFESTS_UNREADABLE';
}

const DEFAULT_TIMES: WatchTimes = { debounceMs: 20, goneMs: 100, longestWaitMs: 1_000, rescanMs: 10_000 };

/**
 * A directory of manifests as a cluster (docs/internals/architecture.md#modes, embedded mode): watches `*.yaml`, `*.yml` and `*.json` in it and
 * below, and tells what changes. Resolves after the first batch. Files that do not parse keep their last
 * good state; of an object in several files the first in path order counts; both are warned of.
 * Throws ManifestPathError when there is no such directory.
 */
export async function watchManifests(directory: string, options: WatchOptions): Promise<ManifestWatch> {
  if (!isDirectory(directory))
    throw new ManifestPathError(`${directory} is not a directory: give the one with the manifests`);
  const watcher = new ManifestWatcher(resolve(directory), { ...DEFAULT_TIMES, ...options });
  await orClose(watcher, () => watcher.start());
  return watcher;
}

function isDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch (cause) {
    const code = systemErrorCode(cause);
    const reason = code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`;
    throw new ManifestPathError(`${path} ${reason}: give a directory of manifests, or create it first`, { cause });
  }
}
