import { existsSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { GATEWAY_GROUP } from '../manifests/gateway-kinds.js';
import { ManifestPathError } from '../manifests/manifest-directory.js';
import {
  comparePaths,
  decode,
  type FileReading,
  isManifestName,
  readManifestFile,
  walk,
} from '../manifests/manifest-files.js';
import { parseManifests } from '../manifests/manifest.js';
import type { ManifestProblem } from '../manifests/manifest-problem.js';
import { systemErrorCode } from '../util/system-error.js';
import { UsageError } from '../util/usage-error.js';
import { type Build, kindAffectsTraffic, valueOf } from './build/build.js';
import { Checkout } from './build/checkout.js';
import { deploy, isFollowed, type Step } from './build/deploy.js';
import { buildEnvironments, type Environment, forgetEnvironments } from './build/environment.js';
import type { ChartOptions } from './build/helm/releases.js';
import { mergeSteps } from './build/merge.js';
import type { EnvironmentOptions, Place, Reach } from './build/place.js';
import { isLeftOut, NO_REACH, reachOf, type Standing, Standings } from './build/reach.js';
import { Sources } from './build/sources.js';
import { temporaryDirectory, withoutTemporaryPaths } from './build/temporary.js';
import { possibleValues, substitute, variablesIn } from './build/variables.js';
import { type InputObject, withDefaultNamespace } from './input-object.js';
import {
  ancestorsOf,
  chartsAbove,
  isDamagedManifest,
  isHelmTemplate,
  isNonManifest,
  KUSTOMIZATION_NAMES,
  kustomizePatches,
  mentionedKinds,
} from './repository-files.js';
import type { TypeMeta } from './schemas.js';
import { examples, singleLine, type Skip, titleOf } from './summary.js';
import type { Unevaluated } from './unevaluated.js';
import { isSameKind } from '../config/resources/ownership.js';

export { type InputObject, withDefaultNamespace };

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
  /** The files that were built or read as manifests. They are named as in `Unevaluated`. */
  readonly readFiles: string[];
  /** The directories of the charts that were rendered with their default values. */
  readonly chartsWithoutRelease: string[];
  /** The files that are left out because neither Flux nor Argo CD reaches them. */
  readonly unreachedFiles: string[];
  readonly reach: Reach;
}

export interface ReadOptions extends ChartOptions {
  /** What the path was passed to, for messages. */
  readonly flag: '-f' | '--resources' | '--configmap' | 'rendergate diff';
  readonly watched: readonly TypeMeta[];
  /** For objects that do not set one. */
  readonly namespace: string | undefined;
  /** Ignores files without this text, which is much cheaper than parsing them. */
  readonly containing?: string;
  /** Applies only to the trees of `diff`. */
  readonly environment?: EnvironmentOptions | undefined;
}

/** These are often installed before Flux or Argo CD, and routes cannot be judged without them. */
const FOUNDATION = /^(?:IngressClass|GatewayClass|Gateway|Namespace)$/;

/** The content of stdin and of pipes, which can be read only once. */
const streams = new Map<string, FileReading>();

/** For a process that runs another command, with another stdin. */
export function forgetStreams(): void {
  streams.clear();
  forgetEnvironments();
}

export function assertOneStdin(paths: readonly string[]): void {
  if (paths.filter((path) => path === '-').length > 1) throw new UsageError('standard input (-) can be read only once');
}

