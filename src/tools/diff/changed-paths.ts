import type { FieldPath } from '../../manifests/manifest-problem.js';
import { ownValue } from '../../config/schema/schema-issues.js';

/** The paths of the values that differ between two JSON values. An added or removed mapping counts by its values. */
export function changedPaths(before: unknown, after: unknown, path: FieldPath = []): readonly FieldPath[] {
  if (before === after) return [];
  const steps = new Set([...stepsOf(before), ...stepsOf(after)]);
  if (steps.size === 0) return JSON.stringify(before) === JSON.stringify(after) ? [] : [path];
  const below = [...steps].flatMap((step) =>
    changedPaths(ownValue(before, step), ownValue(after, step), [...path, step]),
  );
  const isScalar = (value: unknown): boolean => value !== undefined && typeof value !== 'object';
  return isScalar(before) || isScalar(after) ? [path, ...below] : below;
}

function stepsOf(value: unknown): FieldPath {
  if (Array.isArray(value)) return [...value.keys()];
  return typeof value === 'object' && value !== null ? Object.keys(value) : [];
}
