// Server-side apply removes only the fields that nobody else owns. A previous controller can own a part of an entry of a
// keyed list, and the API server then refuses the incomplete entry that would remain.
import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../util/is-record.js';
import { areConditions, entriesOf, type Fields, hasSameKeys } from './status-fields.js';

/**
 * The fields of a live status that have stale entries, without those entries. Undefined if there are none.
 * @param owned The FieldsV1 of our field manager. It tells which lists have keys, and what the keys are.
 */
export function withoutStaleEntries(live: Fields, wanted: Fields, owned: Fields): Fields | undefined {
  const pruned = Object.entries(prune(live, wanted, owned) as Fields);
  const changed = pruned.filter(([name, value]) => !isDeepStrictEqual(value, live[name]));
  return changed.length > 0 ? Object.fromEntries(changed) : undefined;
}

function prune(live: unknown, wanted: unknown, owned: unknown): unknown {
  if (!isRecord(owned)) return live;
  if (Array.isArray(live)) return pruneList(live, entriesOf(wanted), owned);
  if (!isRecord(live)) return live;
  const fields = isRecord(wanted) ? wanted : {};
  return Object.fromEntries(
    Object.entries(live).map(([name, value]) => [name, prune(value, fields[name], owned[`f:${name}`])]),
  );
}

function pruneList(live: readonly unknown[], wanted: readonly Fields[], owned: Fields): readonly unknown[] {
  const ours = Object.entries(owned).flatMap(([name, fields]) =>
    name.startsWith('k:') ? { key: JSON.parse(name.slice(2)) as Fields, fields } : [],
  );
  if (ours[0] === undefined) return live;
  const keys = Object.keys(ours[0].key);
  // Other controllers may add conditions.
  const keepsForeign = areConditions(live);
  return entriesOf(live).flatMap((entry) => {
    const own = ours.find(({ key }) => hasSameKeys(key, entry, keys));
    const next = wanted.find((one) => hasSameKeys(one, entry, keys));
    if (next !== undefined) return [prune(entry, next, own?.fields)];
    return keepsForeign && own === undefined ? [entry] : [];
  });
}
