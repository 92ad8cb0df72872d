import { lstatSync } from 'node:fs';
import { join, posix } from 'node:path';
import { LineCounter, parseDocument } from 'yaml';
import * as z from 'zod';
import { Diagnostics, type FieldPath } from '../../config/mistakes/diagnostics.js';
import { formatDiagnostic } from '../../config/render-config.js';
import { reportIssues } from '../../config/schema/schema-issues.js';
import { singleLine } from '../../input/summary.js';
import { type FileReading, readManifestFile } from '../../manifests/manifest-files.js';
import { loadYaml } from '../../manifests/manifest-text.js';
import { UsageError } from '../../util/usage-error.js';

export const SETTINGS_FILE = '.rendergate-diff.yaml';
/** A host, and no credentials or query. */
export const CHART_SOURCE = /^(?:https?|oci):\/\/[^\s/@?#]+(?:\/[^\s@?#]*)?$/;

const text = z.string().trim().min(1, 'is empty; write a text');
const path = text
  .transform((written) => posix.join(written, '.').replace(/(?<=.)\/$/, ''))
  .refine(
    (one) => !/^(?:\/|\.\.(?:\/|$))|\\/.test(one),
    'must be a path from the root of the repository, such as apps/shop',
  );
const texts = z.record(z.string(), z.string());
/** A key without entries is an empty list. */
const listOf = <T extends z.ZodType>(item: T): z.ZodType<z.output<T>[]> =>
  z.preprocess((value) => value ?? [], z.array(item)).default([]);

const release = z.strictObject({
  chart: path,
  values: listOf(path),
  name: text.optional(),
  namespace: text.optional(),
});
const cluster = z.strictObject({ name: text, server: text, labels: texts.optional(), annotations: texts.optional() });
const environment = z.strictObject({ name: text, path, releases: listOf(release), clusters: listOf(cluster) });
const source = z.strictObject({
  url: text.regex(CHART_SOURCE, 'must be an https://, http:// or oci:// URL with a host, and without credentials'),
  reason: text,
});
const ignored = z.strictObject({ release: text, reason: text });
const schema = z.strictObject({
  environments: listOf(environment),
  chartSources: listOf(source),
  ignore: listOf(ignored),
});
const SHAPES = new Map<unknown, z.ZodObject>([
  ['environments', environment],
  ['releases', release],
  ['clusters', cluster],
  ['chartSources', source],
  ['ignore', ignored],
]);

export type Settings = z.output<typeof schema>;
export type EnvironmentSettings = z.output<typeof environment>;

const NO_SETTINGS: Settings = { environments: [], chartSources: [], ignore: [] };

export interface ChosenSettings {
  readonly settings: Settings;
  readonly notes: readonly string[];
}

/**
 * The settings of the old tree, so that a change cannot excuse itself. Those of the new tree are only checked, because
 * every later comparison would fail on them. Throws UsageError.
 */
export function settingsOf(roots: readonly [string, string] | undefined, file: string | undefined): ChosenSettings {
  if (file !== undefined) return { settings: parseSettings(readManifestFile(file, ''), file), notes: [] };
  const [old, next] = (roots ?? []).map((root) =>
    lstatSync(join(root, SETTINGS_FILE), { throwIfNoEntry: false }) ? readManifestFile(root, SETTINGS_FILE) : undefined,
  );
  if (next !== undefined) parseSettings(next, SETTINGS_FILE);
  try {
    return { settings: old === undefined ? NO_SETTINGS : parseSettings(old, SETTINGS_FILE), notes: [] };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { settings: NO_SETTINGS, notes: [`the old ${SETTINGS_FILE} is invalid, and was not used`] };
  }
}

/** Throws UsageError. */
export function parseSettings(reading: FileReading, file: string): Settings {
  if (reading.kind !== 'text')
    throw new UsageError(`${file}: ${reading.kind === 'gone' ? 'is not a file; check the path' : reading.message}`);
  const loaded = loadYaml({ text: reading.text, firstLine: 1 }, file);
  if (!loaded.ok) throw new UsageError(singleLine(`${file}:${loaded.problem.line ?? 1}: ${loaded.problem.message}`));
  const value = loaded.value ?? {};
  const lineCounter = new LineCounter();
  const document = parseDocument(reading.text, { lineCounter, logLevel: 'silent' });
  const diagnostics = new Diagnostics(file, document, lineCounter);
  const { data, error } = schema.safeParse(value);
  const fieldsAt = (at: FieldPath): string[] => Object.keys((SHAPES.get(at.at(-2)) ?? schema).shape);
  reportIssues(error?.issues ?? [], value, fieldsAt, diagnostics);
  data?.environments.forEach(({ name }, index, all) => {
    if (all.findIndex((other) => other.name === name) < index)
      diagnostics.add(['environments', index, 'name'], 'another environment has this name; rename one');
  });
  if (data !== undefined && diagnostics.list.length === 0) return data;
  throw new UsageError(diagnostics.list.map((one) => singleLine(formatDiagnostic(one))).join('\n'));
}
