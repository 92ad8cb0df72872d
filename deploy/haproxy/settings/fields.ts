import { isList, isMapping } from '../common/fields.js';
import { invalidSetting } from '../common/settings.js';

/** A test for a field's value, and what to do if it fails. */
export type Check = readonly [isValid: (value: unknown) => boolean, fix: string];

export const BOOLEAN: Check = [(value) => typeof value === 'boolean', 'set true or false'];

/** For a field that its reader checks. */
export const ANY: Check = [() => true, ''];

export function oneOf(choices: readonly string[]): Check {
  return [(value) => choices.includes(value as string), `use one of ${choices.join(', ')}`];
}

/** Validates a setting that is a mapping, and drops its null fields. `each` checks the entries of a list. */
export function readFields<T extends object>(
  key: string,
  given: T | undefined,
  checks: Record<keyof T, Check | { each: Check }>,
): Partial<T> {
  const known = Object.keys(checks).join(', ');
  const mapping: unknown = given ?? {};
  if (!isMapping(mapping)) throw invalidSetting(key, given, `give a mapping with some of the fields ${known}`);
  const fields = Object.entries(mapping).filter(([, value]) => value !== null);
  for (const [name, value] of fields) {
    const field = `${key}.${name}`;
    if (!Object.hasOwn(checks, name)) throw new Error(`extraContext.${field} is unknown; use one of ${known}`);
    const check: Check | { each: Check } = checks[name as keyof T];
    if (!('each' in check)) checkValue(field, value, check);
    else if (!isList(value)) throw invalidSetting(field, value, 'give a list');
    else value.forEach((entry, index) => checkValue(`${field}[${index}]`, entry, check.each));
  }
  return Object.fromEntries(fields) as Partial<T>;
}

export function checkValue(field: string, value: unknown, [isValid, fix]: Check): void {
  if (!isValid(value)) throw invalidSetting(field, value, fix);
}
