import { posix } from 'node:path';
import { entriesOf, ownValue, valueAt } from '../../../config/schema/schema-issues.js';
import type { Mapping } from '../../../manifests/manifest.js';
import { isRecord } from '../../../util/is-record.js';
import { BuildError } from '../build.js';

const MAX_TEXT = 2 ** 20;
const MAX_EXPRESSION = 500;
const TOKEN = /"(?:[^"\\]|\\["\\n])*"|[()|]|[^\s()|]+/g;

/** Those of Sprig and Argo CD that templates use to make names and paths. */
const TEXT_FUNCTIONS: Readonly<Record<string, (...texts: string[]) => string>> = {
  base: (path) => posix.basename(path),
  dir: (path) => posix.dirname(path),
  lower: (text) => text.toLowerCase(),
  upper: (text) => text.toUpperCase(),
  normalize: (text) => normalized(text),
  quote: (text) => JSON.stringify(text),
  replace: (old, next, text) => text.split(old).join(next),
  trimPrefix: (prefix, text) => (text.startsWith(prefix) ? text.slice(prefix.length) : text),
  trimSuffix: (suffix, text) => (text.endsWith(suffix) ? text.slice(0, text.length - suffix.length) : text),
};

export function normalized(name: string): string {
  const valid = name.toLowerCase().replace(/[^a-z0-9.-]/g, '-');
  return valid.slice(0, 253).replace(/^[.-]+|[.-]+$/g, '');
}

/** The parameters as templates without `goTemplate` and selectors see them: texts with names such as `a.b.0`. */
export function flattened(value: unknown): Readonly<Record<string, string>> {
  const leaves = (one: unknown, path: readonly string[]): [string, string][] =>
    typeof one === 'object' && one !== null
      ? Object.entries(one).flatMap(([key, below]) => leaves(below, [...path, key]))
      : [[path.join('.'), String(one)]];
  return Object.fromEntries(leaves(value, []));
}

/** Inserts the parameters into all texts and keys of a value. Throws BuildError. */
export function fillIn(value: unknown, parameters: Mapping, isGo: boolean): unknown {
  const fill = (one: unknown): unknown => fillIn(one, parameters, isGo);
  if (Array.isArray(value)) return value.map(fill);
  if (isRecord(value)) return Object.fromEntries(entriesOf(value).map(([key, one]) => [String(fill(key)), fill(one)]));
  if (typeof value !== 'string') return value;
  const parts = value.split(/\{\{([^{}]*)\}\}/);
  let length = 0;
  const filled = parts.map((part, index) => {
    if (index % 2 === 0) return isGo ? trimmed(part, parts[index - 1], parts[index + 1]) : part;
    const text = isGo ? goAction(part, parameters) : plainTag(part, parameters);
    length += text.length;
    if (length > MAX_TEXT) throw new BuildError('its template gives too much text');
    return text;
  });
  return filled.join('');
}

/** Argo CD keeps an unknown tag. One that looks like a parameter may be a label that the settings lack. */
function plainTag(tag: string, parameters: Mapping): string {
  const value = ownValue(parameters, tag.trim());
  return value === undefined && !/^\w[\w./[\]-]*$/.test(tag.trim()) ? `{{${tag}}}` : textOf(value);
}

function trimmed(text: string, actionBefore = '', actionAfter = ''): string {
  if (text.includes('{{')) throw unsupported();
  const start = actionBefore.endsWith(' -') ? text.trimStart() : text;
  return actionAfter.startsWith('- ') ? start.trimEnd() : start;
}

function goAction(action: string, parameters: Mapping): string {
  if (action.length > MAX_EXPRESSION) throw unsupported();
  const tokens = [...(action.replace(/^- | -$/g, '').match(TOKEN) ?? [])];

  function operand(): unknown {
    const token = tokens.shift() ?? '';
    if (token === '(') {
      const value = pipeline();
      if (tokens.shift() === ')') return value;
    }
    if (/^(?:\d+|"(?:[^"\\\p{C}]|\\["\\n])*")$/u.test(token))
      return token.startsWith('"') ? JSON.parse(token) : Number(token);
    if (/^\.[\w.]*$/.test(token)) return valueAt(parameters, token.split('.').filter(Boolean));
    throw unsupported();
  }

  function pipeline(...piped: unknown[]): unknown {
    const name = /^[a-z]/.test(tokens[0] ?? '') ? tokens.shift() : undefined;
    const operands: unknown[] = [];
    while (![undefined, '|', ')'].includes(tokens[0])) operands.push(operand());
    const value = call(name, [...operands, ...piped]);
    if (tokens[0] !== '|') return value;
    tokens.shift();
    return pipeline(value);
  }

  const value = pipeline();
  if (tokens.length > 0) throw unsupported();
  return textOf(value);
}

function call(name: string | undefined, operands: readonly unknown[]): unknown {
  const [first, ...rest] = operands;
  if (name === undefined && operands.length === 1) return first;
  if (name === 'index') return valueAt(first, rest.map(textOf));
  if (name === 'default' && rest.length === 1) return rest.find(Boolean) ?? first;
  const apply = ownValue(TEXT_FUNCTIONS, name ?? '') as (typeof TEXT_FUNCTIONS)[string] | undefined;
  if (apply?.length !== operands.length) throw unsupported();
  const texts = operands.map(textOf);
  if (texts.some((text) => text.length > 4096)) throw new BuildError('its template gives too much text');
  return apply(...texts);
}

function textOf(value: unknown): string {
  if (['string', 'number', 'boolean'].includes(typeof value)) return String(value);
  throw new BuildError('its template uses a parameter that is unknown, or is not a text');
}

function unsupported(): BuildError {
  return new BuildError('its template has a condition, a loop or a function that is not supported');
}
