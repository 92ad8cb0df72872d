import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { walk } from '../../manifests/manifest-files.js';
import { decodeText } from '../../util/decode-text.js';
import { withDefaultNamespace, type InputObject } from '../input-object.js';
import { titleOf } from '../summary.js';
import { type Build, BuildError, type Job, pick, valueOf, withContext, withValue } from './build.js';
import { matches } from './glob.js';
import { renderArgoSource } from './helm/releases.js';
import { at, listAt, mergeValues, parseValues, textAt } from './helm/values.js';
import { type ArgoCluster, LOCAL_SERVER } from './place.js';
import type { Sources } from './sources.js';
import { kustomizationIn, patchesTraffic } from './stage.js';

const KUSTOMIZE_FIELDS = [
  'namespace',
  'namePrefix',
  'nameSuffix',
  'patches',
  'components',
  'commonAnnotations',
  'commonLabels',
];

/** A version tag or a commit, as opposed to a branch. */
export function isPinned(revision: string): boolean {
  return /^(?:v?\d+\.\d+.*|[0-9a-f]{40}|refs\/tags\/.*)$/.test(revision);
}

/** The sources of an Application that produce objects. The others only hold values files. */
export function sourcesOf(application: InputObject): readonly unknown[] {
  const spec = at(valueOf(application), 'spec');
  const all = listAt(spec, listAt(spec, 'sources').length > 0 ? 'sources' : 'source');
  return all.filter(
    (source) => at(source, 'ref') === undefined || textAt(source, 'path') + textAt(source, 'chart') !== '',
  );
}

/** What one source of an Application applies. Throws BuildError. */
export function argoJob(application: InputObject, source: unknown, sources: Sources): Job {
  if (textAt(source, 'chart') !== '') return releaseJob(application, source, '', sources);
  const namespace = textAt(valueOf(application), 'spec.destination.namespace');
  const path = textAt(source, 'path');
  const revision = textAt(source, 'targetRevision');
  const local = isPinned(revision) ? undefined : sources.local(textAt(source, 'repoURL'), revision, path);
  if (local === undefined)
    throw new BuildError('its path is not in this checkout, or its source is another repository or revision', {
      source: withoutWorkloadPatches(source),
      namespace,
    });
  const { directory, ...origin } = local;
  const overrides = ['.argocd-source.yaml', `.argocd-source-${application.name}.yaml`].flatMap(
    (name) => sources.checkout.find(directory, name) ?? [],
  );
  const layers = overrides.map((file) => {
    const values = parseValues(decodeText(readFileSync(file)));
    if (values === undefined)
      throw new BuildError(`${basename(file)} is not a YAML mapping`, sources.checkout.digest(directory));
    return pick(values, ['helm', 'kustomize', 'directory', 'plugin']);
  });
  const job = directoryJob(application, mergeValues(source, ...layers), directory, sources);
  return { ...job, ...origin, inputs: [...job.inputs, ...overrides] };
}

function releaseJob(application: InputObject, source: unknown, chart: string, sources: Sources): Job {
  return sources.release(chart, (context) => renderArgoSource(application, source, context), application);
}

function directoryJob(application: InputObject, source: unknown, directory: string, sources: Sources): Job {
  const namespace = textAt(valueOf(application), 'spec.destination.namespace');
  const isKustomize = kustomizationIn(directory) !== undefined && at(source, 'helm') === undefined;
  if (!isKustomize && existsSync(join(directory, 'Chart.yaml')))
    return releaseJob(application, source, textAt(source, 'path') || '.', sources);
  const files = isKustomize ? [] : filesOf(directory, at(source, 'directory'));
  const resources = isKustomize ? undefined : files.filter((file) => /\.(?:ya?ml|json)$/.test(file));
  const job = sources.kustomize.job(directory, { overlay: pick(at(source, 'kustomize'), KUSTOMIZE_FIELDS), resources });
  const programs = files.filter((file) => /sonnet$/.test(file) || at(source, 'plugin') !== undefined);
  const content = {
    ...pick(source, ['plugin', 'directory']),
    files: Object.fromEntries(programs.map((file) => [file, sources.checkout.digest(join(directory, file))])),
  };
  const reason = 'plugins and Jsonnet are never run';
  const notRun = { subject: titleOf(application), reason, content, mayReadAnyFile: true } as const;
  const run = (): Build => {
    const build = job.run();
    const problems = build.problems.map((problem) => withContext(problem, { destination: namespace }));
    if (programs.length > 0 || at(source, 'plugin') !== undefined) problems.push(notRun);
    return {
      ...build,
      problems,
      objects: build.objects.map((one) => inNamespace(one, namespace)),
    };
  };
  return { ...job, run };
}

function withoutWorkloadPatches(source: unknown): unknown {
  const patches = listAt(source, 'kustomize.patches').filter(patchesTraffic);
  const kustomize = { ...mergeValues(at(source, 'kustomize')), patches };
  return { ...mergeValues(source), kustomize };
}

function inNamespace(object: InputObject, namespace: string): InputObject {
  const placed = withDefaultNamespace(object, namespace || undefined);
  return placed === object ? object : withValue(object, JSON.parse(placed.text));
}

function filesOf(directory: string, options: unknown): readonly string[] {
  const below =
    at(options, 'recurse') === true ? [...walk(directory)].filter(({ kind }) => kind === 'directory') : [{ path: '' }];
  const include = textAt(options, 'include') || '*';
  const exclude = textAt(options, 'exclude');
  return below
    .flatMap(({ path }) =>
      readdirSync(join(directory, path), { withFileTypes: true })
        .filter((entry) => !entry.isDirectory())
        .map(({ name }) => join(path, name)),
    )
    .filter((file) => !file.startsWith('.argocd-source') && matches(include, file) && !matches(exclude, file))
    .sort()
    .map((file) => `./${file}`);
}

/** The cluster that an Application deploys to, by its name if that is known. */
export function destinationOf(application: InputObject, clusters: readonly ArgoCluster[] = []): string {
  const name = textAt(valueOf(application), 'spec.destination.name');
  const server = textAt(valueOf(application), 'spec.destination.server').replace(/(?<=\/\/).*@|\?.*|\/$/g, '');
  const isLocal = name === 'in-cluster' || (name === '' && (server === '' || server.startsWith(LOCAL_SERVER)));
  const known = clusters.find((one) => one.server === (isLocal ? LOCAL_SERVER : server));
  return known?.name ?? (isLocal ? 'in-cluster' : name || server);
}
