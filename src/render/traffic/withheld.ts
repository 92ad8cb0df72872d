// The values of access rules and of conditions can be credentials. A report says only where they are in their object, so
// that they are known to those who may read it.
import { valuesAt } from '../../store/json-path.js';
import { isRecord } from '../../util/is-record.js';
import type { Withheld } from '../protocol/route-report.js';

type Located = readonly [path: readonly string[], text: string];

export function withholder(object: unknown): (value: string) => Withheld {
  let strings: readonly Located[] | undefined;
  let places: Map<string, Withheld> | undefined;
  return (value) => {
    strings ??= [['metadata', 'annotations'], ['spec']].flatMap((path) => stringsIn(valuesAt(object, path)[0], path));
    places ??= placesOfItems(strings);
    if (!places.has(value)) places.set(value, search(strings, value));
    return places.get(value) ?? null;
  };
}

/** Most values are items of a list. A search for each of them would take quadratic time. */
function placesOfItems(strings: readonly Located[]): Map<string, Withheld> {
  const places = new Map<string, Withheld>();
  for (const [path, text] of strings) {
    for (const { 0: item, index } of text.matchAll(/[^\s,]+/g)) places.set(item, [path, index, index + item.length]);
  }
  return places;
}

function search(strings: readonly Located[], value: string): Withheld {
  const [path, text] = strings.find(([, one]) => one === value) ?? strings.find(([, one]) => one.includes(value)) ?? [];
  const start = text?.indexOf(value) ?? 0;
  return path === undefined ? null : [path, start, start + value.length];
}

function stringsIn(value: unknown, path: readonly string[]): readonly Located[] {
  if (typeof value === 'string') return [[path, value]];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) => stringsIn(child, [...path, key]));
}

/** @param object The revision that the report describes. */
export function reveal(withheld: Withheld, object: unknown): string | undefined {
  if (withheld === null || typeof withheld === 'string') return withheld ?? undefined;
  const [path, start, end] = withheld;
  const text = path.reduce((parent, key) => (parent as Record<string, unknown> | undefined)?.[key], object);
  return typeof text === 'string' ? text.slice(start, end) : undefined;
}

/** A copy of a traffic record with other values in its access rules and conditions. */
export function mapValues<From>(record: object, map: (value: From, field: string, name: string) => unknown): object {
  const lists = ['access', 'headers', 'query'].flatMap((field): [string, unknown][] => {
    const list = (record as Record<string, unknown>)[field];
    if (!Array.isArray(list)) return [];
    const mapped = list.filter(isRecord).map((entry) => {
      const convert = (value: unknown): unknown => map(value as From, field, String(entry['name'] ?? entry['type']));
      const { value, values } = entry;
      if (Array.isArray(values)) return { ...entry, values: values.map(convert) };
      return value === undefined ? entry : { ...entry, value: convert(value) };
    });
    return [[field, mapped]];
  });
  return lists.length === 0 ? record : { ...record, ...Object.fromEntries(lists) };
}
