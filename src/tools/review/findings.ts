import { relative, sep } from 'node:path';
import type { ChangedObject } from '../../input/changed-objects.js';
import { titleOf } from '../../input/summary.js';
import type { FieldPath } from '../../manifests/manifest-problem.js';
import { fieldSteps } from '../../util/field-path.js';
import type { ReviewJson } from './output.js';

/** A verdict or warning at a line of a manifest. */
export interface Finding {
  readonly rule: 'denied' | 'unjudged' | 'warning';
  readonly level: 'error' | 'warning';
  readonly title: string;
  readonly message: string;
  /** Relative to the repository. Undefined for stdin. */
  readonly file: string | undefined;
  readonly line: number;
}

type Placed = Pick<Finding, 'message' | 'line'>;

export function findingsOf(object: ChangedObject, result: ReviewJson): readonly Finding[] {
  const root = process.env['GITHUB_WORKSPACE'] ?? '.';
  const file = object.file === '-' ? undefined : relative(root, object.file).replaceAll(sep, '/');
  const common = { file, title: titleOf(object) };
  const rule = result.verdict === 'denied' ? 'denied' : 'unjudged';
  const errors = result.verdict === 'allowed' ? [] : placeErrors(object, result.message);
  return [
    ...errors.map((placed): Finding => ({ ...common, ...placed, rule, level: 'error' })),
    ...result.warnings.map((message): Finding => {
      const line = lineOf(object, mentionedField(object, message));
      return { ...common, message, line, rule: 'warning', level: 'warning' };
    }),
  ];
}

function lineOf(object: ChangedObject, path: FieldPath): number {
  return object.source?.lineOf(path) ?? object.line ?? 1;
}

function placeErrors(object: ChangedObject, message: string): readonly Placed[] {
  if (object.rejection !== undefined) return message.split('\n').map((text) => placeSchemaError(object, text));
  // See denyMessage. A fault in another object starts with "breaks NAME:" and does not match.
  const [, field = ''] = /^\S+ \S+: (\S+): /.exec(message) ?? [];
  return [{ message, line: lineOf(object, fieldSteps(field)) }];
}

/** A schema error starts with `file:line: `. */
function placeSchemaError(object: ChangedObject, text: string): Placed {
  const [, line, message = text] = /^:(\d+): (.*)/.exec(text.slice(object.file.length)) ?? [];
  return { message, line: line === undefined ? lineOf(object, []) : Number(line) };
}

/** A warning is free text. Looks in it for a field path, then for an annotation, then for a value of the object. */
function mentionedField(object: ChangedObject, warning: string): FieldPath {
  const [, subject, text = warning] = /^([a-z0-9-]+\/[a-z0-9.-]+):? (.*)/.exec(warning) ?? [];
  if (subject !== undefined && subject !== `${object.namespace || 'default'}/${object.name}`) return [];
  const [field] = /(?<!\S)(?:spec|metadata|data|stringData)[.[][^\s:;,]+/.exec(text) ?? [];
  // "spec.tls" at the end of a sentence is advice, not its subject.
  if (field !== undefined && text.startsWith(field)) return fieldSteps(field);
  const strings = [...stringsOf(object.source?.value, [])];
  const annotations = strings.flatMap(({ path }) => {
    if (path[0] !== 'metadata' || path[1] !== 'annotations') return [];
    const key = String(path[2]);
    return [key, key.slice(key.indexOf('/') + 1)].map((word) => ({ word, path }));
  });
  const values = strings.filter(({ path }) => path.length > 1 && (path[0] !== 'metadata' || path[1] === 'annotations'));
  return firstMention(text, annotations) ?? firstMention(text, values) ?? fieldSteps(field ?? '');
}

interface Term {
  readonly word: string;
  readonly path: FieldPath;
}

function* stringsOf(value: unknown, path: FieldPath): Iterable<Term> {
  if (typeof value === 'string') yield { word: value, path };
  else if (typeof value === 'object' && value !== null)
    for (const [key, child] of Object.entries(value)) yield* stringsOf(child, [...path, key]);
}

function firstMention(text: string, terms: readonly Term[]): FieldPath | undefined {
  const found = terms.map((term) => ({ ...term, at: indexOfWord(text, term.word) })).filter(({ at }) => at >= 0);
  return found.sort((a, b) => a.at - b.at || b.word.length - a.word.length)[0]?.path;
}

function indexOfWord(text: string, word: string): number {
  if (word === '') return -1;
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1))
    if (!/[\w.-]/.test(text.charAt(at - 1) + text.charAt(at + word.length))) return at;
  return -1;
}
