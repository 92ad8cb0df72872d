import { isDeepStrictEqual } from 'node:util';
import type { StatusList, StatusLists } from '../../config/render-config.js';
import { isRecord } from '../../util/is-record.js';
import { entriesOf, type Fields, hasSameKeys } from './status-fields.js';

type Owner = NonNullable<StatusList['owner']>;
type SharedList = StatusList & { readonly owner: Owner };

/**
 * The atomic lists of a status to which several controllers contribute, for example a route's `parents`. Server-side
 * apply gives such a list one manager, so ownership is read from the entries, and each write repeats those of the
 * others.
 */
export class SharedLists {
  readonly #lists = new Map<string, SharedList>();

  constructor(lists: StatusLists) {
    for (const [name, { owner, ...list }] of Object.entries(lists))
      if (owner !== undefined) this.#lists.set(name, { ...list, owner });
  }

  has(name: string): boolean {
    return this.#lists.has(name);
  }

  /** The other fields of a status or, with the prefix `f:`, of its FieldsV1. */
  omit(fields: Fields, prefix = ''): Fields {
    return Object.fromEntries(Object.entries(fields).filter(([name]) => !this.has(name.slice(prefix.length))));
  }

  /** The live lists with our entries replaced. A list that becomes empty stays, because its schema may require it. */
  merge(wanted: Fields, live: Fields): Fields {
    const lists = [...this.#lists].filter(([name]) => name in wanted || name in live);
    return Object.fromEntries(lists.map(([name, list]) => [name, mergeEntries(wanted[name], live[name], list)]));
  }

  /** Whether our entries are exactly the wanted ones, in any order. */
  match(wanted: Fields, live: Fields): boolean {
    const merged = Object.entries(this.merge(wanted, live));
    return merged.every(([name, entries]) => isDeepStrictEqual(entries, live[name] ?? []));
  }
}

function mergeEntries(wanted: unknown, live: unknown, { keys, owner, maxItems }: SharedList): readonly unknown[] {
  // An entry under another name would look foreign afterwards, and be added again by every write.
  const own = entriesOf(wanted).map((entry) => ({ ...entry, [owner.field]: owner.value }));
  // New entries come last, so only they are cut off.
  return replaceInPlace(live, own, {
    keys,
    isForeign: (entry) => entry[owner.field] !== owner.value,
    update: (entry, before) => keepForeignConditions(entry, before, owner),
  }).slice(0, maxItems);
}

/** Other controllers may add conditions to our entry, with a type in their own domain such as `example.com/Audited`. */
function keepForeignConditions(entry: Fields, before: Fields, owner: Owner): Fields {
  if (!Array.isArray(entry['conditions'])) return entry;
  const own = entriesOf(entry['conditions']);
  const [ownDomain] = owner.value.split('/');
  const isForeign = ({ type }: Fields): boolean =>
    typeof type === 'string' &&
    type.includes('/') &&
    !type.startsWith(`${ownDomain}/`) &&
    !own.some((condition) => condition['type'] === type);
  return { ...entry, conditions: replaceInPlace(before['conditions'], own, { keys: ['type'], isForeign }) };
}

interface Replacement {
  readonly keys: readonly string[];
  readonly isForeign: (entry: Fields) => boolean;
  readonly update?: (entry: Fields, before: Fields) => Fields;
}

/** Keeps the live order and appends new entries, so that a controller that sorts the list causes no further write. */
function replaceInPlace(live: unknown, own: readonly Fields[], { keys, isForeign, update }: Replacement): unknown[] {
  const unplaced = [...own];
  const placed = (Array.isArray(live) ? live : []).flatMap((before: unknown) => {
    if (!isRecord(before) || isForeign(before)) return [before];
    const at = unplaced.findIndex((entry) => hasSameKeys(entry, before, keys));
    return at < 0 ? [] : unplaced.splice(at, 1).map((entry) => update?.(entry, before) ?? entry);
  });
  return [...placed, ...unplaced];
}
