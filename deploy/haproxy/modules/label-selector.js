import { isMapping } from './fields.js';

/**
 * Evaluates a Kubernetes label selector. An empty one matches everything; a missing or malformed one matches nothing.
 * @param {unknown} selector
 * @param {Record<string, unknown>} labels
 */
export function matchesSelector(selector, labels) {
  if (!isMapping(selector)) return false;
  const { matchLabels, matchExpressions, ...unknown } = selector;
  const pairs = matchLabels ?? {};
  const expressions = matchExpressions ?? [];
  if (Object.keys(unknown).length > 0 || !isMapping(pairs) || !Array.isArray(expressions)) return false;
  const equalities = Object.entries(pairs).map(([key, value]) => ({ key, operator: 'In', values: [value] }));
  return [...equalities, ...expressions].every((expression) => matchesExpression(expression ?? {}, labels));
}

/**
 * @param {{ key?: unknown, operator?: unknown, values?: unknown }} expression
 * @param {Record<string, unknown>} labels
 */
function matchesExpression({ key, operator, values: given }, labels) {
  const values = given ?? [];
  if (typeof key !== 'string' || !Array.isArray(values)) return false;
  if (values.some((value) => typeof value !== 'string')) return false;
  const exists = Object.hasOwn(labels, key);
  if (values.length === 0) return operator === (exists ? 'Exists' : 'DoesNotExist');
  return operator === (exists && values.includes(labels[key]) ? 'In' : 'NotIn');
}
