import { basename, dirname } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { ObjectChange } from '../render/protocol/objects.js';
import { ManifestCache } from './manifest-cache.js';
import { comparePaths, exists, isLink, isManifestName, type WalkEntry } from './manifest-files.js';
import { logNotice, noticeOfConflict, noticeOfEntry } from './manifest-notice.js';
import type { Accepts } from './manifest-set.js';
import { identityOf, TreeWatch } from './tree-watch.js';

/** Milliseconds. */
export interface WatchTimes {
  /** Quiet time after an event before files are read: one save is several events. */
  readonly debounceMs: number;
  /** A file has to be away this long to count as removed: editors move the old one away before they write the new. */
  readonly goneMs: number;
  /** After this time files are read although events still come. */
  readonly longestWaitMs: number;
  /** The whole tree is looked through (not read) this often, since systems drop events, and network drives send none. */
  readonly rescanMs: number;
}

export interface WatcherOptions extends WatchTimes {
  /** Called with real changes only, in path order; the first call has all objects that are there. Never empty. */
  onChanges(batch: readonly ObjectChange[]): void;
  readonly log: Logger;
  readonly accepts: Accepts;
}

/** Longest piece of work on the main thread before others get their turn; a health check must not wait. */
const SLICE_MS = 8;

/** While the directory is away: how often to look for it. Once it is back: how long no file may come before it counts as whole. */
const LOST_POLL_MS = 500;

/**
 * Reads what events name, and tells the differences in one batch for each quiet moment. Events only say where to look:
 * what counts is what is there when it is read, so lost, doubled and late events do no harm.
 */
export class ManifestWatcher {
  readonly #cache: ManifestCache;
  readonly #tree: TreeWatch;
  /** Files to read, directories to look through. */
  readonly #files = new Set<string>();
  readonly #directories = new Set<string>();
  /** Missing files and since when. */
  readonly #missing = new Map<string, number>();
  /** Manifest files that are links. */
  readonly #links = new Set<string>();
  readonly #told = new Set<string>();
  #firstEvent: number | undefined;
  #timer: NodeJS.Timeout | undefined;
  #rescan: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();
  #working = true;
  #lost = false;
  /** Which directory the root was when it was last there, whether it can be watched or not. */
  #identity: string | undefined;
  /** Of a directory that came anew: the files that are new in it, and since when there are no others. */
  #filling: { readonly files: string; readonly since: number } | undefined;
  #closed = false;

