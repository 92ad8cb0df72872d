import { type Document, LineCounter, parse, parseAllDocuments, type Tags } from 'yaml';
import { Diagnostics } from '../config/diagnostics.js';
import { ConfigError } from '../config/render-config.js';
import { ownValue, reportIssues, valueAt } from '../config/schema-issues.js';
import { isRecord } from '../util/is-record.js';
import { chartFile } from './chart-files.js';
import { valueNames, type Values, valuesSchema } from './values-schema.js';

export interface ValuesFile {
  readonly name: string;
  readonly text: string;
}

export interface ParsedValues {
  readonly values: Values;
  /** Only what the files set, without defaults. */
  readonly given: unknown;
}

interface Layer {
  readonly value: unknown;
  readonly diagnostics: Diagnostics;
}

/** Merges files over the chart's defaults as Helm does: later ones win, and null removes a default. Throws ConfigError. */
export function parseValues(files: readonly ValuesFile[]): ParsedValues {
  const layers = files.flatMap(layersOf);
  throwMistakes(layers);
  const given = layers.reduce<unknown>((all, { value }) => overlay(all, value, 'keep'), {});
  const merged = overlay(parse(chartFile('values.yaml')), given, 'remove');
  const result = valuesSchema.safeParse(merged);
  if (result.success) return { values: result.data, given };
  for (const issue of result.error.issues) {
    const path = issue.code === 'unrecognized_keys' ? [...issue.path, ...issue.keys.slice(0, 1)] : issue.path;
    const layer = layers.findLast(({ value }) => valueAt(value, path) !== undefined) ?? layers.at(-1);
    if (layer !== undefined) reportIssues([issue], merged, valueNames, layer.diagnostics);
  }
  throwMistakes(layers);
  throw result.error;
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
  const options = { version: '1.1', customTags: helmTags, prettyErrors: false, lineCounter } as const;
  return parseAllDocuments(text.replaceAll(/\r\n?/g, '\n'), options).map((document) => {
    const diagnostics = new Diagnostics(name, document, lineCounter);
    return { value: valueOf(document, diagnostics), diagnostics };
  });
}

/** Helm reads YAML 1.1, where `yes` is true, but leaves dates and `12:30` as strings. */
function helmTags(tags: Tags): Tags {
  return tags.filter((tag) => typeof tag === 'string' || !(tag.format === 'TIME' || tag.tag.endsWith(':timestamp')));
}

function valueOf(document: Document, diagnostics: Diagnostics): unknown {
  const [first] = document.errors;
  if (first !== undefined) return diagnostics.addAt(first.pos[0], [], `invalid YAML: ${first.message}`, true);
  try {
    // The round trip rejects an alias that contains itself.
    const value: unknown = JSON.parse(JSON.stringify(document.toJS() ?? {}));
    if (!isRecord(value)) diagnostics.add([], 'a values file must be a mapping, like deploy/chart/values.yaml');
    return value;
  } catch (error) {
    return diagnostics.add([], `invalid YAML: ${(error as Error).message}`);
  }
}

function throwMistakes(layers: readonly Layer[]): void {
  const mistakes = layers.flatMap(({ diagnostics }) => diagnostics.list.toSorted((a, b) => a.line - b.line));
  if (mistakes.length > 0) throw new ConfigError(mistakes);
}
