import { writeYaml } from '../../util/yaml.js';
import { inNamespace } from '../../config/resources/controller-resources.js';
import type { RenderConfig } from '../../config/render-config.js';
import { titleOf } from '../../input/summary.js';
import { fieldErrors, typeError } from '../../input/validate.js';
import { acceptsOf } from '../../manifests/embedded-cluster.js';
import { placesOf } from '../../manifests/manifest-set.js';
import { type ManifestObject, parseManifests } from '../../manifests/manifest.js';
import { refKey } from '../../render/protocol/keys.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { fieldSteps } from '../../util/field-path.js';
import { ownNamespace } from '../../util/own-namespace.js';
import type { Diagnostic, ObjectSource, Position } from './api.js';

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Readonly<Record<string, unknown>>;
  readonly data?: object;
  readonly stringData?: object;
  readonly [field: string]: unknown;
}

export interface EditorObject extends ManifestObject {
  /** The editor, which messages name in place of a file. */
  readonly file: ObjectSource['editor'];
  readonly range: ObjectSource;
  /** The object in each watch that selects it. */
  readonly places: readonly ObjectChange[];
}

/** The content of the objects editor or the change editor. */
export interface EditorObjects {
  readonly objects: readonly EditorObject[];
  /** By `refKey`. */
  readonly byRef: ReadonlyMap<string, EditorObject>;
  readonly diagnostics: readonly Diagnostic[];
}

export function toYaml(documents: readonly object[]): string {
  return documents.map((value) => writeYaml(value, { skipInvalid: true })).join('---\n');
}

/** Schema violations get the severity `invalid`. Without it, the schema is not checked. */
export function readEditor(
  editor: ObjectSource['editor'],
  text: string,
  { watchedResources }: RenderConfig,
  invalid: Diagnostic['severity'] | undefined,
): EditorObjects {
  const accepts = acceptsOf(inNamespace(ownNamespace(undefined), watchedResources));
  const diagnostics: Diagnostic[] = [];
  const report = (severity: Diagnostic['severity'], message: string, line: number = 1): void =>
    void diagnostics.push({ severity, message, position: { editor, line } });
  const parsed = parseManifests(text, editor, { offline: true });
  for (const { message, line } of parsed.problems) report('error', message, line);

  const starts = parsed.objects.map(({ source }) => source?.lineOf([]) ?? 1);
  const end = text.trimEnd().split('\n').length + 1;
  const byRef = new Map<string, EditorObject>();
  const objects = parsed.objects.map((manifest, index) => {
    const label = titleOf(manifest);
    const line = starts[index] ?? 1;
    const range = { label, editor, line, endLine: Math.max(line, (starts[index + 1] ?? end) - 1) };
    const object = { ...manifest, file: editor, range, places: placesOf(manifest, accepts) };
    const wrongType = typeError(object, watchedResources);
    const errors = wrongType !== undefined ? [wrongType] : invalid === undefined ? [] : fieldErrors(object);
    for (const error of errors) {
      const [, at = line, message = error] = /^\w+:(\d+): (.*)/.exec(error) ?? [];
      report(invalid ?? 'error', message, Number(at));
    }
    if (wrongType === undefined && object.places.length === 0)
      report('warning', `${label} is not watched by the configuration`, line);
    if (object.places.some((place) => byRef.has(refKey(place)))) report('error', `${label} is defined twice`, line);
    for (const place of object.places) byRef.set(refKey(place), object);
    return object;
  });
  return { objects, byRef, diagnostics };
}

/** The line of a field such as `spec.rules[0].host` or `metadata.annotations["a.b/c"]`. */
export function fieldPosition({ range, source }: EditorObject, field: string = 'metadata.name'): Position {
  return { editor: range.editor, line: source?.lineOf(fieldSteps(field)) ?? range.line };
}
