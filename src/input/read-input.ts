import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { GATEWAY_GROUP } from '../manifests/gateway-kinds.js';
import { ManifestPathError } from '../manifests/manifest-directory.js';
import { comparePaths, decode, type FileReading, readManifestFile, walk } from '../manifests/manifest-files.js';
import { type ManifestObject, parseManifests } from '../manifests/manifest.js';
import type { ManifestProblem } from '../manifests/manifest-problem.js';
import { systemErrorCode } from '../util/system-error.js';
import { UsageError } from '../util/usage-error.js';
import { CLUSTER_SCOPED } from '../config/cluster-scoped.js';
import {
  isHelmTemplate,
  isNonManifest,
  KUSTOMIZATION_NAMES,
  kustomizePatches,
  mentionedKinds,
} from './repository-files.js';
import type { TypeMeta } from './schemas.js';
import { singleLine, type Skip, titleOf } from './summary.js';
import type { Unevaluated } from './unevaluated.js';
import { isSameKind } from '../config/ownership.js';

export interface InputObject extends ManifestObject {
  readonly file: string;
}

/** The content of one `-f` or `--resources` argument. */
export interface Input {
  readonly isDirectory: boolean;
  readonly objects: InputObject[];
  readonly skipped: Skip[];
  /** Why files are unreadable, as `file:line: problem`. */
  readonly errors: string[];
  readonly warnings: string[];
  readonly unevaluated: Unevaluated[];
  /** How the input was built, and what was assumed for that. */
  readonly notes: string[];
}

export interface ReadOptions {
  /** What the path was passed to, for messages. */
  readonly flag: '-f' | '--resources' | '--configmap' | 'rendergate diff';
  readonly watched: readonly TypeMeta[];
  /** For objects that do not set one. */
  readonly namespace: string | undefined;
  /** Ignores files without this text, which is much cheaper than parsing them. */
  readonly containing?: string;
}

/** The content of stdin and of pipes, which can be read only once. */
const streams = new Map<string, FileReading>();

/** For a process that runs another command, with another stdin. */
export function forgetStreams(): void {
  streams.clear();
}

export function assertOneStdin(paths: readonly string[]): void {
  if (paths.filter((path) => path === '-').length > 1) throw new UsageError('standard input (-) can be read only once');
}

/** Reads a file, a pipe, stdin (`-`) or a directory tree. Throws ManifestPathError if the path cannot be opened. */
export function readInput(path: string, options: ReadOptions): Input {
  const reading = open(path, options.flag);
  const reader = new InputReader(options, reading === 'directory');
  if (reading === 'directory') reader.readDirectory(path);
  else reader.readFile(path, reading, kustomizePatches([path]));
  return reader.input;
}

function open(path: string, flag: string): FileReading | 'directory' {
  try {
    const stats = path === '-' ? undefined : statSync(path);
    if (stats?.isDirectory() === true) return 'directory';
    const reading = streams.get(path) ?? decode(readFileSync(path === '-' ? 0 : path));
    if (stats?.isFile() !== true) streams.set(path, reading);
    return reading;
  } catch (error) {
    const code = systemErrorCode(error);
    const problem = code === 'ENOENT' ? 'does not exist' : `cannot be read (${code})`;
    throw new ManifestPathError(`${path} ${problem}: ${flag} takes a file or directory of manifests, or - for stdin`, {
      cause: error,
    });
  }
}

class InputReader {
  readonly input: Input;

  constructor(
    private readonly options: ReadOptions,
    isDirectory: boolean,
  ) {
    this.input = { isDirectory, objects: [], skipped: [], errors: [], warnings: [], unevaluated: [], notes: [] };
  }

  readDirectory(root: string): void {
    const files: string[] = [];
    for (const { kind, path } of walk(root)) {
      const subject = join(root, path);
      if (kind === 'unreadable-directory') this.#unreadable(subject, [{ message: 'the directory cannot be read' }]);
      else if (kind === 'linked-directory')
        this.input.skipped.push({ subject, reason: 'symbolic link to a directory', gap: 'link' });
      else if (kind === 'directory')
        files.push(
          ...KUSTOMIZATION_NAMES.map((name) => join(path, name)).filter((file) => existsSync(join(root, file))),
        );
      else files.push(path);
    }
    const patches = kustomizePatches(files.map((file) => join(root, file)));
    for (const file of files.sort(comparePaths)) this.readFile(join(root, file), readManifestFile(root, file), patches);
  }

