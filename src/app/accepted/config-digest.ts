import { createHash } from 'node:crypto';
import { ACCEPT_LOSS_ANNOTATION } from '../../config/annotations.js';
import { valueAt } from '../../config/schema/schema-issues.js';
import { readValue } from '../../config/source/source-document.js';
import { sortedKeys } from '../../store/json-value.js';
import { isRecord } from '../../util/is-record.js';
import type { ConfigSource } from './config-source.js';

const DIGITS = 16;

/**
 * Names a configuration by its spec and its files. So the release, the metadata, comments and the order of fields do not
 * change it. The prefix keeps YAML from reading it as a number.
 */
export function configDigest(source: ConfigSource): string {
  const files = source.kind === 'files' ? Object.fromEntries(source.files) : {};
  return `sha256-${digestOf({ spec: valueAt(documentOf(source), ['spec']), files })}`;
}

/**
 * Accepts the losses of an upgrade. If that also changes objects of the chart, their digest follows a dot. Otherwise an
 * acceptance that is left in place would cover a later change of those objects alone.
 */
export function lossDigest(source: ConfigSource, objects: Readonly<Record<string, unknown>>): string {
  return configDigest(source) + (Object.keys(objects).length === 0 ? '' : `.${digestOf(objects)}`);
}

/** The part of a `lossDigest` that the servers can verify. */
export function configPartOf(digest: string): string {
  return digest.replace(/\..*/, '');
}

function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value, withSortedKeys)).digest('hex').slice(0, DIGITS);
}

/** The digest that the annotation of a RenderConfig or a ConfigMap names. */
export function acceptedDigestOf(object: unknown): string | undefined {
  const value = valueAt(object, ['metadata', 'annotations', ACCEPT_LOSS_ANNOTATION]);
  return typeof value === 'string' ? value.trim() : undefined;
}

/** The same for the document of a configuration file. */
export function acceptedDigestIn(source: ConfigSource | undefined): string | undefined {
  // Parsing a large document again is slow.
  const mayHaveOne = source?.kind === 'files' && source.text.includes(ACCEPT_LOSS_ANNOTATION);
  return mayHaveOne ? acceptedDigestOf(documentOf(source)) : undefined;
}

function documentOf(source: ConfigSource): unknown {
  if (source.kind === 'shipped') return {};
  return source.kind === 'object' ? source.object : readValue(source.text, source.file).value;
}

function withSortedKeys(_key: string, value: unknown): unknown {
  return isRecord(value) ? Object.fromEntries(sortedKeys(value).map((key) => [key, value[key]])) : value;
}
