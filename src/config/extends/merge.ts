import { entriesOf } from '../schema/schema-issues.js';
import { isRecord } from '../../util/is-record.js';

type Merge = (inherited: unknown, override: unknown, name: string) => unknown;

/** JSON Merge Patch (RFC 7386). Unlike the stores' `mergePatch`, it keeps the order of keys, which is the order of outputs. */
export function merge(
  inherited: unknown,
  override: unknown,
  mergeMember: Merge = (left, right) => merge(left, right),
): unknown {
  if (!isRecord(override)) return override;
  const merged = new Map(entriesOf(inherited));
  for (const [name, value] of Object.entries(override)) {
    if (value === null) merged.delete(name);
    else merged.set(name, mergeMember(merged.get(name), value, name));
  }
  return Object.fromEntries(merged);
}