  readFile(file: string, reading: FileReading, patches: ReadonlySet<string>): void {
    if (reading.kind === 'gone') return;
    if (reading.kind === 'unreadable') return this.#unreadable(file, [reading]);
    const { text } = reading;
    if (!text.includes(this.options.containing ?? '')) return;
    if (file !== '-' && isHelmTemplate(file, text)) return this.#unbuilt(file, text, 'Helm template', 'helm template');
    if (patches.has(resolve(file)) || KUSTOMIZATION_NAMES.includes(basename(file)))
      return this.#unbuilt(file, text, 'Kustomize input', 'kubectl kustomize');
    this.#parse(file, text);
  }

  #parse(file: string, text: string): void {
    const isWatched = (apiVersion: string, kind: string): boolean =>
      this.options.watched.some((type) => isSameKind(type, { apiVersion, kind }));
    const { objects, problems } = parseManifests(text, file, { nameless: true, offline: true, isWatched });
    if (objects.length === 0 && this.input.isDirectory && isNonManifest(text))
      this.input.skipped.push({ subject: file, reason: 'not a Kubernetes manifest' });
    else if (problems.length > 0) this.#unreadable(file, problems);
    else for (const object of objects) this.#add({ ...object, file }, isWatched(object.apiVersion, object.kind));
  }

  #add(object: InputObject, isWatched: boolean): void {
    if (object.encrypted === true) {
      // SOPS can encrypt the kind and the name too.
      const what = (object.kind + object.name).includes('ENC[') ? 'the object' : titleOf(object);
      this.input.warnings.push(
        `${object.file}:${object.line}: ${what} is encrypted with SOPS and is treated as unavailable`,
      );
      // Field names stay readable, and a Secret has no spec.
      const isOmitted = object.kind.includes('ENC[')
        ? Object.hasOwn(JSON.parse(object.text) as object, 'spec')
        : isWatched && object.kind !== 'Secret';
      this.input.skipped.push({
        subject: object.file,
        reason: 'encrypted with SOPS',
        ...(isOmitted && { gap: 'omitted' }),
      });
    } else this.input.objects.push(isWatched ? withDefaultNamespace(object, this.options.namespace) : object);
  }

  #unbuilt(file: string, text: string, reason: string, command: string): void {
    const { watched, flag } = this.options;
    const kinds = mentionedKinds(text);
    const kind = kinds.find((mentioned) => watched.some((type) => type.kind === mentioned));
    // A template that only includes others, as with a library chart, can produce any kind.
    const isOmitted = kind !== undefined || (reason === 'Helm template' && kinds.length === 0);
    this.input.skipped.push({ subject: file, reason, ...(isOmitted && { gap: 'omitted' }) });
    if (!isOmitted && !text.includes(`${GATEWAY_GROUP}/`)) return;
    const what = kind === undefined ? reason : `${reason} for kind ${kind}`;
    this.input.warnings.push(`${file}: ${what} was skipped; pass the output of "${command}" to ${flag}`);
  }

  #unreadable(file: string, problems: readonly ManifestProblem[]): void {
    for (const { line, message } of problems)
      this.input.errors.push(singleLine(`${file}${line === undefined ? '' : `:${line}`}: ${message}`));
    this.input.skipped.push({ subject: file, reason: 'unreadable', gap: 'unreadable' });
  }
}

export function withDefaultNamespace(object: InputObject, namespace: string | undefined): InputObject {
  if (namespace === undefined || object.namespace !== '' || CLUSTER_SCOPED.has(object.kind)) return object;
  const value = JSON.parse(object.text) as { metadata: object };
  return { ...object, namespace, text: JSON.stringify({ ...value, metadata: { ...value.metadata, namespace } }) };
}
