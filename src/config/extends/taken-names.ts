// A release can give a new part the name of a configuration's own. The shipped part then gives way.
import { displacedName } from '../render-config.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import { SELF_NAMING_COMPONENTS } from '../shipped-contract.js';
import type { Use } from './internal-uses.js';
import { groupsOf, type Part } from './parts.js';

/** The shipped document, with other names for the parts whose names these own parts have. */
export function withNamesFreed(shipped: unknown, own: readonly Part[]): unknown {
  const spec = Object.fromEntries(entriesOf(ownValue(shipped, 'spec')));
  for (const { section, name } of own) {
    const entries = entriesOf(spec[section]).map(([key, entry]) => [key === name ? displacedName(key) : key, entry]);
    spec[section] = Object.fromEntries(entries);
  }
  return { ...(shipped as object), spec };
}

/** The own parts that cannot exist beside the shipped ones of their names. They work only with release 0.1, which lacks those. */
export function clashingUses(own: readonly Part[], current: unknown, frozen: unknown): Use[] {
  return own.flatMap((part) => {
    const shared = sharedWithShipped(part, current, frozen);
    if (shared === undefined) return [];
    return { path: ['spec', part.section, part.name], what: `has the ${shared} of a newer shipped part` };
  });
}

/** Templates write the names of files and groups, so those cannot change. */
function sharedWithShipped({ section, name, entry }: Part, current: unknown, frozen: unknown): string | undefined {
  if (section === 'outputs') return 'file name';
  if (section !== 'components') return undefined;
  if (SELF_NAMING_COMPONENTS.includes(name)) return 'name';
  const group = ownValue(entry, 'group');
  if (groupsOf(current).has(group) && !groupsOf(frozen).has(group)) return 'name and the group';
  // It may be meant as an override, and would then write everything twice.
  return group === valueAt(current, ['spec', section, name, 'group']) ? 'name' : undefined;
}
