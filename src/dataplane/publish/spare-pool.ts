import { randomUUID } from 'node:crypto';
import { linkSync, lstatSync, renameSync, rmdirSync, unlinkSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { inSlices } from '../../util/in-slices.js';
import { systemErrorCode } from '../../util/system-error.js';
import { fingerprintOf, hasFingerprint } from './fingerprint.js';
import type { ReleaseManifest, ReleasePlan, WrittenFile } from './release-manifest.js';

/** The subdirectories of a release or a spare. */
interface Copy {
  readonly path: string;
  /** The fingerprint of each subdirectory. */
  readonly directories: ReadonlyMap<string, string>;
  /** The names at which it differs from the current release. */
  readonly outdated: Set<string>;
}

/** Fewer files than this are cheap enough to link one by one. */
const MIN_FILES = 64;
/** Files that each publication tests for in-place edits, which a directory's fingerprint does not show. */
const SAMPLE = 8;

/**
 * Recycles the subdirectories of expired releases, such as `certs/`. A new release takes them over with a rename and
 * replaces only the files that changed since.
 *
 * The release directory itself is never reused. A process that still has it as its working directory finds no files,
 * rather than files of two releases. Spares are never trusted across a restart, so they need no fsync.
 */
export class SparePool {
  readonly #releases = new Map<string, Copy>();
  /** Oldest first, so that a deleted key leaves every spare within a few publications. */
  readonly #spares: Copy[] = [];
  /** The first large release has been published, and `fill` has not run since. */
  #needsFill = false;

  constructor(
    private readonly directory: string,
    private readonly capacity: number,
  ) {}

  async clear(): Promise<void> {
    this.#releases.clear();
    this.#spares.length = 0;
    await remove(this.directory);
  }

  /**
   * Moves a spare into the empty directory `target`, and deletes from it whatever is not valid for the planned release.
   * Returns the deleted names, or undefined if no spare was used.
   */
  async moveInto(target: string, current: ReleaseManifest, plan: ReleasePlan): Promise<readonly string[] | undefined> {
    const spare = this.#spares.shift();
    if (spare === undefined) return undefined;
    try {
      if (!isIntact(spare) || !this.#seemsIntact(current)) return undefined;
      moveSubdirectories(spare, target);
    } finally {
      if (!removeIfEmpty(spare.path)) await remove(spare.path);
    }
    markOutdated(spare, [...plan.removed, ...plan.changed.map(({ name }) => name)]);
    await inSlices([...spare.outdated], (name) => removeOutdated(join(target, name)));
    for (const path of spare.directories.keys()) if (!plan.directories.has(path)) await remove(join(target, path));
    return [...spare.outdated];
  }

  /** Records the new current release. */
  async published(
    path: string,
    current: ReleaseManifest,
    plan: ReleasePlan,
    written: readonly WrittenFile[],
  ): Promise<void> {
    const names = [...plan.removed, ...written.map(({ name }) => name)];
    for (const copy of [...this.#releases.values(), ...this.#spares]) markOutdated(copy, names);
    const isFirst = this.#releases.size === 0;
    if (current.files.size - current.topLevel.size < MIN_FILES) return isFirst ? undefined : this.clear();
    // The set of a release that stays pinned would grow without limit.
    for (const copy of this.#releases.values())
      if (copy.outdated.size > current.files.size) this.#releases.delete(copy.path);
    const directories = [...plan.directories.keys()].filter((name) => name !== '');
    this.#releases.set(path, copyAt(path, directories, new Set()));
    this.#needsFill = isFirst;
  }

  /** Fills the pool after the first large release, so that the next publications are fast too. */
  async fill(current: ReleaseManifest, signal?: AbortSignal): Promise<void> {
    const release = this.#needsFill ? this.#releases.get(current.path ?? '') : undefined;
    this.#needsFill = false;
    if (release === undefined) return;
    const directories = [...release.directories.keys()];
    const files = [...current.files.keys()].filter(isNested);
    while (this.#spares.length < this.capacity) {
      await this.#add(directories, new Set(), async (spare) => {
        for (const name of directories) await mkdir(join(spare, name), { recursive: true });
        await inSlices(files, (name) => {
          signal?.throwIfAborted();
          linkSync(join(release.path, name), join(spare, name));
        });
      });
    }
  }

  /** Takes the subdirectories of an expired release, which was renamed from `path` to `hidden`. */
  async recycle(path: string, hidden: string): Promise<void> {
    const release = this.#releases.get(path);
    this.#releases.delete(path);
    if (release === undefined || this.#spares.length >= this.capacity) return;
    const moved = { ...release, path: hidden };
    if (isIntact(moved))
      await this.#add([...moved.directories.keys()], moved.outdated, (spare) => moveSubdirectories(moved, spare));
  }

  async #add(
    directories: readonly string[],
    outdated: Set<string>,
    fill: (path: string) => Promise<void> | void,
  ): Promise<void> {
    const path = join(this.directory, randomUUID());
    await mkdir(path, { recursive: true, mode: 0o700 });
    try {
      await fill(path);
      this.#spares.push(copyAt(path, directories, outdated));
    } catch (error) {
      await remove(path);
      throw error;
    }
  }

  /** Spares share their files with the current release. After any sign of an outside change, every file is verified. */
  #seemsIntact(current: ReleaseManifest): boolean {
    const release = this.#releases.get(current.path ?? '');
    if (release === undefined) return false;
    const files = current.sample(SAMPLE);
    return (
      isIntact(release) && files.every(({ name, fingerprint }) => hasFingerprint(join(release.path, name), fingerprint))
    );
  }
}

function isNested(name: string): boolean {
  return name.includes('/');
}

function markOutdated({ outdated }: Copy, names: readonly string[]): void {
  for (const name of names) if (isNested(name)) outdated.add(name);
}

function copyAt(path: string, names: readonly string[], outdated: Set<string>): Copy {
  const directories = new Map(names.map((name) => [name, fingerprintOf(lstatSync(join(path, name)))]));
  return { path, directories, outdated };
}

function isIntact({ path, directories }: Copy): boolean {
  return [...directories].every(([name, fingerprint]) => hasFingerprint(join(path, name), fingerprint));
}

function moveSubdirectories({ path, directories }: Copy, target: string): void {
  for (const name of directories.keys()) if (!isNested(name)) renameSync(join(path, name), join(target, name));
}

function removeIfEmpty(path: string): boolean {
  try {
    rmdirSync(path);
    return true;
  } catch {
    return false;
  }
}

/** Usually a file. It can be missing or a directory, if the name was new or had another use. */
function removeOutdated(path: string): Promise<void> | void {
  try {
    unlinkSync(path);
  } catch (error) {
    if (systemErrorCode(error) !== 'ENOENT') return remove(path);
  }
}

async function remove(path: string): Promise<void> {
  await rm(path, { recursive: true, force: true }).catch((error: unknown) => {
    // A parent of the path is a file in this copy, so the path does not exist.
    if (systemErrorCode(error) !== 'ENOTDIR') throw error;
  });
}
