import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { MAX_FILE_BYTES, type ManifestObject } from '../../../manifests/manifest.js';
import { decodeText } from '../../../util/decode-text.js';
import { valuesAt } from '../../../store/json-path.js';
import { pathInside } from '../inside.js';
import type { LocalRelease } from '../place.js';
import { type ChartOptions, type RemoteChart, remoteChartOf } from './chart.js';
import { type Release, type Rendered, renderRelease } from './render-release.js';
import { digestOf } from './template.js';
import { at, listAt, mergeValues, parseValues, textAt, type Values } from './values.js';

// One function for each source of a Helm release. Paths of directories are absolute, or relative to the root.

export type { ChartOptions, Rendered };

export interface HelmContext extends ChartOptions {
  /** The checkout, which nothing may leave. */
  readonly root: string;
  /** Where a HelmRelease finds its source and its `valuesFrom`. Include encrypted Secrets. */
  readonly objects: readonly ManifestObject[];
}

/** A directory with a Chart.yaml that no release refers to, with its default values. */
export function renderChartDirectory(directory: string, context: HelmContext, namespace = ''): Rendered {
  const chart = resolve(context.root, directory);
  const subject = relative(context.root, chart) || '.';
  const releaseName = releaseNameOf(subject);
  const release = { subject, chart, releaseName, namespace, ...new ValueLayers().result(), hasUnknownValues: true };
  return renderRelease(release, context.root, context);
}

function releaseNameOf(directory: string): string {
  const name = basename(directory)
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-');
  return name.slice(0, 53).replace(/^-|-$/g, '') || 'release';
}

/** A release from the settings of `diff`, whose paths are relative to `tree`. */
export function renderLocalRelease(local: LocalRelease, tree: string, context: HelmContext): Rendered {
  const { chart, values, name = releaseNameOf(chart), namespace = '' } = local;
  const layers = new ValueLayers();
  for (const file of values) layers.addFile(context.root, tree, file);
  const subject = `${chart}, release ${name}`;
  const release = { subject, chart: resolve(tree, chart), releaseName: name, namespace, ...layers.result() };
  return renderRelease(release, context.root, context);
}

/** A Flux HelmRelease, after the substitution of variables. */
export function renderHelmRelease(object: ManifestObject, context: HelmContext): Rendered {
  const spec = at(JSON.parse(object.text), 'spec');
  const layers = new ValueLayers();
  const { chart, source, valuesFiles } = fluxChart(spec, object.namespace, context);
  for (const file of valuesFiles)
    if (typeof chart === 'string') layers.addFile(context.root, '.', String(file));
    else layers.refuse('valuesFiles of a remote chart are not read', valuesFiles);
  for (const reference of listAt(spec, 'valuesFrom'))
    addValuesFrom(layers, reference, find(reference, object.namespace, context));
  layers.add(at(spec, 'values'));
  const postRenderers = listAt(spec, 'postRenderers').map((one) => mergeValues(at(one, 'kustomize'), { images: null }));
  if (postRenderers.some((one) => Object.keys(one).length > 1))
    layers.refuse('the patches of spec.postRenderers are not applied', postRenderers);
  const target = textAt(spec, 'targetNamespace');
  const name = textAt(spec, 'releaseName') || (target ? `${target}-${object.name}` : object.name);
  const metadata = at(spec, 'commonMetadata');
  const release: Release = {
    subject: `HelmRelease ${object.namespace || 'default'}/${object.name}`,
    chart,
    releaseName: name.length > 53 ? `${name.slice(0, 40)}-${digestOf(name).slice(0, 12)}` : name,
    namespace: target || object.namespace,
    ...layers.result({ source }),
    ...(metadata !== undefined && { overlay: { metadata } }),
    hasSecrets: listAt(spec, 'valuesFrom').some((reference) => at(reference, 'kind') === 'Secret'),
  };
  return renderRelease(release, context.root, context);
}

function find(reference: unknown, ownNamespace: string, { objects }: HelmContext): ManifestObject | undefined {
  const kind = textAt(reference, 'kind');
  const name = textAt(reference, 'name');
  const namespace = textAt(reference, 'namespace') || ownNamespace;
  return objects.find((one) => one.name === name && one.kind === kind && [namespace, ''].includes(one.namespace));
}

