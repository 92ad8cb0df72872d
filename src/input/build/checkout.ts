import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { readManifestFile, walk } from '../../manifests/manifest-files.js';
import { MAX_FILE_BYTES, parseManifests } from '../../manifests/manifest.js';
import type { InputObject } from '../input-object.js';
import { ancestorsOf } from '../repository-files.js';
import { BuildError, kindAffectsTraffic } from './build.js';
import type { ChartOptions } from './helm/releases.js';
import { digestOf } from './helm/template.js';
import { pathInside } from './inside.js';
import type { EnvironmentOptions } from './place.js';
import { withoutTemporaryPaths } from './temporary.js';

const REMOTE = /^(?:[\w+]+:|[\w-]+@|github\.com[/:])/i;

/** The files that a build may read. All paths are real and absolute. */
export class Checkout {
  /** The directory that was asked for. */
  readonly directory: string;
  /** The nearest directory with a `.git`, or else `tree`. */
  readonly root: string;
  /** The side of a diff that `directory` belongs to, or else `directory`. */
  readonly tree: string;
  readonly #objects = new Map<string, readonly InputObject[]>();
  #directories: readonly string[] | undefined;
  #files: readonly string[] | undefined;

  constructor(
    private readonly path: string,
    readonly charts: ChartOptions,
    private readonly isDiff: boolean,
    readonly environment: EnvironmentOptions = {},
  ) {
    this.directory = realpathSync.native(path);
    const above = [this.directory, ...ancestorsOf(this.directory)];
    this.tree = above.find((one) => environment.trees?.includes(one)) ?? this.directory;
    this.root = above.find((one) => existsSync(join(one, '.git'))) ?? this.tree;
  }

  /** The name of a path, which is equal in both trees of a diff. Only exported revisions are sure to have equal roots. */
  label(path: string): string {
    if (!this.isDiff) return this.shown(path);
    return relative(withoutTemporaryPaths(this.root) === '.' ? this.root : this.tree, path) || '.';
  }

  /** The path as the user would write it. */
  shown(path: string): string {
    return join(this.path, relative(this.directory, path));
  }

  /** Undefined if the path is missing, outside the checkout or in `.git`, which can hold credentials. */
  find(directory: string, reference: string): string | undefined {
    const path = pathInside(this.root, resolve(directory, reference));
    return path === undefined || relative(this.root, path).split(sep).includes('.git') ? undefined : path;
  }

  /** Like `find`, but throws BuildError. */
  resolve(directory: string, reference: string): string {
    if (REMOTE.test(reference)) throw new BuildError('is remote, and is never fetched');
    const path = this.find(directory, reference);
    if (path === undefined) throw new BuildError('does not exist, or is outside the checkout');
    return path;
  }

  text(file: string): string {
    const reading = readManifestFile(file, '');
    if (reading.kind === 'text') return reading.text;
    throw new BuildError(reading.kind === 'gone' ? 'is not a file' : reading.message, this.digest(file));
  }

  /** Changes with the content of a file, or of the manifests in a directory. Empty for what may not be read. */
  digest(file: string): string {
    const path = this.find('.', file) ?? '';
    try {
      const stats = statSync(path);
      const below = stats.isDirectory() ? [...walk(path)].filter(({ kind }) => kind === 'file') : undefined;
      if (below !== undefined) return digestOf(below.map((one) => this.digest(join(path, one.path))).join());
      return digestOf(stats.isFile() && stats.size <= MAX_FILE_BYTES ? readFileSync(file) : String(stats.size));
    } catch {
      return '';
    }
  }

  /** All directories, relative to the root. */
  directories(): readonly string[] {
    return (this.#directories ??= [...walk(this.root)].flatMap(({ kind, path }) =>
      kind === 'directory' && path !== '' ? [path] : [],
    ));
  }

  /** All files, relative to the root. */
  files(): readonly string[] {
    const below = (path: string): string[] =>
      readdirSync(join(this.root, path), { withFileTypes: true })
        .filter(({ name }) => name !== '.git')
        .flatMap((entry) => (entry.isDirectory() ? below(join(path, entry.name)) : join(path, entry.name)));
    return (this.#files ??= below('').sort());
  }

  /** The objects of a file. Throws BuildError. */
  objects(file: string): readonly InputObject[] {
    return this.#objects.getOrInsertComputed(file, () => this.parse(this.text(file), file));
  }

  /** The objects of a text that is, or was generated from, the file. Throws BuildError. */
  parse(text: string, file: string): readonly InputObject[] {
    const isWatched = (apiVersion: string, kind: string): boolean =>
      kind === 'Secret' || (/^v1$|\.k8s\.io\//.test(apiVersion) && kindAffectsTraffic(kind));
    const { objects, problems } = parseManifests(text, file, { nameless: true, offline: true, isWatched });
    const [problem] = problems;
    const shown = this.shown(file);
    if (problem === undefined) return objects.map((object) => ({ ...object, file: shown }));
    const line = problem.line ?? 1;
    throw new BuildError(`line ${line}: ${problem.message}`, digestOf(text), `${shown}:${line}: ${problem.message}`);
  }
}
