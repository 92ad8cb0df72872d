import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMap, isScalar, type LineCounter } from 'yaml';
import { packageRoot } from '../../util/package-root.js';
import { fieldName, type FieldPath, firstLineOf } from '../mistakes/diagnostics.js';
import { parseYamlText } from './yaml-text.js';
import { readYamlValue } from './yaml-value.js';

/** The build parses the shipped document into this file. Its YAML is then parsed only to place a mistake. */
export const PREPARSED_FILE = join(packageRoot(), 'dist/bin/preparsed.json');

/** A document without mistakes. */
export interface Preparsed {
  readonly digest: string;
  readonly value: unknown;
  /** The line on which each inline template begins, by field. */
  readonly firstLines: Readonly<Record<string, number>>;
}

let stored: string | undefined;

/** Undefined for any text but the one that the build has seen. Each call returns a new copy. */
export function preparsed(text: string): Preparsed | undefined {
  stored ??= existsSync(PREPARSED_FILE) ? readFileSync(PREPARSED_FILE, 'utf8') : '';
  return stored.startsWith(`{"digest":"${digestOf(text)}"`) ? (JSON.parse(stored) as Preparsed) : undefined;
}

/** Undefined if the text has a mistake. */
export function preparse(text: string): Preparsed | undefined {
  const yaml = parseYamlText(text);
  if (yaml.kind === 'broken') return undefined;
  const { value, mistakes } = readYamlValue(yaml.document);
  if (mistakes.length > 0) return undefined;
  const firstLines = Object.fromEntries(templateLines(yaml.document.contents, [], yaml.lines));
  return { digest: digestOf(text), value, firstLines };
}

function templateLines(node: unknown, path: FieldPath, lines: LineCounter): [string, number][] {
  if (isScalar(node)) return path.at(-1) === 'template' ? [[fieldName(path), firstLineOf(node, lines)]] : [];
  if (!isMap(node)) return [];
  return node.items.flatMap(({ key, value }) => templateLines(value, [...path, String(key)], lines));
}

function digestOf(text: string): string {
  return hash('sha256', text);
}
