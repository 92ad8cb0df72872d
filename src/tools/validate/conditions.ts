import type { FieldPath } from '../../manifests/manifest-problem.js';
import { formatPath } from '../../manifests/manifest.js';
import { isRecord } from '../../util/is-record.js';

/** One line for each condition at any depth of a status, such as `parents[0]: Accepted=True Accepted`. */
export function conditionLines(value: unknown, path: FieldPath = []): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => conditionLines(item, [...path, index]));
  if (!isRecord(value)) return [];
  if (path.at(-2) !== 'conditions')
    return Object.entries(value).flatMap(([key, item]) => conditionLines(item, [...path, key]));
  const { type, status, reason = '' } = value;
  const owner = formatPath(path.slice(0, -2)) || 'status';
  return [`${owner}: ${String(type)}=${String(status)} ${String(reason)}`.trimEnd()];
}