/** Reads a file, a pipe, stdin (`-`) or a directory tree. Throws ManifestPathError if the path cannot be opened. */
export function readInput(path: string, options: ReadOptions): Input {
  const reading = open(path, options.flag);
  const reader = new InputReader(path, options, reading === 'directory');
  if (reading === 'directory') reader.readDirectory(path);
  else reader.readSingleFile(path, reading);
  return reader.result();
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

/** Renaming web.yaml to web.YAML must not look like a deletion. */
function withLowercaseExtension(name: string): string {
  return name.replace(/\.\w+$/, (extension) => extension.toLowerCase());
}

class InputReader {
  readonly input: Omit<Input, 'reach'>;
  #reach = NO_REACH;
  /** The objects that Flux and Argo CD reach in neither tree. */
  readonly #unreached: InputObject[] = [];
  /** `diff` must account for every file. The other commands read a file that no build has used as a plain manifest. */
  readonly #isDiff: boolean;
  readonly #checkout: Checkout;
  /** The variables that no Flux Kustomization has substituted. */
  readonly #variables = new Set<string>();

  constructor(
    private readonly path: string,
    private readonly options: ReadOptions,
    isDirectory: boolean,
  ) {
    const messages = { skipped: [], errors: [], warnings: [], notes: [] };
    const files = { readFiles: [], chartsWithoutRelease: [], unreachedFiles: [] };
    this.input = { isDirectory, objects: [], unevaluated: [], ...files, ...messages };
    this.#isDiff = options.flag === 'rendergate diff';
    // A stream belongs to no checkout.
    const directory = isDirectory ? path : streams.has(path) ? temporaryDirectory() : dirname(path);
    this.#checkout = new Checkout(directory, options, this.#isDiff, this.#isDiff ? options.environment : {});
  }

  /** Paths in an exported revision become relative to its root. */
  result(): Input {
    const { skipped, errors, warnings, notes } = this.input;
    const objects = this.input.objects.filter((one) => this.#isIncluded(one));
    const unevaluated = this.input.unevaluated.filter((one) => this.#isIncluded(one));
    const names = [
      ...new Set(objects.flatMap((one) => (kindAffectsTraffic(one.kind) && one.placeholders) || [])),
    ].sort();
    return {
      ...this.input,
      reach: this.#reach,
      objects: objects.map((object) => ({ ...object, file: withoutTemporaryPaths(object.file) })),
      skipped: skipped.map((skip) => ({ ...skip, subject: withoutTemporaryPaths(skip.subject) })),
      errors: errors.map(withoutTemporaryPaths),
      warnings: warnings.map(withoutTemporaryPaths),
      unevaluated: [...unevaluated, ...possibleValues(objects, this.#variables)],
      notes: names.length === 0 ? notes : [...notes, `placeholders stand for the variables ${examples(names)}`],
    };
  }

  readDirectory(root: string): void {
    const files: string[] = [];
    const isWanted = (name: string): boolean => isManifestName(this.#isDiff ? withLowercaseExtension(name) : name);
    for (const { kind, path } of walk(root, '', isWanted)) {
      const subject = join(root, path);
      if (kind === 'unreadable-directory') this.#unreadable(subject, [{ message: 'the directory cannot be read' }]);
      else if (kind === 'linked-directory') this.#linked(subject);
      else if (kind === 'directory')
        files.push(
          ...KUSTOMIZATION_NAMES.map((name) => join(path, name)).filter((file) => existsSync(join(root, file))),
        );
      else files.push(path);
    }
    const real = (file: string): string => join(this.#checkout.directory, file);
    const environments = buildEnvironments(this.#checkout, files.sort(comparePaths).map(real));
    this.#reach = reachOf(environments, this.#checkout);
    const standings = new Standings(this.#checkout, environments);
    const built = this.#build(environments.filter((one) => !isLeftOut(standings.ofEntry(one))));
    const used = new Set([
      ...built,
      ...environments.flatMap((one) => this.#account(one, standings.ofEntry(one), built)),
    ]);
    const kustomized = new Set(
      files.filter((file) => KUSTOMIZATION_NAMES.includes(basename(file))).map((file) => dirname(real(file))),
    );
    const patches = kustomizePatches(files.map((file) => join(root, file)));
    const isUnused = (file: string): boolean =>
      !used.has(real(file)) && !chartsAbove(real(file)).some((chart) => used.has(join(chart, 'Chart.yaml')));
    this.input.readFiles.push(...[...built].map((file) => this.#checkout.label(file)));
    for (const file of files.filter(isUnused)) {
      const first = this.input.objects.length;
      const standing = standings.ofPlainFile(real(file));
      this.#readFile(join(root, file), readManifestFile(root, file), patches, standing);
      if (this.#isDiff && ancestorsOf(real(file)).some((one) => kustomized.has(one)))
        this.#notIncluded(join(root, file), this.input.objects.splice(first));
      if (standing === 'deployed' || this.input.objects.length === first) continue;
      this.#unreferenced(real(file), standing, [real(file)], this.input.objects.slice(first));
      if (isLeftOut(standing)) this.input.objects.splice(first);
    }
    this.#addFoundation();
    this.input.objects.sort((a, b) => comparePaths(a.file, b.file));
  }

  readSingleFile(file: string, reading: FileReading): void {
    this.#readFile(file, reading, kustomizePatches([file]), 'deployed');
    if (!this.#isDiff) {
      const reason = 'only the builds of a directory are run; pass the directory';
      return this.input.objects
        .filter(isFollowed)
        .forEach((one) => this.#notEvaluated({ subject: titleOf(one), reason }));
    }
    const entry = { objects: [...this.input.objects], problems: [], inputs: [], isPlain: true };
    const steps = deploy(entry, [file], new Sources(this.#checkout));
    const inputs = steps.flatMap((step) => step.inputs).map((one) => this.#checkout.label(one));
    this.input.readFiles.push(this.#checkout.label(join(this.#checkout.directory, basename(file))), ...inputs);
    this.#addBuilt(steps, this.#merge([{ directory: this.#checkout.directory, steps }]));
  }

  /** Returns the files that the builds have used. */
  #build(environments: readonly Environment[]): ReadonlySet<string> {
    const steps = environments.flatMap((one) => one.steps).filter(({ isPlain }) => isPlain !== true);
    const charts = environments.filter(({ hasDefaultValues }) => hasDefaultValues);
    this.input.chartsWithoutRelease.push(...charts.map(({ directory }) => this.#checkout.label(directory)));
    const all = {
      objects: steps.flatMap(({ objects }) => objects),
      problems: steps.flatMap(({ problems }) => problems),
    };
    this.#addBuilt(steps, this.#isDiff ? this.#merge(environments) : all);
    return new Set(steps.flatMap(({ inputs, hasFailed }) => (hasFailed === true && !this.#isDiff ? [] : inputs)));
  }

  #merge(environments: readonly Pick<Environment, 'directory' | 'steps'>[]): Build {
    const placed = environments.flatMap(({ directory, steps }) =>
      steps.map((step) => ({ ...step, place: { directory: this.#checkout.label(directory), cluster: step.cluster } })),
    );
    return mergeSteps(
      placed.filter((step) => this.#isIncluded(step)),
      this.#checkout.environment.includes !== undefined,
    );
  }

  #isIncluded({ place }: { readonly place?: Place }): boolean {
    return place === undefined || (this.#checkout.environment.includes?.(place) ?? true);
  }

  #addBuilt(steps: readonly Step[], merged: Build): void {
    this.#addOrigins([...new Set(steps.flatMap(({ origin }) => origin ?? []))]);
    for (const { error, ...problem } of merged.problems) {
      const { subject } = problem;
      this.input.unevaluated.push(problem);
      if (error !== undefined) {
        this.input.errors.push(singleLine(error));
        this.input.skipped.push({ subject, reason: 'unreadable', gap: 'unreadable' });
      } else if (!this.#isDiff) this.#notEvaluated(problem);
    }
    for (const object of merged.objects) this.#add({ ...object, isBuilt: true });
  }

  /** `diff` lists only what has changed. Every other command takes its exit code from the gaps of its summary. */
  #notEvaluated({ subject, reason, isRendered }: Omit<Unevaluated, 'content'>): void {
    this.input.skipped.push({ subject, reason: `not evaluated: ${reason}`, ...(!isRendered && { gap: 'omitted' }) });
  }

  /** Reading the file would hide that a change has taken it off the list of a kustomization. */
  #notIncluded(file: string, objects: readonly InputObject[]): void {
    const content = Object.fromEntries(
      objects.filter(({ kind }) => kindAffectsTraffic(kind)).map((one) => [titleOf(one), valueOf(one)]),
    );
    if (objects.length > 0) this.input.skipped.push({ subject: file, reason: 'no kustomization includes it' });
    if (Object.keys(content).length > 0) this.#unevaluated(file, 'no kustomization includes it', content);
  }

  /** Reports an entry point that may not be deployed. Returns the files that only its build uses. */
  #account({ directory, steps }: Environment, standing: Standing, built: ReadonlySet<string>): readonly string[] {
    if (standing === 'deployed') return [];
    const files = steps.flatMap(({ isPlain, inputs }) => (isPlain ? [] : inputs)).filter((file) => !built.has(file));
    const objects = steps.flatMap((step) => step.objects);
    this.#unreferenced(directory, standing, files, objects);
    if (standing === 'unreached') this.input.unevaluated.push(...steps.flatMap(({ problems }) => problems));
    return files;
  }

  #unreferenced(path: string, standing: Standing, files: readonly string[], objects: readonly InputObject[]): void {
    const subject = this.#checkout.label(path);
    if (isLeftOut(standing)) {
      this.input.skipped.push({ subject, reason: 'neither Flux nor Argo CD applies it' });
      this.input.unreachedFiles.push(...files.map((file) => this.#checkout.label(file)));
      if (standing === 'unreached') this.#unreached.push(...objects);
    } else if (objects.length === 0 || objects.some(({ kind }) => kindAffectsTraffic(kind))) {
      const reason = 'only one tree refers to it, so it may be switched on or off; pass the path that is deployed';
      this.input.unevaluated.push({ subject: `unreferenced ${subject}`, reason, content: true });
    }
  }

  #addFoundation(): void {
    const isFoundation = ({ kind }: InputObject): boolean => FOUNDATION.test(kind);
    const defined = new Set(this.input.objects.filter(isFoundation).map(titleOf));
    for (const object of this.#unreached.filter(isFoundation)) {
      if (!defined.has(titleOf(object))) this.#add(object);
      defined.add(titleOf(object));
    }
  }

  #addOrigins(origins: readonly string[]): void {
    if (origins.length === 0) return;
    this.input.notes.push(...origins.map((origin) => `${origin} is assumed to be this repository`));
    const content = Object.fromEntries(origins.map((origin) => [origin, true]));
    const reason = 'the checkout is read in place of each';
    this.input.unevaluated.push({ subject: 'the sources of Flux or Argo CD', reason, content, isNoted: true });
  }

  #linked(link: string): void {
    const reason = 'symbolic link to a directory';
    this.input.skipped.push({ subject: link, reason, gap: 'link' });
    const isReadAnyway = `${this.#checkout.find('.', link)}/`.startsWith(`${this.#checkout.directory}/`);
    this.#unevaluated(link, reason, readlinkSync(link) + (isReadAnyway ? '' : this.#checkout.digest(link)));
  }

  #unevaluated(file: string, reason: string, content: unknown = this.#checkout.digest(resolve(file))): void {
    this.input.unevaluated.push({ subject: this.#labelOf(file), reason, content });
  }

  #labelOf(file: string): string {
    if (!this.input.isDirectory) return 'the file';
    return this.#checkout.label(join(this.#checkout.directory, relative(this.path, file)));
  }

  #readFile(file: string, reading: FileReading, patches: ReadonlySet<string>, standing: Standing): void {
    if (reading.kind === 'gone') return;
    if (reading.kind === 'unreadable') return this.#unreadable(file, [reading], isLeftOut(standing));
    const { text } = reading;
    if (!text.includes(this.options.containing ?? '')) return;
    if (file !== '-' && isHelmTemplate(file, text)) return this.#unbuilt(file, text, 'Helm template', 'helm template');
    if (patches.has(resolve(file)) || KUSTOMIZATION_NAMES.includes(basename(file)))
      return this.#unbuilt(file, text, 'Kustomize input', 'kubectl kustomize');
    this.#parse(file, text, standing);
  }

  #parse(file: string, text: string, standing: Standing): void {
    const isWatched = (apiVersion: string, kind: string): boolean => this.#isWatched({ apiVersion, kind });
    const { objects, problems } = parseManifests(text, file, { nameless: true, offline: true, isWatched });
    if (objects.length === 0 && this.input.isDirectory && isNonManifest(text)) {
      this.input.skipped.push({ subject: file, reason: 'not a Kubernetes manifest' });
      return;
    }
    this.input.readFiles.push(this.#labelOf(file));
    const place = { directory: dirname(this.#labelOf(file)) };
    if (problems.length > 0) this.#unreadable(file, problems, isLeftOut(standing) || !isDamagedManifest(text));
    else for (const object of objects) this.#add({ ...object, file, ...(this.#isDiff && { place }) });
  }

  #isWatched(type: TypeMeta): boolean {
    return this.options.watched.some((watched) => isSameKind(watched, type));
  }

  #add(written: InputObject): void {
    const isWatched = this.#isWatched(written);
    if (kindAffectsTraffic(written.kind)) for (const name of variablesIn(written)) this.#variables.add(name);
    const object = isWatched && (written.isBuilt ?? this.#isDiff) ? substitute(written) : written;
    if (object.encrypted === true && !(this.#isDiff && object.kind === 'Secret' && !object.name.includes('ENC['))) {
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
      if (isOmitted || (kindAffectsTraffic(object.kind) && !object.kind.includes('ENC[')))
        this.#unevaluated(object.file, 'encrypted with SOPS', valueOf(object));
    } else this.input.objects.push(isWatched ? withDefaultNamespace(object, this.options.namespace) : object);
  }

  #unbuilt(file: string, text: string, reason: string, command: string): void {
    const { watched, flag } = this.options;
    this.input.readFiles.push(this.#labelOf(file));
    const kinds = mentionedKinds(text);
    const kind = kinds.find((mentioned) => watched.some((type) => type.kind === mentioned));
    // A template that only includes others, as with a library chart, can produce any kind.
    const isOmitted = kind !== undefined || (reason === 'Helm template' && kinds.length === 0);
    this.input.skipped.push({ subject: file, reason, ...(isOmitted && { gap: 'omitted' }) });
    if (isOmitted || kinds.some((one) => !/^(?:Kustomization|Component)$/.test(one) && kindAffectsTraffic(one)))
      this.#unevaluated(file, `${reason} that no build uses`);
    if (!isOmitted && !text.includes(`${GATEWAY_GROUP}/`)) return;
    const what = kind === undefined ? reason : `${reason} for kind ${kind}`;
    this.input.warnings.push(`${file}: ${what} was skipped; pass the output of "${command}" to ${flag}`);
  }

  #unreadable(file: string, problems: readonly ManifestProblem[], isForeign = false): void {
    for (const { line, message } of problems)
      this.input.errors.push(singleLine(`${file}${line === undefined ? '' : `:${line}`}: ${message}`));
    this.input.skipped.push({ subject: file, reason: 'unreadable', gap: 'unreadable' });
    const [{ line, message } = { message: '' }] = problems;
    const reason = `unreadable: ${line === undefined ? '' : `line ${line}: `}${message}`;
    const content = this.#checkout.digest(resolve(file));
    this.input.unevaluated.push({ subject: this.#labelOf(file), reason, content, ...(isForeign && { isForeign }) });
  }
}
