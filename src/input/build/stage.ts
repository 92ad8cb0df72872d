import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { findDefect, MAX_CHARACTERS, MAX_NODES } from '../../manifests/manifest-defect.js';
import { walk } from '../../manifests/manifest-files.js';
import { loadYaml } from '../../manifests/manifest-text.js';
import { documentsOf, type Mapping } from '../../manifests/manifest.js';
import {
  ancestorsOf,
  isHelmTemplate,
  isNonManifest,
  KUSTOMIZATION_NAMES,
  mentionedKinds,
} from '../repository-files.js';
import { BuildError, kindAffectsTraffic, pick, type Problem, problemOf, valueOf, withContext } from './build.js';
import type { Checkout } from './checkout.js';
import { renderKustomizeChart } from './helm/releases.js';
import { digestOf } from './helm/template.js';
import { at, listAt, parseValues, textAt } from './helm/values.js';

// Kustomize fetches any URL that a kustomization names, and follows any path. So it never sees the checkout. It gets
// copies, in which every field is one that is listed here, and every reference is a name that is chosen here.

/** The copy of one kustomization. */
export interface Stage {
  /** A digest of everything that its build reads, and the name of its directory. */
  readonly id: string;
  /** The kustomization's file, or the directory if it has none. */
  readonly file: string;
  readonly kustomization: Mapping;
  /** A file's name is its index. */
  readonly files: readonly { readonly text: string; readonly source: string }[];
  readonly bases: readonly Stage[];
  readonly inputs: readonly string[];
  /** What the copy and its bases leave out. */
  readonly problems: readonly Problem[];
  /** The settings that could change the traffic of the objects that are left out. */
  readonly transforms: Mapping;
}

export interface StageOptions {
  /** Fields that Flux or Argo CD set. Lists are appended. */
  readonly overlay?: Mapping;
  /** The resources of a directory without a kustomization. */
  readonly resources?: readonly string[] | undefined;
  /** Tolerates patches and merges of objects that are left out. */
  readonly isLenient?: boolean;
}

const TRANSFORMS = ['namespace', 'namePrefix', 'nameSuffix', 'commonAnnotations', 'commonLabels', 'labels', 'vars'];
const WITHOUT_PATHS = [...TRANSFORMS, 'kind', 'images', 'imageTags', 'replicas', 'generatorOptions'];
const GENERATORS = ['configMapGenerator', 'secretGenerator'];
const PLUGINS = ['generators', 'transformers', 'validators'];
const FIELDS = [
  ...[...WITHOUT_PATHS, ...GENERATORS, ...PLUGINS, 'resources', 'bases', 'components', 'helmCharts', 'helmGlobals'],
  ...['patches', 'patchesStrategicMerge', 'patchesJson6902', 'replacements', 'configurations', 'crds', 'openapi'],
  ...['apiVersion', 'metadata', 'sortOptions', 'buildMetadata'],
];
/** The built-in plugins that have no field with a path. */
const SAFE_PLUGIN = /^(?:Label|Annotations|Namespace|Prefix|Suffix|PrefixSuffix|ImageTag|ReplicaCount)Transformer$/;
const MAX_DEPTH = 50;

export function kustomizationIn(directory: string): string | undefined {
  return KUSTOMIZATION_NAMES.map((name) => join(directory, name)).find((file) => existsSync(file));
}

/** The stage and all that it includes, each once. */
export function closureOf(stage: Stage): readonly Stage[] {
  const all = new Set([stage]);
  for (const one of all) for (const base of one.bases) all.add(base);
  return [...all];
}

export class Stager {
  readonly #stages = new Map<string, Stage>();
  readonly #open = new Set<string>();

  constructor(readonly checkout: Checkout) {}

  /** Throws BuildError. */
  stage(directory: string, options: StageOptions = {}): Stage {
    const key = JSON.stringify([directory, options.isLenient ?? false, options.overlay, options.resources]);
    if (this.#open.has(directory) || this.#open.size > MAX_DEPTH)
      throw new BuildError('includes itself, or is nested too deeply');
    this.#open.add(directory);
    try {
      return this.#stages.getOrInsertComputed(key, () => new Copy(this, directory, options).stage());
    } finally {
      this.#open.delete(directory);
    }
  }
}

/** The manifests below a directory. As in Flux, a directory with a kustomization stands for its files. */
export function resourcesBelow(directory: string): readonly string[] {
  const built = new Set<string>();
  return [...walk(directory)].flatMap(({ kind, path }) => {
    const full = join(directory, path);
    if (ancestorsOf(full).some((one) => built.has(one))) return [];
    if (kind !== 'directory') return /\.ya?ml$/.test(path) ? [`./${path}`] : [];
    if (path === '' || kustomizationIn(full) === undefined) return [];
    built.add(full);
    return [`./${path}`];
  });
}

class Copy {
  readonly #files: { text: string; source: string }[] = [];
  readonly #bases: Stage[] = [];
  readonly #inputs: string[] = [];
  readonly #problems: Problem[] = [];
  readonly #checkout: Checkout;
  readonly #file: string;