function fluxChart(
  spec: unknown,
  namespace: string,
  context: HelmContext,
): { chart: string | RemoteChart; source: unknown; valuesFiles: readonly unknown[] } {
  const specOf = (reference: unknown): unknown =>
    at(JSON.parse(find(reference, namespace, context)?.text ?? '{}'), 'spec');
  const chartRef = at(spec, 'chartRef');
  const chartSpec = at(chartRef, 'kind') === 'HelmChart' ? specOf(chartRef) : at(spec, 'chart.spec');
  const reference = at(chartSpec, 'sourceRef') ?? chartRef;
  const sourceSpec = specOf(reference);
  const url = textAt(sourceSpec, 'url');
  const ref = at(sourceSpec, 'ref');
  const common = { source: { reference, ref }, valuesFiles: listAt(chartSpec, 'valuesFiles') };
  if (chartSpec === undefined) {
    const version = textAt(ref, 'digest') || textAt(ref, 'semver') || textAt(ref, 'tag');
    const name = basename(url) || textAt(reference, 'name');
    return { ...common, source: { reference }, chart: { name, version, repository: url && dirname(url) } };
  }
  const name = textAt(chartSpec, 'chart');
  const isPinned = ['tag', 'semver', 'commit'].some((field) => at(ref, field) !== undefined);
  const isGit = at(reference, 'kind') === 'GitRepository';
  if (isGit && !isPinned && pathInside(context.root, join('.', name, 'Chart.yaml')) !== undefined)
    return { ...common, chart: join('.', name) };
  return { ...common, chart: { name, version: textAt(chartSpec, 'version'), repository: url } };
}

