import type { Random } from './random.js';

type Fields = Record<string, unknown>;

const WRONG_VALUES: readonly unknown[] = [
  ...[undefined, null, true, 0, -1, 1.5, 1e300],
  ...['', '*', 'constructor', '__proto__', 'a b', 'a\nb', '\0', '\ud800', 'x'.repeat(5_000)],
  ...[[], [null], [[]], ['x'], [{}], {}, { length: 1 }, { toString: 1 }],
];

/** Removes one field of an object's spec, or gives it a wrong value. */
export function damage(random: Random, text: string): string {
  const object = JSON.parse(text) as Fields;
  const [parent, key] = random.pick(fieldsBelow(object, 'spec'));
  parent[key] = random.pick(WRONG_VALUES);
  return JSON.stringify(object);
}

function fieldsBelow(parent: Fields, key: string): [parent: Fields, key: string][] {
  const value = parent[key];
  const children = typeof value === 'object' && value !== null ? Object.keys(value) : [];
  return [[parent, key], ...children.flatMap((child) => fieldsBelow(value as Fields, child))];
}
