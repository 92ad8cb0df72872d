import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { CLUSTER_SCOPED } from '../../config/resources/cluster-scoped.js';
import { hintFor } from '../../config/mistakes/diagnostics.js';
import { type RenderConfig, templatesOf } from '../../config/render-config.js';
import { describeMistake, settingMistakes } from '../../config/settings/setting-mistakes.js';
import { isSameKind } from '../../config/resources/ownership.js';
import { type InputObject, readInput } from '../../input/read-input.js';
import { groupOf } from '../../cluster/client/api-group.js';
import { titleOf } from '../../input/summary.js';
import { fieldErrors, typeError } from '../../input/validate.js';
import { withoutSupporting } from '../../manifests/gateway-kinds.js';
import { type Mapping, parseManifests } from '../../manifests/manifest.js';
import { mergePatch } from '../../store/merge-patch.js';
import { UsageError } from '../../util/usage-error.js';
import type { ChangeSpec, FixturesSpec } from './schema.js';
import type { SourceLocation } from './source-location.js';
import { generateTlsSecret } from './tls-fixture.js';

/** Everything that a render can read. */
export interface Fixtures {
  readonly objects: ReadonlyMap<string, InputObject>;
  /** Bodies by URL. Null is a 404. */
  readonly http: ReadonlyMap<string, string | null>;
  readonly extraContext: RenderConfig['extraContext'];
}

export interface Change {
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly object: InputObject;
}

export function withChange(fixtures: Fixtures, { operation, object }: Change): Fixtures {
  const objects = new Map(fixtures.objects);
  if (operation === 'DELETE') objects.delete(identityOf(object));
  else objects.set(identityOf(object), object);
  return { ...fixtures, objects };
}

function identityOf({ apiVersion, kind, namespace, name }: InputObject): string {
  return [groupOf({ apiVersion }), kind, CLUSTER_SCOPED.has(kind) ? '' : namespace || 'default', name].join('/');
}

/** Resolves and validates the fixtures and changes of tests. Throws UsageError. */
export class FixtureLoader {
  constructor(
    private readonly config: RenderConfig,
    private readonly inputs: Set<string>,
  ) {}

  /** A later definition of an object or URL replaces an earlier one. */
  async load(spec: FixturesSpec | undefined, location: SourceLocation, base?: Fixtures): Promise<Fixtures> {
    const { files = [], objects = [], tlsSecrets = [], http = {}, extraContext = {} } = spec ?? {};
    const secrets = await Promise.all(tlsSecrets.map(generateTlsSecret));
    const added = [
      ...files.flatMap((path, index) => this.#read(path, location.at('files', index))),
      ...secrets.map((value, index) => this.#inline(value, location.at('tlsSecrets', index))),
      ...objects.map((value, index) => this.#inline(value, location.at('objects', index))),
    ];
    for (const name of Object.keys(extraContext)) this.#checkSetting(name, location.at('extraContext', name));
    const settings = mergePatch((base ?? this.config).extraContext, extraContext) as Fixtures['extraContext'];
    const mistake = settingMistakes(settings, this.config.extraContextSchema ?? {}).find(
      ({ isError, path: [name = ''] }) => isError && Object.hasOwn(extraContext, name),
    );
    if (mistake) throw location.at('extraContext', String(mistake.path[0])).error(describeMistake(mistake));
    const bodies = Object.entries(http).map(([url, body]) => [new URL(url).href, body] as const);
    return {
      objects: new Map([...(base?.objects ?? []), ...added.map((object) => [identityOf(object), object] as const)]),
      http: new Map([...(base?.http ?? []), ...bodies]),
      extraContext: settings,
    };
  }

  change(spec: ChangeSpec, location: SourceLocation, { objects }: Fixtures): Change {
    if (spec.apply !== undefined) {
      const object = this.#inline(spec.apply, location.at('apply'));
      return { operation: objects.has(identityOf(object)) ? 'UPDATE' : 'CREATE', object };
    }
    const field = spec.patch === undefined ? 'delete' : 'patch';
    const named = parseInline(spec[field], location.at(field));
    const stored = objects.get(identityOf(named));
    if (stored === undefined) throw location.at(field).error(`${titleOf(named)} is not among the fixtures`);
    if (field === 'delete') return { operation: 'DELETE', object: stored };
    const patched = mergePatch(JSON.parse(stored.text), spec.patch);
    return { operation: 'UPDATE', object: this.#inline(patched, location.at(field)) };
  }

  #checkSetting(name: string, location: SourceLocation): void {
    const known = Object.keys({ ...this.config.extraContext, ...this.config.extraContextSchema?.properties });
    if (known.includes(name) || templatesOf(this.config).some(({ text }) => text.includes(name))) return;
    throw location.error(`neither the configuration nor a template names this setting${hintFor(name, known)}`);
  }

  #read(name: string, location: SourceLocation): readonly InputObject[] {
    const path = resolve(dirname(location.file), name);
    this.inputs.add(path);
    if (!existsSync(path)) throw location.error(`${name} does not exist; paths are relative to the test file`);
    const watched = withoutSupporting(this.config.watchedResources);
    const input = readInput(path, { flag: '--resources', watched, namespace: undefined });
    if (input.errors.length > 0) throw new UsageError(input.errors.join('\n'));
    const skipped = input.skipped.find(({ gap }) => gap !== undefined);
    if (skipped !== undefined) throw location.error(`cannot use ${skipped.subject}: ${skipped.reason}`);
    for (const object of input.objects) {
      this.inputs.add(object.file);
      validate(object, watched);
    }
    return input.objects.filter((object) => object.name !== '');
  }

  #inline(value: unknown, location: SourceLocation): InputObject {
    const object = parseInline(value, location);
    validate(object, this.config.watchedResources);
    if (!isWatched(object, this.config.watchedResources))
      throw location.error(`the configuration does not watch ${object.apiVersion} ${object.kind}`);
    return object;
  }
}

function validate(object: InputObject, watched: RenderConfig['watchedResources']): void {
  const wrongType = typeError(object, watched);
  if (wrongType !== undefined) throw new UsageError(wrongType);
  const errors = isWatched(object, watched) ? fieldErrors(object) : [];
  if (errors.length > 0) throw new UsageError(errors.join('\n'));
}

function isWatched(object: InputObject, watched: RenderConfig['watchedResources']): boolean {
  return watched.some((type) => isSameKind(type, object));
}

function parseInline(value: unknown, location: SourceLocation): InputObject {
  const { objects, problems } = parseManifests(JSON.stringify(value), location.file);
  if (problems[0] !== undefined) throw location.error(problems[0].message);
  if (objects[0] === undefined || objects.length > 1) throw location.error('must be one object with a metadata.name');
  return {
    ...objects[0],
    file: location.file,
    source: { value: value as Mapping, lineOf: (path) => location.at(...path).line },
  };
}
