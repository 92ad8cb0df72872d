import { isList, listOf } from '../common/fields.js';
import type { Optional } from '../common/kubernetes.js';
import type { HttpRule } from '../common/gateway-api.js';

/** The filters that are known to refuse no request. */
const OPEN_FILTERS: readonly unknown[] = [
  'CORS',
  'RequestHeaderModifier',
  'RequestMirror',
  'RequestRedirect',
  'ResponseHeaderModifier',
  'URLRewrite',
];

/** Whether a filter of the rule or of its backends may restrict access. An unknown or unreadable one may. */
export function hasAccessFilter(rule: Optional<HttpRule>): boolean {
  return [rule, ...listOf(rule?.backendRefs)].some((owner) => {
    const filters = owner?.filters ?? [];
    return !isList(filters) || filters.some((filter) => !OPEN_FILTERS.includes(filter?.type));
  });
}
