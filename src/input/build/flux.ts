import { join, posix } from 'node:path';
import { entriesOf } from '../../config/schema/schema-issues.js';
import type { InputObject } from '../input-object.js';
import { titleOf } from '../summary.js';
import { type Build, BuildError, type Job, kindAffectsTraffic, pick, valueOf, withContext } from './build.js';
import { at, listAt, textAt } from './helm/values.js';
import type { LocalSource, Sources } from './sources.js';
import { kustomizationIn, resourcesBelow } from './stage.js';
import { substitute } from './variables.js';

/** The objects that `substituteFrom` names, with undefined for a missing one. */
export function variableSources(object: InputObject, sources: Sources): readonly (InputObject | undefined)[] {
  return listAt(valueOf(object), 'spec.postBuild.substituteFrom').map((one) => sources.find(one, object));
}

/** What a Flux Kustomization applies. Throws BuildError. */
export function fluxJob(object: InputObject, sources: Sources): Job {
  const spec = at(valueOf(object), 'spec');
  const { directory, ...origin } = directoryOf(object, sources);
  const { labels, annotations } = pick(at(spec, 'commonMetadata'), ['labels', 'annotations']);
  const overlay = {
    ...pick(spec, ['patches', 'patchesJson6902', 'components', 'namePrefix', 'nameSuffix']),
    ...(textAt(spec, 'targetNamespace') !== '' && { namespace: textAt(spec, 'targetNamespace') }),
    patchesStrategicMerge: listAt(spec, 'patchesStrategicMerge').map((patch) => JSON.stringify(patch)),
    labels: labels === undefined ? [] : [{ pairs: labels }],
    ...(annotations !== undefined && { commonAnnotations: annotations }),
  };
  const resources = kustomizationIn(directory) === undefined ? resourcesBelow(directory) : undefined;
  const job = sources.kustomize.job(directory, { overlay, resources });
  if (at(spec, 'postBuild') === undefined) return { ...job, ...origin };
  return { ...job, ...origin, run: () => postBuild(job.run(), object, sources) };
}

function directoryOf(object: InputObject, sources: Sources): LocalSource {
  const spec = at(valueOf(object), 'spec');
  let path = posix.join('.', textAt(spec, 'path'));
  let reference = at(spec, 'sourceRef');
  const generator = sources.find({ kind: 'ArtifactGenerator', name: at(reference, 'name') }, object);
  if (textAt(reference, 'kind') === 'ExternalArtifact' && generator !== undefined)
    ({ path, reference } = copiedFrom(generator, reference, path) ?? { path, reference });
  const source = sources.find(reference, object);
  const sourceSpec = pick(source && at(valueOf(source), 'spec'), ['url', 'ref']);
  const isPinned = ['tag', 'semver', 'commit', 'digest'].some(
    (field) => !/^(?:latest)?$/.test(textAt(sourceSpec, `ref.${field}`)),
  );
  const isBootstrap = textAt(reference, 'name') === 'flux-system';
  const url = textAt(sourceSpec, 'url') || `${textAt(reference, 'kind')} ${textAt(reference, 'name')}`;
  const branch = textAt(sourceSpec, 'ref.name') || textAt(sourceSpec, 'ref.branch');
  if (/^(?:OCIRepository|Bucket)$/.test(textAt(reference, 'kind'))) path = sources.inArtifact(path, object);
  const local = isPinned && !isBootstrap ? undefined : sources.local(url, branch, path, isBootstrap);
  if (local !== undefined) return local;
  const applied = pick(spec, [
    'sourceRef',
    'path',
    'targetNamespace',
    'patches',
    'components',
    'postBuild',
    'commonMetadata',
  ]);
  const variables = variableSources(object, sources).map((one) => one?.text ?? null);
  const reason = 'its path is not in this checkout, or its source is another repository or revision';
  throw new BuildError(reason, { ...applied, source: sourceSpec, variables });
}

/** Where an ArtifactGenerator takes a directory of an artifact from. */
function copiedFrom(
  generator: InputObject,
  artifact: unknown,
  path: string,
): { path: string; reference: unknown } | undefined {
  const spec = at(valueOf(generator), 'spec');
  const named = listAt(spec, 'artifacts').find((one) => at(one, 'name') === at(artifact, 'name'));
  for (const copy of [...listAt(named, 'copy')].reverse()) {
    const [, alias, from] = /^@([\w-]+)\/([^*]*)\*\*$/.exec(textAt(copy, 'from')) ?? [];
    const below = posix.relative(textAt(copy, 'to').replace('@artifact', '/'), `/${path}`);
    if (from === undefined || below.startsWith('..')) continue;
    return { path: join(from, below), reference: listAt(spec, 'sources').find((one) => at(one, 'alias') === alias) };
  }
  return undefined;
}

function postBuild(build: Build, object: InputObject, sources: Sources): Build {
  const variables = new Map<string, string | undefined>();
  const written = new Map<string, unknown>();
  const set = (data: unknown, isSecret: boolean): void => {
    for (const [name, value] of entriesOf(data)) {
      variables.set(name, isSecret ? undefined : String(value).replaceAll('\n', ''));
      written.set(name, value);
    }
  };
  // Reports show hosts and paths, so a value from a Secret is never substituted.
  const given = variableSources(object, sources);
  for (const one of given)
    if (one !== undefined) set(at(JSON.parse(one.text), 'data'), one.kind === 'Secret' || one.encrypted === true);
  set(at(valueOf(object), 'spec.postBuild.substitute'), false);
  // A source that is only in the cluster can have any variable. Without variables, Flux substitutes nothing.
  const undefinedNames = given.includes(undefined) || variables.size === 0 ? undefined : new Set<string>();
  const objects = build.objects.map((one): InputObject => ({
    ...substitute(one, variables, undefinedNames),
    isSubstituted: true,
  }));
  const unknown = objects.flatMap((one) => (kindAffectsTraffic(one.kind) ? (one.placeholders ?? []) : []));
  const problems = [...new Set(unknown.filter((name) => written.has(name))), ...(undefinedNames ?? [])].map((name) => ({
    subject: `${titleOf(object)}, variable ${name}`,
    reason: written.has(name)
      ? 'a placeholder stands for its value, which is secret or is changed by an operation'
      : 'it is not defined, so Flux replaces it with nothing, or fails; define it, or correct its name',
    content: written.get(name) ?? true,
    isRendered: true as const,
  }));
  const context = { variables: Object.fromEntries(written) };
  return { ...build, objects, problems: [...build.problems.map((one) => withContext(one, context)), ...problems] };
}
