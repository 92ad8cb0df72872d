import { isRecord } from '../util/is-record.js';
import { setOwn, sortedKeys } from './json-value.js';

/**
 * A JSON Merge Patch (RFC 7386) applied to deep-frozen JSON with sorted keys, as stores and `jsonValue` make it: members are
 * set, `null` removes one, everything else than an object replaces what was there. Parts without a change are shared with
 * the target, which comes back itself when nothing differs.
 */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isRecord(patch)) return isSame(target, patch) ? target : patch;
  const base = isRecord(target) ? target : EMPTY;
  const merged: Record<string, unknown> = {};
  let differs = base !== target;
  for (const key of keysOfBoth(base, patch)) {
    const before = own(base, key);
    if (!Object.hasOwn(patch, key)) setOwn(merged, key, before);
    else if (patch[key] === null) differs ||= Object.hasOwn(base, key);
    else {
      const after = mergePatch(before, patch[key]);
      differs ||= after !== before;
      setOwn(merged, key, after);
    }
  }
  return differs ? Object.freeze(merged) : target;
}

type JsonObject = Readonly<Record<string, unknown>>;
const EMPTY: JsonObject = Object.freeze({});

export function own(owner: JsonObject, key: string): unknown {
  return Object.hasOwn(owner, key) ? owner[key] : undefined;
}

function isSame(left: unknown, right: unknown): boolean {
  if (typeof left !== 'object' || typeof right !== 'object') return left === right;
  return JSON.stringify(left) === JSON.stringify(right);
}

function keysOfBoth(left: JsonObject, right: JsonObject): readonly string[] {
  const more = sortedKeys(right).filter((key) => !Object.hasOwn(left, key));
  return more.length === 0 ? sortedKeys(left) : [...Object.keys(left), ...more].sort();
}
