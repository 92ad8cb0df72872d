/** A value that takes more characters as JSON than it may. */
export class JsonTooLarge extends Error {
  override readonly name = 'JsonTooLarge';
  readonly code = 'JSON_TOO_LARGE';
}

/** Characters that a copy may still take; counted down while it is made, so that a value without end ends here. */
export interface JsonBudget {
  left: number;
  /** Objects that stand in the copy as they are. */
  readonly keeps?: (value: object) => boolean;
  /** Whether there was one. */
  kept?: boolean;
}

/**
 * The value as `JSON.parse(JSON.stringify(value))` has it, keys sorted and deep-frozen, made in one pass: numbers that JSON
 * has no word for become null, functions and undefined are left out. `toJSON` is not called. Throws JsonTooLarge, and
 * TypeError for a bigint.
 */
export function jsonValue(value: unknown, budget: JsonBudget): unknown {
  switch (typeof value) {
    case 'string':
      take(budget, value.length + 2);
      return value;
    case 'number':
      take(budget, 8);
      return Number.isFinite(value) ? value + 0 : null;
    case 'boolean':
      take(budget, 5);
      return value;
    case 'bigint':
      throw new TypeError('a bigint has no form in JSON; write it as String(...)');
    case 'object':
      take(budget, 4);
      if (value === null) return null;
      if (budget.keeps?.(value) === true) {
        budget.kept = true;
        return value;
      }
      return Array.isArray(value) ? jsonList(value, budget) : jsonObject(value as Record<string, unknown>, budget);
    default:
      return undefined;
  }
}

/** The long lists of strings that `jsonList` has made, with what each takes. Many values can have one, so it is not copied again. */
const longLists = new WeakMap<object, number>();
const MIN_SHARED_LENGTH = 64;

function jsonList(list: readonly unknown[], budget: JsonBudget): unknown {
  const known = list.length < MIN_SHARED_LENGTH ? undefined : longLists.get(list);
  take(budget, known ?? list.length);
  if (known !== undefined) return list;
  // As long as the list: one that grows by `push` keeps room for 17 entries.
  const copy = new Array<unknown>(list.length);
  for (let at = 0; at < copy.length; at++) copy[at] = jsonValue(list[at], budget) ?? null;
  if (copy.length >= MIN_SHARED_LENGTH && copy.every((one) => typeof one === 'string'))
    longLists.set(
      copy,
      copy.reduce((sum: number, one) => sum + one.length + 3, 0),
    );
  return Object.freeze(copy);
}

function jsonObject(value: Readonly<Record<string, unknown>>, budget: JsonBudget): unknown {
  const copy: Record<string, unknown> = {};
  for (const key of sortedKeys(value)) {
    const below = jsonValue(value[key], budget);
    if (below === undefined) continue;
    take(budget, key.length + 4);
    setOwn(copy, key, below);
  }
  return Object.freeze(copy);
}

/**
 * Whether `jsonValue` would make just this of the value, which is then charged to the budget, one that keeps no objects. In
 * doubt it says no: values with holes or functions in them have to be copied to be known.
 */
export function makesJson(value: unknown, json: unknown, budget: JsonBudget): boolean {
  const { left } = budget;
  const isSame = comesTo(value, json, budget);
  if (!isSame) budget.left = left;
  return isSame;
}

function comesTo(value: unknown, json: unknown, budget: JsonBudget): boolean {
  if (typeof value !== 'object' || value === null) return jsonValue(value, budget) === json;
  if (typeof json !== 'object' || json === null) return false;
  take(budget, 4);
  if (!Array.isArray(value)) return !Array.isArray(json) && fieldsComeTo(value, json, budget);
  if (!Array.isArray(json) || json.length !== value.length) return false;
  take(budget, value.length);
  for (let at = 0; at < value.length; at++) if (!comesTo(value[at], json[at], budget)) return false;
  return true;
}

function fieldsComeTo(value: object, json: object, budget: JsonBudget): boolean {
  let more = 0;
  for (const key in json) {
    if (!Object.hasOwn(value, key)) return false;
    if (!comesTo((value as Record<string, unknown>)[key], (json as Record<string, unknown>)[key], budget)) return false;
    take(budget, key.length + 4);
    more--;
  }
  for (const key in value) if (Object.hasOwn(value, key)) more++;
  return more === 0;
}

function take(budget: JsonBudget, characters: number): void {
  budget.left -= characters;
  if (budget.left < 0) throw new JsonTooLarge('takes too many characters as JSON');
}

/** Whether two values would have the same text as JSON, the keys of both in the same order. */
export function sameJson(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return false;
  if (Array.isArray(left) !== Array.isArray(right)) return false;
  const keys = Object.keys(left);
  const others = Object.keys(right);
  if (keys.length !== others.length) return false;
  for (let at = 0; at < keys.length; at++) {
    const key = keys[at] as string;
    if (key !== others[at]) return false;
    if (!sameJson((left as Record<string, unknown>)[key], (right as Record<string, unknown>)[key])) return false;
  }
  return true;
}

/** Most objects have their keys in order already: theirs or ours was made so. */
export function sortedKeys(value: object): string[] {
  const keys = Object.keys(value);
  for (let at = 1; at < keys.length; at++) if ((keys[at - 1] as string) > (keys[at] as string)) return keys.sort();
  return keys;
}

/** An assignment would call the setter of `__proto__`; a key from outside is data. */
export function setOwn(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') target[key] = value;
  else Object.defineProperty(target, key, { value, enumerable: true, writable: true, configurable: true });
}