  constructor(
    private readonly stager: Stager,
    private readonly directory: string,
    private readonly options: StageOptions,
  ) {
    this.#checkout = stager.checkout;
    this.#file = (options.resources === undefined ? kustomizationIn(directory) : undefined) ?? directory;
  }

  stage(): Stage {
    const original = this.#original();
    const each = <T>(field: string, copy: (entry: unknown) => T | T[]): T[] => this.#each(original, field, copy);
    const resources = ['resources', 'bases'].flatMap((field) => each(field, (entry) => this.#resource(String(entry))));
    const charts = each('helmCharts', (entry) => this.#chart(original, entry));
    const firstComponent = this.#bases.length;
    const lists = {
      components: each('components', (entry) => this.#resource(String(entry))),
      patches: [
        ...each('patchesStrategicMerge', (entry) =>
          this.#patch(/\n|^\s*\{/.test(String(entry)) ? { patch: entry } : { path: entry }),
        ),
        ...each('patches', (entry) => this.#patch(entry)),
      ],
      patchesJson6902: each('patchesJson6902', (entry) => this.#patch(entry)),
      replacements: each('replacements', (entry) => this.#replacements(entry)),
      transformers: PLUGINS.flatMap((field) => each(field, (entry) => this.#plugin(String(entry)))),
      configMapGenerator: each('configMapGenerator', (entry) => this.#generator(entry)),
      secretGenerator: each('secretGenerator', (entry) => this.#generator(entry)),
      configurations: each('configurations', (entry) => this.#copy(entry)),
      crds: each('crds', (entry) => this.#copy(entry)),
    };
    const [schema] = each('openapi.path', (entry) => this.#copy(entry));
    const kustomization = {
      ...pick(original, WITHOUT_PATHS),
      ...(this.options.isLenient === true && { replicas: [] }),
      ...withoutEmpty(lists),
      ...(schema !== undefined && { openapi: { path: schema } }),
      resources: [...resources, ...charts],
    };
    const transforms = withoutEmpty({
      ...pick(original, TRANSFORMS),
      replacements: lists.replacements,
      transformers: lists.transformers.map((name) => this.#files[Number(basename(name))]?.text),
      patches: [...lists.patches, ...lists.patchesJson6902].filter(patchesTraffic),
      components: this.#bases.slice(firstComponent).map((base) => digestOf(JSON.stringify(base.transforms))),
    });
    const label = this.#checkout.label(this.#file);
    const all = [...this.#problems, ...this.#bases.flatMap((base) => base.problems)];
    const context = Object.keys(transforms).length === 0 ? {} : { [label]: transforms };
    const problems = [...new Map(all.map((problem) => [problem.subject, withContext(problem, context)])).values()];
    const id = digestOf(JSON.stringify([label, kustomization, this.#files.map(({ text }) => text)]));
    const file = this.#file;
    const files = this.#files;
    const bases = this.#bases;
    const inputs = this.#inputs;
    return { id, file, kustomization, files, bases, inputs, problems, transforms };
  }

  #original(): Mapping {
    const { resources, overlay = {} } = this.options;
    const text = resources === undefined ? this.#read(this.#kustomizationFile()) : JSON.stringify({ resources });
    const loaded = documentsOf(text).map((document) => loadYaml(document, '', { duplicateKeys: true }));
    for (const one of loaded)
      if (!one.ok) throw new BuildError(`line ${one.problem.line}: ${one.problem.message}`, digestOf(text));
    const parsed = parseValues(text);
    if (parsed === undefined) throw new BuildError('the kustomization is not a YAML mapping', digestOf(text));
    const original: Record<string, unknown> = {};
    for (const [name, value] of Object.entries(parsed)) {
      const field = FIELDS.find((known) => known.toLowerCase() === name.toLowerCase());
      if (field !== undefined) original[field] = value;
      else {
        const subject = `${this.#checkout.label(this.#file)}: ${name.slice(0, 60)}`;
        this.#problems.push({ subject, reason: 'the field is not supported', content: value });
      }
    }
    for (const [field, value] of Object.entries(overlay))
      original[field] = Array.isArray(value) ? [...listAt(original, field), ...(value as unknown[])] : value;
    return original;
  }

  #kustomizationFile(): string {
    if (this.#file === this.directory) throw new BuildError('is a directory without a kustomization');
    this.#inputs.push(this.#file);
    return this.#file;
  }

  /** An entry that cannot be copied is left out, so that the rest is still built. */
  #each<T>(owner: unknown, field: string, copy: (entry: unknown) => T | T[]): T[] {
    return listAt(owner, field).flatMap((entry) => {
      try {
        return entry === null ? [] : copy(entry);
      } catch (error) {
        const reference = typeof entry === 'string' ? entry : textAt(entry, 'path');
        // A URL can hold a token, and an inline entry a Secret.
        const name = /^[^\s{=]+(?:\?.*)?$/.test(reference) ? reference.replace(/\/\/.*@|\?.*/g, '') : field;
        const problem = problemOf(`${this.#checkout.label(this.#file)}: ${name}`, error);
        this.#problems.push(withContext(problem, { reference: entry }));
        return [];
      }
    });
  }

  #read(reference: string): string {
    const file = this.#checkout.resolve(this.directory, reference);
    this.#inputs.push(file);
    return this.#checkout.text(file);
  }

  #add(text: string, source = this.#file): string {
    return `./${this.#files.push({ text, source }) - 1}`;
  }

  #copy(reference: unknown): string {
    return this.#add(this.#read(String(reference)));
  }

  #resource(reference: string): string | [] {
    const path = this.#checkout.resolve(this.directory, reference);
    if (statSync(path).isDirectory()) {
      const base = this.stager.stage(path, { isLenient: this.options.isLenient ?? false });
      this.#bases.push(base);
      return `../${base.id}`;
    }
    const isListed = this.options.resources === undefined;
    if (isListed) this.#inputs.push(path);
    const text = this.#checkout.text(path);
    if (!isListed && (isHelmTemplate(path, text) || isNonManifest(text))) return [];
    this.#inputs.push(path);
    this.#checkout.objects(path);
    return this.#add(text, path);
  }

  #chart(kustomization: Mapping, entry: unknown): string {
    const { root, charts } = this.#checkout;
    const { text, unevaluated, valuesFiles } = renderKustomizeChart(this.directory, kustomization, entry, {
      ...charts,
      root,
      objects: [],
    });
    const name = textAt(entry, 'name');
    const home = textAt(kustomization, 'helmGlobals.chartHome') || 'charts';
    for (const chart of [name, `${name}-${textAt(entry, 'version')}/${name}`])
      this.#inputs.push(this.#checkout.find(this.directory, join(home, chart, 'Chart.yaml')) ?? this.#file);
    this.#inputs.push(...valuesFiles);
    this.#problems.push(...unevaluated);
    return this.#add(text);
  }

  #patch(entry: unknown): Mapping[] {
    const path = textAt(entry, 'path');
    const patch = path === '' ? textAt(entry, 'patch') : this.#read(path);
    const settings = pick(entry, ['target', 'options']);
    if (this.options.isLenient !== true || 'target' in settings) return [{ ...settings, patch }];
    // Only a patch with a target may match nothing.
    return this.#checkout.parse(patch, this.#file).map((object) => ({
      ...settings,
      patch: JSON.stringify(valueOf(object)),
      target: { kind: object.kind, name: object.name, ...(object.namespace && { namespace: object.namespace }) },
    }));
  }

  #replacements(entry: unknown): Mapping[] {
    const path = textAt(entry, 'path');
    const text = path === '' ? JSON.stringify(entry) : this.#read(path);
    const loaded = loadYaml({ text, firstLine: 1 }, path);
    const isSound =
      loaded.ok && findDefect(loaded.value, { nodes: MAX_NODES, characters: MAX_CHARACTERS }) === undefined;
    if (!isSound) throw new BuildError('is not valid YAML', digestOf(text));
    return [loaded.value].flat().map((one) => pick(one, ['source', 'sourceValue', 'targets']));
  }

  #generator(entry: unknown): Mapping {
    const copy = (source: unknown): string => {
      const [, key, path = ''] = /^(?:([^=]*)=)?(.*)$/s.exec(String(source)) ?? [];
      return `${key ?? basename(path)}=${this.#copy(path)}`;
    };
    const first = this.#files.length;
    const files = this.#each(entry, 'files', copy);
    const envs = ['envs', 'env'].flatMap((field) => this.#each(entry, field, (path) => this.#copy(path)));
    if (this.options.isLenient === true && /^(?:merge|replace)$/.test(textAt(entry, 'behavior')))
      throw new BuildError(
        'a generator changes an object that may be missing',
        this.#files.slice(first).map(({ text }) => text),
      );
    return { ...pick(entry, ['name', 'namespace', 'behavior', 'type', 'options', 'literals']), files, envs };
  }

  #plugin(reference: string): string[] {
    const text = reference.includes('\n') ? reference : this.#read(reference);
    const plugins = documentsOf(text).map((document) => parseValues(document.text));
    const isSafe = (plugin: unknown): boolean =>
      at(plugin, 'apiVersion') === 'builtin' && SAFE_PLUGIN.test(textAt(plugin, 'kind'));
    const configs = plugins.filter((plugin) => plugin === undefined || Object.keys(plugin).length > 0);
    if (configs.every(isSafe)) return configs.map((plugin) => this.#add(JSON.stringify(plugin)));
    const files = text.split(/[\s"',[\]{}]+/).filter((word) => /\.(?:ya?ml|json)$/.test(word));
    const digests = [...new Set(files)].map((file) => this.#checkout.digest(join(this.directory, file)));
    throw new BuildError('is a plugin, and is never run', digestOf([text, ...digests].join()));
  }
}

export function patchesTraffic(patch: unknown): boolean {
  const target = textAt(patch, 'target.kind');
  const kinds = target === '' ? mentionedKinds(textAt(patch, 'patch')) : [target];
  return kinds.length === 0 || kinds.some(kindAffectsTraffic);
}

function withoutEmpty(fields: Mapping): Mapping {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !Array.isArray(value) || value.length > 0));
}
