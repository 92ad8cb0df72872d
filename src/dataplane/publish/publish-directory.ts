import { existsSync, lstatSync, mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { lstat, readdir, rename, rm } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import type { Logger } from 'pino';
import { systemErrorCode } from '../../util/system-error.js';
import { syncToDisk } from './durable-file.js';
import type { FileChange } from './file-change.js';
import type { Publication } from './publication.js';
import { pinnedReleases } from './release-pins.js';
import { InvalidFileName, ReleaseManifest, type ReleasePlan } from './release-manifest.js';
import { writeRelease, type WrittenRelease } from './release-writer.js';
import { SparePool } from './spare-pool.js';

export interface PublisherOptions {
  readonly directory: string;
  readonly log?: Logger;
  /** Nobody waits for a publication, so no spares are made in advance. */
  readonly isBackground?: boolean;
  /** Files that its current release has too are linked instead of written. Results then have no `changes`. */
  readonly twin?: DirectoryPublisher | undefined;
}

export interface Published {
  readonly path: string;
  /** The difference from the previous result of this publisher. Undefined when it is unknown. */
  readonly changes: readonly FileChange[] | undefined;
}

export interface Publisher {
  /**
   * Atomically makes the files the current release. Calls are serialized. On a failure, or if the signal aborts before
   * the switch, it rejects with PublishError and `current` is unchanged.
   */
  publish(publication: Publication, occurrence: string, signal?: AbortSignal): Promise<Published>;
  /**
   * Removes expired releases and prepares spares. Call it once the last publication is in use, or the next one has to do
   * that first. Never rejects.
   */
  tidy(): Promise<void>;
  /** The path of the release that `current` points to, if any. */
  current(): Promise<string | undefined>;
}

/** Nothing was published, and the previous release is still in use. */
export class PublishError extends Error {
  override readonly name = 'PublishError';
  readonly code = 'PUBLISH_FAILED';
}

/**
 * Publishes into `releases/<occurrence>/`, and switches the symbolic link `current` with one rename. After a crash at
 * any point, `current` is a complete release. Partial work has a hidden name and is removed at the next start. Only one
 * publisher may use the directory at a time.
 */
export function createPublisher(options: PublisherOptions): DirectoryPublisher {
  return new DirectoryPublisher(options);
}

/** The prefixes of partly written and partly removed releases. */
const STAGED = '.new-';
const REMOVED = '.old-';
const SPARES = '.spare';
const NEXT_LINK = '.current-new';
/** Including the current one. A process may still be reading an earlier release. */
const KEPT_RELEASES = 3;

/**
 * On the way to the switch, calls that only touch a name are synchronous. A round trip to the thread pool takes many times
 * as long as such a call.
 */
export class DirectoryPublisher implements Publisher {
  readonly #directory: string;
  readonly #releases: string;
  readonly #spares: SparePool;
  readonly #log: Logger | undefined;
  /** Names of releases, oldest first; undefined until the directory has been prepared. */
  #order: readonly string[] | undefined;
  /** The files of the current release, if this process wrote it. */
  #manifest = new ReleaseManifest();
  #queue: Promise<unknown> = Promise.resolve();
  /** The last publication, until it has been tidied up after. */
  #untidy: { readonly signal: AbortSignal | undefined } | undefined;

  constructor(private readonly options: PublisherOptions) {
    this.#directory = resolve(options.directory);
    this.#releases = join(this.#directory, 'releases');
    this.#spares = new SparePool(join(this.#directory, SPARES), KEPT_RELEASES);
    this.#log = options.log;
  }

  publish(publication: Publication, occurrence: string, signal?: AbortSignal): Promise<Published> {
    const result = this.tidy().then(() => this.#publishReporting(publication, occurrence, signal));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  tidy(): Promise<void> {
    const tidied = this.#queue.then(() => this.#tidy());
    this.#queue = tidied;
    return tidied;
  }

  current(): Promise<string | undefined> {
    return Promise.resolve(currentRelease(this.#directory));
  }

  async #publishReporting(
    publication: Publication,
    occurrence: string,
    signal: AbortSignal | undefined,
  ): Promise<Published> {
    const fault = faultOfOccurrence(occurrence);
    if (fault !== undefined) throw this.#error(occurrence, fault);
    try {
      return await this.#publish(publication, occurrence, signal);
    } catch (error) {
      throw this.#error(occurrence, explain(error), error);
    }
  }

  async #publish(publication: Publication, occurrence: string, signal: AbortSignal | undefined): Promise<Published> {
    // The directory may have been removed, or another one mounted over it.
    const current = await this.current();
    if (current === undefined || current !== this.#manifest.path) this.#order = undefined;
    const order = (this.#order ??= await this.#prepare());
    const name = this.#freeName(occurrence);
    const path = join(this.#releases, name);
    const plan = this.#manifest.plan(await publication.list(this.#manifest.version));
    const { written, changes } = await this.#write(path, publication, plan);
    await orRemove(path, () => this.#switchTo(name, signal));
    this.#manifest.commit(path, plan, written);
    await this.#spares.published(path, this.#manifest, plan, written).catch((error: unknown) => this.#noSpare(error));
    this.#order = [...order, name];
    this.#untidy = { signal };
    return { path, changes };
  }

  async #tidy(): Promise<void> {
    const last = this.#untidy;
    this.#untidy = undefined;
    // The directory may have been removed or replaced since. The next publication then starts over.
    if (last === undefined || this.#order === undefined || currentRelease(this.#directory) !== this.#manifest.path)
      return;
    this.#order = await this.#expire(this.#order);
    if (this.options.isBackground !== true) await this.#fillSpares(last.signal);
  }

  async #fillSpares(signal: AbortSignal | undefined): Promise<void> {
    try {
      await this.#spares.fill(this.#manifest, signal);
    } catch (error) {
      if (signal?.aborted !== true) this.#noSpare(error);
    }
  }

  #noSpare(error: unknown): void {
    const effect = 'a later publication links or writes every file';
    this.#log?.warn({ directory: this.#directory, reason: explain(error), effect }, 'cannot prepare a spare directory');
  }

  /** The release gets its final name only when it is complete. */
  async #write(path: string, publication: Publication, plan: ReleasePlan): Promise<WrittenRelease> {
    const staged = join(this.#releases, STAGED + basename(path));
    if (existsSync(staged)) await rm(staged, { recursive: true, force: true });
    const twin = this.options.twin === undefined ? undefined : this.options.twin.#manifest;
    return orRemove(staged, async () => {
      const release = await writeRelease(staged, {
        publication,
        plan,
        current: this.#manifest,
        spares: this.#spares,
        twin,
      });
      renameSync(staged, path);
      return release;
    });
  }

  /** An earlier process may have used the same occurrence name. */
  #freeName(occurrence: string): string {
    let name = occurrence;
    const isTaken = (): boolean => lstatSync(join(this.#releases, name), { throwIfNoEntry: false }) !== undefined;
    for (let count = 2; isTaken(); count++) name = `${occurrence}.${count}`;
    return name;
  }

  async #switchTo(name: string, signal: AbortSignal | undefined): Promise<void> {
    await syncToDisk([this.#releases]);
    if (signal?.aborted === true) throw new Withdrawn();
    const next = join(this.#directory, NEXT_LINK);
    rmSync(next, { force: true });
    symlinkSync(join('releases', name), next);
    await orRemove(next, () => renameSync(next, join(this.#directory, 'current')));
  }

  /** The release is already in use, so this must not fail. An error is logged, and the next publication tries again. */
  async #expire(order: readonly string[]): Promise<readonly string[]> {
    const old = order.slice(0, -KEPT_RELEASES);
    const kept = order.slice(-KEPT_RELEASES);
    try {
      // Until the switch is on disk, a power cut can bring back the previous `current`.
      await syncToDisk([this.#directory]);
      const pins = await pinnedReleases(this.#directory);
      const pinned: string[] = [];
      for (const name of old) {
        if (pins.has(name)) pinned.push(name);
        else await this.#remove(name);
      }
      return [...pinned, ...kept];
    } catch (error) {
      this.#log?.warn({ directory: this.#directory, reason: explain(error) }, 'Old releases could not be removed');
      return order;
    }
  }

  /** Renames first, so that a partly deleted release cannot be taken for a complete one. */
  async #remove(name: string): Promise<void> {
    const removed = join(this.#releases, REMOVED + name);
    await rename(join(this.#releases, name), removed).catch(ignoreMissing);
    await this.#spares.recycle(join(this.#releases, name), removed).catch((error: unknown) => this.#noSpare(error));
    await rm(removed, { recursive: true, force: true });
  }

  /** Creates the directories, removes the leftovers of a killed publisher, and lists the existing releases. */
  async #prepare(): Promise<readonly string[]> {
    mkdirSync(this.#releases, { recursive: true });
    await this.#refuseForeignCurrent();
    this.#manifest = new ReleaseManifest();
    await this.#spares.clear();
    await rm(join(this.#directory, NEXT_LINK), { recursive: true, force: true });
    const names = await readdir(this.#releases);
    for (const name of names) {
      if (isLeftOver(name)) await rm(join(this.#releases, name), { recursive: true, force: true });
    }
    return this.#byAge(names.filter((name) => !name.startsWith('.')));
  }

  /** The current one counts as the newest, so that it is never removed before a newer one has taken its place. */
  async #byAge(names: readonly string[]): Promise<readonly string[]> {
    const current = basename((await this.current()) ?? '');
    const aged = await Promise.all(
      names.map(async (name) => ({ name, age: (await lstat(join(this.#releases, name))).mtimeMs })),
    );
    const older = aged.filter(({ name }) => name !== current).sort((a, b) => a.age - b.age);
    return [...older.map(({ name }) => name), ...names.filter((name) => name === current)];
  }

  async #refuseForeignCurrent(): Promise<void> {
    const stats = await lstat(join(this.#directory, 'current')).catch(ignoreMissing);
    if (stats !== undefined && !stats.isSymbolicLink())
      throw new ForeignEntry('current is not a symbolic link created by rendergate: move it away');
  }

  #error(occurrence: string, reason: string, cause?: unknown): PublishError {
    const message = `Cannot publish ${occurrence} to ${this.#directory}: ${reason}. The previous configuration stays in use.`;
    return new PublishError(message, cause === undefined ? undefined : { cause });
  }
}

class ForeignEntry extends Error {}

/** The signal aborted, for example because the leader's term ended. */
class Withdrawn extends Error {
  override readonly message = 'it was withdrawn';
}

function currentRelease(directory: string): string | undefined {
  try {
    const path = resolve(directory, readlinkSync(join(directory, 'current')));
    return lstatSync(path).isDirectory() ? path : undefined;
  } catch {
    return undefined;
  }
}

function isLeftOver(name: string): boolean {
  return name.startsWith(STAGED) || name.startsWith(REMOVED);
}

function faultOfOccurrence(occurrence: string): string | undefined {
  const fit = /^[A-Za-z0-9][A-Za-z0-9._-]{0,199}$/.test(occurrence);
  return fit ? undefined : 'the name of an occurrence has letters, digits, ".", "_" and "-" only';
}

/** Removes the path if the work fails. */
async function orRemove<T>(path: string, work: () => Promise<T> | T): Promise<T> {
  try {
    return await work();
  } catch (error) {
    await rm(path, { recursive: true, force: true }).catch(() => undefined);
    throw error;
  }
}

function ignoreMissing(error: unknown): undefined {
  if (systemErrorCode(error) === 'ENOENT') return undefined;
  throw error;
}

const REASONS: ReadonlyMap<string, string> = new Map([
  ['ENOSPC', 'the disk is full; free some space'],
  ['EDQUOT', 'the disk quota is used up; free some space'],
  ['EROFS', 'the file system is read-only; use a writable directory'],
  ['EACCES', 'permission denied; give this user write access'],
  ['EPERM', 'permission denied; give this user write access'],
  ['ENOTDIR', 'there is a file where a directory has to be; move it away'],
  ['EEXIST', 'there is a file where a directory has to be; move it away'],
  ['ENAMETOOLONG', 'a file name is longer than the file system allows'],
]);

function explain(error: unknown): string {
  if (error instanceof ForeignEntry || error instanceof Withdrawn || error instanceof InvalidFileName)
    return error.message;
  const code = systemErrorCode(error);
  const reason = REASONS.get(code);
  return reason === undefined ? code : `${reason} (${code})`;
}
