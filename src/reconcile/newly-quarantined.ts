import { refKey } from '../render/protocol/keys.js';
import type { ObjectRef, QuarantineEntry } from '../render/protocol/objects.js';

export function newlyQuarantined(now: readonly QuarantineEntry[], before: readonly ObjectRef[]): QuarantineEntry[] {
  const known = new Set(before.map(refKey));
  return now.filter((entry) => !known.has(refKey(entry)));
}

/**
 * The entries that hold a configuration. An object that was never served loses nothing in quarantine.
 * @param served The reply to `servedObjects` of the previous configuration.
 */
export function previouslyServed(entries: readonly QuarantineEntry[], served: readonly string[]): QuarantineEntry[] {
  const keys = new Set(served);
  return entries.filter((entry) => keys.has(refKey(entry)));
}
