import { isDeepStrictEqual } from 'node:util';
import type { StatusLists } from '../../config/render-config.js';
import { isRecord } from '../../util/is-record.js';

/** The fields of a status or of a status patch. */
export type Fields = Readonly<Record<string, unknown>>;

/**
 * Whether the live status contains the wanted fields. Conditions are matched by type, as the API server merges them.
 * Other lists must be equal. If the server merges one of those too, the cost is a write that changes nothing.
 */
export function containsFields(live: unknown, wanted: unknown): boolean {
  if (isRecord(wanted))
    return isRecord(live) && Object.entries(wanted).every(([key, value]) => containsFields(live[key], value));
  if (!areConditions(wanted)) return isDeepStrictEqual(live, wanted);
  return (
    Array.isArray(live) && wanted.every((condition) => containsFields(conditionOf(live, condition['type']), condition))
  );
}

/**
 * Adds `lastTransitionTime` to conditions that lack it, since templates have no clock. A condition keeps the live time
 * unless its status has changed. Entries of the declared `lists` are paired with the live ones by their keys, and those
 * of other lists by position.
 */
export function withTransitionTimes(wanted: Fields, live: Fields, now: string, lists: StatusLists = {}): Fields {
  const paired = Object.entries(lists).map(([name, { keys, owner }]) => {
    const own = entriesOf(live[name]).filter((entry) => owner === undefined || entry[owner.field] === owner.value);
    return [name, entriesOf(wanted[name]).map((entry) => own.find((one) => hasSameKeys(one, entry, keys)))] as const;
  });
  return addTimes(wanted, { ...live, ...Object.fromEntries(paired) }, now) as Fields;
}

export function entriesOf(list: unknown): readonly Fields[] {
  return Array.isArray(list) ? list.filter(isRecord) : [];
}

export function hasSameKeys(left: Fields, right: Fields, keys: readonly string[]): boolean {
  return keys.every((key) => isDeepStrictEqual(left[key], right[key]));
}

function addTimes(wanted: unknown, live: unknown, now: string): unknown {
  if (areConditions(wanted)) return wanted.map((condition) => withTransitionTime(condition, live, now));
  if (Array.isArray(wanted))
    return wanted.map((entry, at) => addTimes(entry, Array.isArray(live) ? (live as unknown[])[at] : undefined, now));
  if (!isRecord(wanted)) return wanted;
  return Object.fromEntries(
    Object.entries(wanted).map(([key, value]) => [key, addTimes(value, isRecord(live) ? live[key] : undefined, now)]),
  );
}

function withTransitionTime(condition: Fields, live: unknown, now: string): Fields {
  if (condition['lastTransitionTime'] !== undefined) return condition;
  const current = Array.isArray(live) ? conditionOf(live, condition['type']) : undefined;
  const since = current?.['status'] === condition['status'] ? current?.['lastTransitionTime'] : undefined;
  return { ...condition, lastTransitionTime: typeof since === 'string' ? since : now };
}

/**
 * Whether a managedFields entry (FieldsV1) owns exactly these fields, so that none is left from an older patch. It
 * descends into maps only, and compares conditions by their number.
 */
export function ownsExactly(owned: unknown, wanted: Fields): boolean {
  const names = ownedNames(owned);
  const entries = Object.entries(wanted);
  if (!isRecord(owned) || names.length !== entries.length) return false;
  return entries.every(([key, value]) => names.includes(key) && ownsValue(owned[`f:${key}`], value));
}

function ownsValue(owned: unknown, value: unknown): boolean {
  if (isRecord(value)) return ownsExactly(owned, value);
  if (!areConditions(value)) return true;
  return isRecord(owned) && Object.keys(owned).filter((key) => key.startsWith('k:')).length === value.length;
}

/** The field names at one level of a FieldsV1. */
export function ownedNames(owned: unknown): readonly string[] {
  if (!isRecord(owned)) return [];
  return Object.keys(owned).flatMap((key) => (key.startsWith('f:') ? key.slice(2) : []));
}

export function areConditions(value: unknown): value is readonly Fields[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((entry) => isRecord(entry) && typeof entry['type'] === 'string' && 'status' in entry)
  );
}

function conditionOf(list: readonly unknown[], type: unknown): Fields | undefined {
  return list.find((entry): entry is Fields => isRecord(entry) && entry['type'] === type);
}
