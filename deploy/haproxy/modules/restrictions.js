// Compares the access rules of two revisions of an object. In doubt, a revision counts as less restricted.
/** @import { KubernetesObject } from 'rendergate' */
import { toJson } from 'rendergate';
import { accessAnnotationKeys } from './access-annotations.js';
import { PREFIX } from './annotation-table.js';
import { listOf } from './fields.js';
import { ACCESS_FILTERS } from './httproute-rules.js';

const RAW_LINES = `${PREFIX}config-backend`;
const REFUSING_ACTION = /\b(auth|deny|redirect|reject|return|silent-drop|tarpit)\b/;
const ALLOW_LIST = /\/(allow|allowlist|whitelist)-source-range$/;
const DENY_LIST = /\/(deny|denylist)-source-range$/;

/**
 * The access rules of an Ingress, HTTPRoute or Gateway, by annotation key or field.
 * @param {KubernetesObject} object
 * @returns {Map<string, string>}
 */
export function restrictionsOf({ metadata, spec }) {
  const annotations = metadata.annotations ?? {};
  const keys = accessAnnotationKeys(annotations);
  if (REFUSING_ACTION.test(String(annotations[RAW_LINES] ?? ''))) keys.push(RAW_LINES);
  const restrictions = new Map(keys.map((key) => [key, String(annotations[key])]));
  const filtered = listOf(spec?.rules).filter((rule) =>
    [rule, ...listOf(rule?.backendRefs)].some((owner) =>
      listOf(owner?.filters).some((filter) => ACCESS_FILTERS.includes(filter?.type)),
    ),
  );
  if (filtered.length > 0) restrictions.set('spec.rules', toJson(filtered));
  return restrictions;
}

/**
 * Whether `old` refuses every client that `stored` refuses.
 * @param {KubernetesObject} old
 * @param {KubernetesObject} stored
 */
export function isAsRestricted(old, stored) {
  const [before, now] = [restrictionsOf(old), restrictionsOf(stored)];
  if (now.size === 0) return true;
  return [...new Set([...before.keys(), ...now.keys()])].every((key) => {
    const [was, is] = [before.get(key), now.get(key)];
    if (was === is) return true;
    if (was === undefined) return false;
    // An option of another rule can relax it, and a list can override a list under another key.
    if (is === undefined) return isOnlyOneOfItsKind(key, now);
    if (ALLOW_LIST.test(key)) return isSubset(was, is);
    return DENY_LIST.test(key) && isSubset(is, was);
  });
}

/**
 * @param {string} key
 * @param {Map<string, string>} others
 */
function isOnlyOneOfItsKind(key, others) {
  const kind = [ALLOW_LIST, DENY_LIST].find((pattern) => pattern.test(key));
  return kind !== undefined && ![...others.keys()].some((other) => kind.test(other));
}

/**
 * @param {string} part
 * @param {string} whole
 */
function isSubset(part, whole) {
  const all = new Set(['', ...whole.split(/[\s,]+/)]);
  return part.split(/[\s,]+/).every((network) => all.has(network));
}