  constructor(
    private readonly root: string,
    private readonly options: WatcherOptions,
  ) {
    this.#cache = new ManifestCache(root, options.accepts, options.log);
    this.#tree = new TreeWatch(root, {
      onEntry: (path) => this.#onEntry(path),
      onHidden: (directory) => this.#onHidden(directory),
      onDirectory: (path) => this.#look(path),
      onDoubt: () => this.#look(''),
      onUnwatched: (path, reason) => this.#onUnwatched(path, reason),
    });
  }

  /** Resolves when the first batch has been delivered. */
  async start(): Promise<void> {
    this.#directories.add('');
    this.#work = this.#readAll();
    await this.#work;
    this.#working = false;
    this.#planRescan();
  }

  async close(): Promise<void> {
    this.#closed = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#rescan);
    this.#tree.close();
    await this.#work;
  }

  #onEntry(path: string): void {
    if (!isManifestName(basename(path))) return;
    this.#files.add(path);
    this.#plan(this.options.debounceMs);
  }

  /** A mounted ConfigMap is replaced by moving one hidden link, into which the visible ones point. */
  #onHidden(directory: string): void {
    for (const link of this.#links) if (dirname(link) === (directory || '.')) this.#onEntry(link);
  }

  #look(directory: string): void {
    this.#directories.add(directory);
    this.#plan(this.options.debounceMs);
  }

  #onUnwatched(path: string, reason: string): void {
    const effect = `changes in it are seen only every ${this.options.rescanMs / 1000} s`;
    this.options.log.warn({ directory: path || '.', reason, effect }, 'Manifest directory cannot be watched');
  }

  /** Sets the timer anew, unless others have waited for too long already. */
  #plan(delay: number): void {
    if (this.#closed) return;
    const now = performance.now();
    this.#firstEvent ??= now;
    if (this.#timer !== undefined && now - this.#firstEvent > this.options.longestWaitMs) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#onQuiet(), delay);
  }

  get #pollMs(): number {
    return Math.min(LOST_POLL_MS, this.options.rescanMs);
  }

  #planRescan(): void {
    if (this.#closed) return;
    const delay = this.#lost ? this.#pollMs : this.options.rescanMs;
    this.#rescan = setTimeout(() => {
      this.#look('');
      this.#planRescan();
    }, delay).unref();
  }

  #onQuiet(): void {
    this.#timer = undefined;
    if (this.#working) return this.#plan(this.options.debounceMs);
    this.#working = true;
    this.#work = this.#readAll()
      .catch((err: unknown) => this.options.log.error({ err }, 'A batch of manifest changes could not be loaded'))
      .finally(() => {
        this.#working = false;
      });
  }

  async #readAll(): Promise<void> {
    if (!this.#rootIsThere()) return;
    const slice = new Slice();
    for (const directory of take(this.#directories)) await this.#lookThrough(directory, slice);
    const wait = this.#waitForFilling() || this.#waitForReturn();
    if (wait > 0) return this.#plan(wait);
    this.#firstEvent = undefined;
    for (const file of take(this.#files).sort(comparePaths)) {
      if (this.#closed) return;
      this.#read(file);
      await slice.yieldWhenOver();
    }
    if (!this.#closed) this.#settle();
  }

  /** Finds what is new or changed below a directory, by inode, size and times, and what is not there any more. */
  async #lookThrough(directory: string, slice: Slice): Promise<void> {
    const seen = new Set<string>();
    for (const entry of this.#tree.addTree(directory)) {
      if (this.#closed) return this.#tree.close();
      if (entry.kind === 'file' || entry.kind === 'link') seen.add(entry.path);
      else this.#tellOnce(entry);
      if (seen.has(entry.path) && this.#cache.isStale(entry.path)) this.#files.add(entry.path);
      await slice.yieldWhenOver();
    }
    const below = directory === '' ? '' : `${directory}/`;
    for (const path of this.#cache.paths()) if (path.startsWith(below) && !seen.has(path)) this.#files.add(path);
  }

  #tellOnce(entry: WalkEntry): void {
    if (entry.kind === 'directory' || this.#told.has(entry.path)) return;
    this.#told.add(entry.path);
    logNotice(this.options.log, noticeOfEntry(entry));
  }

  /**
   * How long to wait because the directory came anew and lacks files: `git clone` makes it at once and fills it seconds later.
   * While it has none at all it counts as gone.
   */
  #waitForFilling(): number {
    if (this.#filling === undefined) return 0;
    const now = performance.now();
    const there = [...this.#files].filter((file) => exists(this.root, file));
    const missing = this.#cache.paths().filter((file) => !exists(this.root, file));
    const isEmpty = there.length === 0 && missing.length > 0 && missing.length === this.#cache.paths().length;
    if (isEmpty) this.#tellLost();
    const files = there.join('\n');
    if (isEmpty || files !== this.#filling?.files) this.#filling = { files, since: now };
    const wait = missing.length === 0 ? 0 : this.#filling.since + this.#pollMs - now;
    if (wait > 0) this.#directories.add('');
    else this.#tellBack();
    return Math.max(0, wait);
  }

  /** How long to wait because a file that was there is missing; the whole batch waits, so that a rename stays one change. */
  #waitForReturn(): number {
    const now = performance.now();
    let wait = 0;
    for (const file of this.#files) {
      if (!this.#cache.knows(file) || exists(this.root, file)) {
        this.#missing.delete(file);
        continue;
      }
      const since = this.#missing.getOrInsert(file, now);
      wait = Math.max(wait, since + this.options.goneMs - now);
    }
    const waited = now - (this.#firstEvent ?? now);
    return waited > this.options.longestWaitMs ? 0 : wait;
  }

  #read(file: string): void {
    this.#missing.delete(file);
    if (isLink(this.root, file)) this.#links.add(file);
    else this.#links.delete(file);
    this.#cache.read(file);
  }

  #settle(): void {
    const { changes, conflicts } = this.#cache.settle();
    for (const conflict of conflicts) logNotice(this.options.log, noticeOfConflict(conflict));
    if (changes.length > 0) this.options.onChanges(changes);
  }

  /** Without the directory nothing is known, which is not the same as nothing being there: all objects stay. */
  #rootIsThere(): boolean {
    const identity = identityOf(this.root);
    if (identity !== undefined && identity === this.#identity) return true;
    this.#identity = identity;
    this.#tree.close();
    if (identity === undefined) return this.#tellLost();
    this.#filling ??= { files: '', since: performance.now() };
    this.#directories.add('');
    return true;
  }

  #tellBack(): void {
    if (this.#lost) this.options.log.info({ directory: this.root }, 'Manifest directory is back');
    this.#lost = false;
    this.#filling = undefined;
  }

  #tellLost(): false {
    const effect = 'all objects stay as they were until it is back, with manifests in it';
    if (!this.#lost) this.options.log.warn({ directory: this.root, effect }, 'Manifest directory is gone');
    this.#lost = true;
    this.#filling = undefined;
    clearTimeout(this.#rescan);
    this.#planRescan();
    return false;
  }
}

function take<T>(set: Set<T>): T[] {
  const members = [...set];
  set.clear();
  return members;
}

class Slice {
  #end = performance.now() + SLICE_MS;

  async yieldWhenOver(): Promise<void> {
    if (performance.now() < this.#end) return;
    await setImmediate();
    this.#end = performance.now() + SLICE_MS;
  }
}
