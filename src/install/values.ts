import { type Document, LineCounter, parseAllDocuments, type Tags, visit } from 'yaml';
import { shippedSettings } from '../config/extends/base-config.js';
import { Diagnostics, type FieldPath } from '../config/mistakes/diagnostics.js';
import { declaredPaths } from '../config/schema/intended-field.js';
import { ConfigError } from '../config/render-config.js';
import { ownValue, reportIssues, valueAt } from '../config/schema/schema-issues.js';
import { KIND } from '../config/schema/schema.js';
import { pasteMistake } from '../config/source/pasted-text.js';
import { syntaxCause } from '../config/source/yaml-text.js';
import { isRecord } from '../util/is-record.js';
import { defaultValues, jsonSchemaOf } from './default-values.js';
import { REFUSALS } from './refusals.js';
import { valueNames, type Values, valuesSchema } from './values-schema.js';

export interface ValuesFile {
  readonly name: string;
  readonly text: string;
}

export interface ParsedValues {
  readonly values: Values;
  /** Only what the files set, without defaults. */
  readonly given: unknown;
  /** The documents of the files, in their order. */
  readonly layers: readonly Layer[];
}

export interface Layer {
  readonly value: unknown;
  readonly diagnostics: Diagnostics;
}

/** Mappings that show a values file to be one for ingress-nginx's chart. */
export const NGINX_VALUES: readonly string[] = ['controller', 'defaultBackend'];

/** The parser's message would quote the value, which can be a password. */
const NO_ANCHOR = 'invalid YAML: an alias without an anchor; put a value that begins with * in quotes';

const EMPTY = 'is empty; give it a value, or delete the line';

/** Merges files over the chart's defaults as Helm does: later ones win, and null removes a default. Throws ConfigError. */
export function parseValues(files: readonly ValuesFile[]): ParsedValues {
  const layers = files.flatMap(layersOf);
  layers.forEach(refuseObject);
  layers.forEach(refuseNginxValues);
  throwMistakes(layers);
  const given = layers.reduce<unknown>((all, { value }) => overlay(all, value, 'keep'), {});
  const merged = overlay(defaultValues(), given, 'remove');
  const result = valuesSchema.safeParse(merged);
  if (result.success) return { values: result.data, given, layers };
  const declared = result.error.issues.some(({ code }) => code === 'unrecognized_keys') ? valuesAndSettings() : [];
  for (const issue of result.error.issues) {
    const path = issue.code === 'unrecognized_keys' ? [...issue.path, ...issue.keys.slice(0, 1)] : issue.path;
    const layer = layers.findLast(({ value }) => valueAt(value, path) !== undefined) ?? layers.at(-1);
    if (layer === undefined) continue;
    if (issue.code !== 'unrecognized_keys' && valueAt(layer.value, path) === null)
      layer.diagnostics.addToName(path, EMPTY);
    else reportIssues([issue], merged, valueNames, layer.diagnostics, declared);
  }
  throwMistakes(layers);
  throw result.error;
}

function refuseObject({ value, diagnostics }: Layer): void {
  const kind = ownValue(value, 'kind');
  if (kind === KIND) diagnostics.addToName(['kind'], `this is a ${KIND}, not chart values; pass it with --config`);
  else if (kind !== undefined && ownValue(value, 'apiVersion') !== undefined)
    diagnostics.addToName(['kind'], 'this is a Kubernetes object; pass a file that has only the chart values');
}

function refuseNginxValues({ value, diagnostics }: Layer): void {
  const name = NGINX_VALUES.find((one) => isRecord(ownValue(value, one)));
  if (name !== undefined) diagnostics.addToName([name], REFUSALS.nginxValue());
}

function valuesAndSettings(): FieldPath[] {
  return [...declaredPaths(jsonSchemaOf(valuesSchema)), ...declaredPaths(shippedSettings(), ['extraContext'])];
}

/** A null that overrides nothing is always kept: in `config` and `extraContext` it removes a shipped entry. */
export function overlay(base: unknown, top: unknown, nulls: 'keep' | 'remove'): unknown {
  if (!isRecord(base) || !isRecord(top)) return top;
  const merged = new Map(Object.entries(base));
  for (const [key, value] of Object.entries(top)) {
    if (value === null && nulls === 'remove' && merged.has(key)) merged.delete(key);
    else merged.set(key, overlay(ownValue(base, key), value, nulls));
  }
  return Object.fromEntries(merged);
}

function layersOf({ name, text }: ValuesFile): Layer[] {
  const lineCounter = new LineCounter();
  const options = {
    version: '1.1',
    customTags: helmTags,
    prettyErrors: false,
    uniqueKeys: false,
    lineCounter,
  } as const;
  const source = text.replaceAll(/\r\n?/g, '\n');
  return parseAllDocuments(source, options).map((document) => {
    const diagnostics = new Diagnostics(name, document, lineCounter);
    const pasted = pasteMistake(document, source);
    const value = pasted ? diagnostics.addAt(pasted.offset, [], pasted.message, true) : valueOf(document, diagnostics);
    return { value, diagnostics };
  });
}

/** Helm reads YAML 1.1, where `yes` is true, but leaves dates and `12:30` as strings. */
function helmTags(tags: Tags): Tags {
  return tags.filter((tag) => typeof tag === 'string' || !(tag.format === 'TIME' || tag.tag.endsWith(':timestamp')));
}

function valueOf(document: Document, diagnostics: Diagnostics): unknown {
  const [first] = document.errors;
  if (first !== undefined) return diagnostics.addAt(first.pos[0], [], `invalid YAML: ${syntaxCause(first)}`, true);
  const alias = unresolvedAlias(document);
  if (alias !== undefined) return diagnostics.addAt(alias, [], NO_ANCHOR, true);
  try {
    // The round trip rejects an alias that contains itself.
    const value: unknown = JSON.parse(JSON.stringify(document.toJS() ?? {}));
    if (!isRecord(value)) diagnostics.add([], 'a values file must be a mapping, like deploy/chart/values.yaml');
    return value;
  } catch (error) {
    return diagnostics.add([], `invalid YAML: ${(error as Error).message}`);
  }
}

/** The offset of the first one. */
function unresolvedAlias(document: Document): number | undefined {
  let offset: number | undefined;
  visit(document, {
    Alias(_key, alias) {
      if (alias.resolve(document) === undefined) offset ??= alias.range?.[0];
    },
  });
  return offset;
}

function throwMistakes(layers: readonly Layer[]): void {
  const mistakes = layers.flatMap(({ diagnostics }) => diagnostics.list.toSorted((a, b) => a.line - b.line));
  if (mistakes.length > 0) throw new ConfigError(mistakes);
}
