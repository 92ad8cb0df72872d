import { own } from '../../store/merge-patch.js';
import type { ReadableRender } from '../session/tracked-reads.js';
import { rawAlias } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import { childPath } from '../../util/field-path.js';
import { isRecord } from '../../util/is-record.js';

const MAX_FIELDS = 20;

/**
 * The paths at which an object's derived view differs from the stored object. Values are omitted: they may be secret.
 */
export function derivedFields(stored: unknown, derived: unknown): readonly string[] {
  const found: string[] = [];
  compare(stored, derived, '', found);
  return found.length > MAX_FIELDS ? [...found.slice(0, MAX_FIELDS), `and ${found.length - MAX_FIELDS} more`] : found;
}

function compare(stored: unknown, derived: unknown, path: string, found: string[]): void {
  if (stored === derived) return;
  if (!isRecord(stored) || !isRecord(derived)) {
    if (JSON.stringify(stored) !== JSON.stringify(derived)) found.push(path);
    return;
  }
  for (const key of new Set([...Object.keys(stored), ...Object.keys(derived)]))
    compare(own(stored, key), own(derived, key), childPath(path, key, false), found);
}

/** The component that derived this field, or undefined if the field is as stored. */
export function deriverOf(render: ReadableRender, ref: ObjectRef, field: string): string | undefined {
  const { alias, namespace, name } = ref;
  const owner = render.owner(alias);
  if (owner === undefined) return undefined;
  const stored = render.snapshot(rawAlias(alias)).find(namespace, name);
  const derived = render.snapshot(alias).find(namespace, name);
  if (stored === derived) return undefined;
  return derivedFields(stored, derived).some((path) => isWithin(field, path) || isWithin(path, field))
    ? owner
    : undefined;
}

function isWithin(field: string, path: string): boolean {
  return field === path || (field.startsWith(path) && /^[.[]/.test(field.slice(path.length)));
}
