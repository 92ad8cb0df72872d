import type { Logger } from 'pino';
import { fingerprint, readManifestFile } from './manifest-files.js';
import { logNotice } from './manifest-notice.js';
import { type Accepts, type Settlement, ManifestSet } from './manifest-set.js';
import { parseManifests, type ManifestResult } from './manifest.js';
import type { ManifestProblem } from './manifest-problem.js';

const ENCRYPTED = { message: 'is encrypted with SOPS', effect: 'its encrypted objects are unavailable' };

/**
 * The manifest files of one directory: reads them one by one and keeps, for each, the last good state. A file counts
 * whole or not at all: half of a half-written one would look like removals.
 */
export class ManifestCache {
  readonly #set: ManifestSet;
  readonly #fingerprints = new Map<string, string>();
  /** Files that do not parse now, with what was told of them. */
  readonly #broken = new Map<string, string>();

  constructor(
    private readonly root: string,
    private readonly accepts: Accepts,
    private readonly log: Logger,
  ) {
    this.#set = new ManifestSet(accepts);
  }

  /** Paths of all files that were there when they were last read. */
  paths(): readonly string[] {
    return [...this.#fingerprints.keys()];
  }

  /** Read before, and there at that time. */
  knows(path: string): boolean {
    return this.#fingerprints.has(path);
  }

  /** Something happened to the file since it was read, by its inode, size and times. */
  isStale(path: string): boolean {
    return this.#fingerprints.get(path) !== fingerprint(this.root, path);
  }

  /** Takes over what stands under the path now. */
  read(path: string): void {
    // This precedes the read, so that a change during the read makes the file stale.
    const print = fingerprint(this.root, path);
    const reading = readManifestFile(this.root, path);
    if (reading.kind === 'gone') return this.#forget(path);
    // An error such as too many open files can end without a change of the file, so the file stays stale.
    this.#fingerprints.set(path, reading.kind === 'unreadable' ? '' : print);
    const { objects, problems } = reading.kind === 'text' ? this.#parse(path, reading.text) : refused(reading.message);
    if (problems[0] !== undefined) return this.#keep(path, problems[0], problems);
    const available = objects.filter((object) => object.encrypted !== true);
    if (available.length < objects.length) logNotice(this.log, { file: path, ...ENCRYPTED });
    this.#set.put(path, available);
    if (this.#broken.delete(path))
      this.log.info({ file: path, objects: this.#set.size(path) }, 'Manifest file can be read again');
  }

  /** What all that was read since the last settlement comes to. */
  settle(): Settlement {
    return this.#set.settle();
  }

  #parse(path: string, text: string): ManifestResult {
    // `some-command > shop.yaml` empties the file long before it writes it.
    if (this.#set.size(path) > 0 && text.trim() === '') return refused('is empty: assumed to be partly written');
    return parseManifests(text, path, {
      isWatched: (apiVersion, kind) => this.accepts(apiVersion, kind).some(({ isSupporting }) => !isSupporting),
    });
  }

  /** Logs one line for a file, however many problems it has. */
  #keep(path: string, first: ManifestProblem, problems: readonly ManifestProblem[]): void {
    const told = JSON.stringify(problems);
    if (this.#broken.get(path) === told) return;
    this.#broken.set(path, told);
    const kept = this.#set.size(path);
    const stays = `its last good state stays (${kept === 1 ? '1 object' : `${kept} objects`}) until it can be read again`;
    const effect = kept > 0 ? stays : 'none of its objects is loaded';
    logNotice(this.log, { file: path, ...first, effect }, problems.length - 1);
  }

  #forget(path: string): void {
    this.#fingerprints.delete(path);
    this.#broken.delete(path);
    this.#set.drop(path);
  }
}

function refused(message: string): ManifestResult {
  return { objects: [], problems: [{ message }] };
}
