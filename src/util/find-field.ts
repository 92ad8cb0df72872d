import { childPath, fieldSteps } from './field-path.js';

/** Clients keep a copy of the whole object in these annotations, so they contain every value. */
const COPIES: ReadonlySet<string> = new Set([
  'metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"]',
  'metadata.annotations["kapp.k14s.io/original"]',
]);

/** These repeat a value of another field, or contain a short one by accident. */
const OTHER_METADATA = /^metadata\.(?!annotations)/;

/** The field that equals the value, or else contains it. `hint` is the template text that wrote the value. */
export function fieldWithValue(item: unknown, value: string, hint: string = ''): string | undefined {
  if (value === '') return undefined;
  const equal = fieldsWhere(item, (text) => text === value);
  if (equal.length > 0 || value.length <= 2) return onlyField(equal, hint);
  const containing = fieldsWhere(item, (text) => text.includes(value));
  return onlyField(containing, hint);
}

/**
 * Of several fields, the one whose name has the most words of the hint. The same field of several list items counts
 * as one. Undefined for a tie.
 */
export function onlyField(fields: readonly string[], hint: string): string | undefined {
  const hinted = new Set(wordsOf(hint));
  const scores = fields.map((field) => {
    const name = fieldSteps(withoutIndexes(field)).at(-1) ?? '';
    const matches = wordsOf(name).filter((word) => hinted.has(word)).length;
    return OTHER_METADATA.test(field) ? matches - 0.5 : matches;
  });
  const highest = scores.reduce((one, other) => Math.max(one, other), -Infinity);
  const best = fields.filter((_, at) => scores[at] === highest);
  return new Set(best.map(withoutIndexes)).size === 1 ? best[0] : undefined;
}

function wordsOf(text: string): readonly string[] {
  return (text.match(/[A-Z]?[a-z]+/g) ?? []).map((word) => word.toLowerCase());
}

function withoutIndexes(field: string): string {
  return field.replace(/\[\d+\]/g, '');
}

export function fieldsWhere(item: unknown, matches: (text: string, path: string) => boolean): readonly string[] {
  const fields: string[] = [];
  findString(item, '', (text, path) => {
    if (matches(text, path)) fields.push(path);
    return false;
  });
  return fields;
}

export function findString(
  value: unknown,
  path: string,
  matches: (text: string, path: string) => boolean,
): string | undefined {
  if (COPIES.has(path)) return undefined;
  if (typeof value === 'string' || typeof value === 'number') return matches(String(value), path) ? path : undefined;
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [key, child] of Object.entries(value)) {
    const found = findString(child, childPath(path, key, Array.isArray(value)), matches);
    if (found !== undefined) return found;
  }
  return undefined;
}