function addValuesFrom(layers: ValueLayers, reference: unknown, object: ManifestObject | undefined): void {
  const title = `${textAt(reference, 'kind')} ${textAt(reference, 'name')}`;
  const value: unknown = JSON.parse(object?.text ?? '{}');
  const key = textAt(reference, 'valuesKey') || 'values.yaml';
  const [data, stringData] = ['data', 'stringData'].map((field) => valuesAt(value, [field, key])[0]);
  const isEncoded = object?.kind === 'Secret' && typeof data === 'string';
  const text = stringData ?? (isEncoded ? Buffer.from(data, 'base64').toString() : data);
  const path = textAt(reference, 'targetPath');
  if (object?.encrypted) layers.refuse(`the values in ${title} are encrypted`, [reference, stringData ?? data]);
  else if (typeof text !== 'string') {
    if (at(reference, 'optional') !== true) layers.refuse(`the values in ${title} are not in the input`, reference);
  } else if (path === '') layers.addText(title, text);
  else if (at(reference, 'literal') === true) layers.flags.push(`--set-literal=${path}=${text}`);
  else if (/^(["']).*\1$/s.test(text)) layers.flags.push(`--set-string=${path}=${text.slice(1, -1)}`);
  else layers.flags.push(`--set=${path}=${text}`);
}

/** A source of an Argo CD Application that has `chart`, or whose `path` is a chart in the checkout. */
export function renderArgoSource(application: ManifestObject, source: unknown, context: HelmContext): Rendered {
  const helm = at(source, 'helm');
  const path = join('.', textAt(source, 'path'));
  const remote = remoteChartOf(source, 'chart', 'targetRevision', 'repoURL');
  // Argo CD writes an OCI registry without a scheme.
  const repository = remote.repository.includes('://') ? remote.repository : `oci://${remote.repository}`;
  const layers = new ValueLayers();
  for (const file of listAt(helm, 'valueFiles').map(String)) {
    const fromRoot = /^(?:\$[\w-]+)?\/(.*)/.exec(file)?.[1];
    const isOptional = at(helm, 'ignoreMissingValueFiles') === true;
    if (fromRoot !== undefined) layers.addFile(context.root, '.', fromRoot, isOptional);
    else if (remote.name === '') layers.addFile(context.root, path, file, isOptional);
    else if (file !== 'values.yaml') layers.refuse(`${file} of a remote chart is not read`, file);
  }
  if (at(helm, 'valuesObject') === undefined) layers.addText('helm.values', textAt(helm, 'values'));
  else layers.add(at(helm, 'valuesObject'));
  for (const parameter of listAt(helm, 'parameters')) {
    const value = textAt(parameter, 'value');
    const escaped = /^\{.*\}$/s.test(value) ? value : value.replace(/(?<!\\),/g, '\\,');
    const flag = at(parameter, 'forceString') === true ? '--set-string' : '--set';
    layers.flags.push(`${flag}=${textAt(parameter, 'name')}=${escaped}`);
  }
  for (const parameter of listAt(helm, 'fileParameters')) {
    const text = layers.read(context.root, path, textAt(parameter, 'path'));
    layers.flags.push(`--set-literal=${textAt(parameter, 'name')}=${text}`);
  }
  layers.addCapabilities(helm);
  const release: Release = {
    subject: `Application ${application.name}, chart ${remote.name || path}`,
    chart: remote.name === '' ? path : { ...remote, repository },
    releaseName: textAt(helm, 'releaseName') || application.name,
    namespace: textAt(helm, 'namespace') || textAt(JSON.parse(application.text), 'spec.destination.namespace'),
    ...layers.result(),
  };
  return renderRelease(release, context.root, context);
}

/** An entry of `helmCharts` of the parsed kustomization in `directory`. */
export function renderKustomizeChart(
  directory: string,
  kustomization: unknown,
  entry: unknown,
  context: HelmContext,
): Rendered {
  const { root } = context;
  const remote = remoteChartOf(entry, 'name', 'version', 'repo');
  const home = resolve(root, directory, textAt(kustomization, 'helmGlobals.chartHome') || 'charts');
  const local = join(home, remote.version && remote.repository && `${remote.name}-${remote.version}`, remote.name);
  const layers = new ValueLayers();
  const file = textAt(entry, 'valuesFile');
  const mode = textAt(entry, 'valuesMerge');
  if (mode === 'merge') layers.add(at(entry, 'valuesInline'));
  if (file !== '' && (mode !== 'replace' || at(entry, 'valuesInline') === undefined))
    layers.addFile(root, directory, file);
  else if (mode === 'merge') layers.addFile(root, local, 'values.yaml');
  if (mode !== 'merge') layers.add(at(entry, 'valuesInline'));
  for (const additional of listAt(entry, 'additionalValuesFiles')) layers.addFile(root, directory, String(additional));
  layers.addCapabilities(entry);
  const releaseName = textAt(entry, 'releaseName');
  const release: Release = {
    subject: `${relative(root, resolve(root, directory)) || '.'}, chart ${releaseName || remote.name}`,
    chart: remote.repository === '' || pathInside(root, local) !== undefined ? local : remote,
    releaseName: releaseName || 'release-name',
    namespace: textAt(entry, 'namespace') || textAt(kustomization, 'namespace'),
    ...layers.result(),
  };
  return renderRelease(release, root, context);
}

/** Collects the values of a release in the order of their precedence, and those that cannot be read. */
class ValueLayers {
  readonly flags: string[] = [];
  readonly #layers: unknown[] = [];
  readonly #files: string[] = [];
  readonly #unread = new Map<string, unknown>();

  add(values: unknown): void {
    this.#layers.push(values);
  }

  refuse(reason: string, content: unknown): void {
    this.#unread.set(reason, [this.#unread.get(reason), content]);
  }

  addText(title: string, text: string): void {
    const values = parseValues(text);
    if (values === undefined) this.refuse(`${title} is not a YAML mapping`, digestOf(text));
    else if (at(values, 'sops.mac') !== undefined) this.refuse(`${title} is encrypted`, digestOf(text));
    else this.add(values);
  }

  addFile(root: string, directory: string, file: string, isOptional = false): void {
    this.addText(file, this.read(root, directory, file, isOptional));
  }

  read(root: string, directory: string, file: string, isOptional = false): string {
    const real = pathInside(root, resolve(root, directory, file));
    const stats = real === undefined ? undefined : statSync(real);
    if (real !== undefined && stats?.isFile() && stats.size <= MAX_FILE_BYTES) {
      this.#files.push(real);
      return decodeText(readFileSync(real));
    }
    if (!isOptional || real !== undefined || /[*?[$:]/.test(file))
      this.refuse(`${file} is not a file of the repository`, file);
    return '';
  }

  addCapabilities(options: unknown): void {
    if (textAt(options, 'kubeVersion') !== '') this.flags.push(`--kube-version=${textAt(options, 'kubeVersion')}`);
    for (const version of listAt(options, 'apiVersions')) this.flags.push(`--api-versions=${String(version)}`);
  }

  result(otherInputs: Values = {}): Pick<Release, 'values' | 'flags' | 'obstacles' | 'valuesFiles' | 'otherInputs'> {
    const values = mergeValues(...this.#layers);
    const obstacles = [...this.#unread.keys()];
    return {
      values,
      flags: this.flags,
      obstacles,
      valuesFiles: this.#files,
      otherInputs: { ...otherInputs, unread: [...this.#unread.values()] },
    };
  }
}
