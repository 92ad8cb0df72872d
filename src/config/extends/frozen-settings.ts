import { isDeepStrictEqual } from 'node:util';
import { CURRENT } from './frozen-config.js';
import { settingsReadBy } from './internal-uses.js';
import { merge } from './merge.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import type { Source } from '../source/source-document.js';
import { FROZEN_SETTINGS, IGNORABLE_SETTINGS } from '../shipped-contract.js';

/**
 * Finds the settings of `current` that a document changes, and that neither the frozen templates nor its own parts read.
 * Adds a diagnostic for each that is refused. `cause` says why the frozen templates are extended.
 */
export function checkFrozenSettings(
  { root, templates, diagnostics }: Source,
  current: unknown,
  cause: string,
): { readonly refused: readonly string[]; readonly warnings: readonly string[] } {
  const read = settingsReadBy(root, templates);
  const ignored = entriesOf(valueAt(root, ['spec', 'extraContext']))
    .filter(([key]) => !FROZEN_SETTINGS.includes(key) && !read.has(key))
    .filter(([key, value]) => asksForFeature(value, valueAt(current, ['spec', 'extraContext', key])))
    .map(([key]) => key);
  const message =
    `has no effect in the frozen configuration of release 0.1, which is extended because ${cause}. ` +
    `Remove the setting, or set spec.extends to ${CURRENT} once your parts fit the current internal ones`;
  const refused = ignored.filter((key) => !IGNORABLE_SETTINGS.includes(key));
  for (const key of refused) diagnostics.addToName(['spec', 'extraContext', key], message);
  const warned = ignored.filter((key) => IGNORABLE_SETTINGS.includes(key));
  return { refused, warnings: warned.map((key) => `spec.extraContext.${key} ${message}`) };
}

/** A key without a default is the document's own. Templates that lack a feature honour a setting that turns it off. */
function asksForFeature(value: unknown, byDefault: unknown): boolean {
  const isOff = value === null || value === false || ownValue(value, 'enabled') === false;
  return byDefault !== undefined && !isOff && !isDeepStrictEqual(merge(byDefault, value), byDefault);
}
