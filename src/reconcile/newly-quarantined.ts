import { refKey } from '../render/protocol/keys.js';
import type { ObjectRef, QuarantineEntry } from '../render/protocol/objects.js';

export function newlyQuarantined(now: readonly QuarantineEntry[], before: readonly ObjectRef[]): QuarantineEntry[] {
  const known = new Set(before.map(refKey));
  return now.filter((entry) => !known.has(refKey(entry)));
}
