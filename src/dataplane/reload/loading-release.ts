import { readlink, realpath, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type FileChange, mergeChanges } from '../publish/file-change.js';

/** Lets publications go on during a reload. */
export interface LoadHooks {
  /** Runs `enter` while `current` does not change. It resolves when HAProxy no longer reads through that link. */
  withRelease<T>(enter: () => Promise<T>): Promise<T>;
  /** The new worker has begun to serve the release of the last `withRelease`. */
  onLoaded(): void;
}

/** The release that HAProxy is loading. A link beside `current` keeps it on disk while newer ones are published. */
export class LoadingRelease {
  #changes: readonly FileChange[] | undefined = [];
  #isNewest = true;

  private constructor(
    readonly path: string,
    readonly occurrence: string | undefined,
  ) {}

  /** Call while nothing is being published. */
  static async pin(current: string, occurrence: string | undefined): Promise<LoadingRelease> {
    await LoadingRelease.unpin(current);
    await symlink(await readlink(current), pinOf(current));
    return new LoadingRelease(await realpath(current), occurrence);
  }

  /** Also removes the link of a process that was killed during a reload. */
  static unpin(current: string): Promise<void> {
    return rm(pinOf(current), { force: true });
  }

  /** How the newest release differs from this one. Undefined if that is unknown. */
  get changes(): readonly FileChange[] | undefined {
    return this.#changes;
  }

  /** Its name does not tell: a follower writes one occurrence again whenever it disables other servers. */
  get isNewest(): boolean {
    return this.#isNewest;
  }

  published(changes: readonly FileChange[] | undefined): void {
    this.#isNewest = false;
    this.#changes = mergeChanges(this.#changes, changes);
  }
}

function pinOf(current: string): string {
  return join(dirname(current), 'reloading');
}
