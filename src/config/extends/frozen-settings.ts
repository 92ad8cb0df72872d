import { isDeepStrictEqual } from 'node:util';
import { CURRENT } from './frozen-config.js';
import { merge } from './merge.js';
import { newerSettings } from './newer-settings.js';
import { partsOf, settingsRead } from './parts.js';
import { ownValue, valueAt } from '../schema/schema-issues.js';
import type { Source } from '../source/source-document.js';
import { IGNORABLE_SETTINGS, UNPROTECTIVE_SETTINGS } from '../shipped-contract.js';

/**
 * Finds the settings of `current` that a document changes, and that the frozen templates ignore. Its own parts may
 * stand in for them, except for a protection: that a template reads a setting does not show that it enforces it.
 * Adds a diagnostic for each that is refused. `cause` says why the frozen templates are extended.
 */
export function checkFrozenSettings(
  own: Source,
  current: unknown,
  cause: string,
): { readonly refused: readonly string[]; readonly warnings: readonly string[] } {
  const { root, diagnostics } = own;
  const read = settingsRead(partsOf(own));
  const ignored = newerSettings(root, current, read)
    .filter(({ key, isOwn }) => !isOwn && !(read.has(key) && UNPROTECTIVE_SETTINGS.includes(key)))
    .filter(({ key, value }) => asksForFeature(value, valueAt(current, ['spec', 'extraContext', key])))
    .map(({ key }) => key);
  const message =
    `has no effect in the frozen configuration of release 0.1, which is extended because ${cause}. ` +
    `Remove the setting, or set spec.extends to ${CURRENT} once your parts fit the current internal ones`;
  const refused = ignored.filter((key) => !IGNORABLE_SETTINGS.includes(key));
  for (const key of refused) {
    const hint = read.has(key) ? '. If your own templates enforce it, give the key another name' : '';
    diagnostics.addToName(['spec', 'extraContext', key], message + hint);
  }
  const warned = ignored.filter((key) => IGNORABLE_SETTINGS.includes(key));
  return { refused, warnings: warned.map((key) => `spec.extraContext.${key} ${message}`) };
}

/** Templates that lack a feature honour a setting that turns it off. */
function asksForFeature(value: unknown, byDefault: unknown): boolean {
  const isOff = value === null || value === false || ownValue(value, 'enabled') === false;
  return !isOff && !isDeepStrictEqual(merge(byDefault, value), byDefault);
}
