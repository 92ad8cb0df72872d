// A release can give a new part the name of a configuration's own. The shipped part then gives way.
import type { Diagnostics } from '../mistakes/diagnostics.js';
import { displacedName } from '../render-config.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import { SELF_NAMING_COMPONENTS } from '../shipped-contract.js';
import { CURRENT, FROZEN } from './frozen-config.js';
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

/** Reports the own parts that cannot exist beside the shipped ones of their names. Returns whether there are any. */
export function reportClashes(
  own: readonly Part[],
  current: unknown,
  frozen: unknown,
  diagnostics: Diagnostics,
): boolean {
  let hasClash = false;
  for (const part of own) {
    const shared = sharedWithShipped(part, current, frozen);
    if (shared === undefined) continue;
    hasClash = true;
    diagnostics.addToName(
      ['spec', part.section, part.name],
      `has the ${shared} of a shipped part. Choose another, or set spec.extends to ${CURRENT} to override that part, ` +
        `or to ${FROZEN} to keep the templates of release 0.1, which lack it`,
    );
  }
  return hasClash;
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
