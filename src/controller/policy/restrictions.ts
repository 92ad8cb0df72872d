// Compares the access rules of two revisions of an object. In doubt, a revision counts as less restricted.
import { toJson } from 'rendergate';
import { accessAnnotationKeys, mayRefuse } from '../annotations/access.js';
import { misnamedRules } from '../annotations/misnamed.js';
import { misplacedRules } from '../annotations/misplaced.js';
import { listOf } from '../common/fields.js';
import type { Gateway, HttpRoute, ListenerSet } from '../common/gateway-api.js';
import type { Ingress } from '../common/kubernetes.js';
import { ACKNOWLEDGED } from '../foreign-policies/acknowledged.js';
import { PREFIX } from '../values/prefixes.js';
import { hasAccessFilter } from './filter-table.js';

export type Restrictable = Ingress | HttpRoute | Gateway | ListenerSet;

const RAW_LINES = `${PREFIX}config-backend`;
const ALLOW_LIST = /\/(allow|allowlist|whitelist)-source-range$/;
const DENY_LIST = /\/(deny|denylist)-source-range$/;

/** The access rules of an Ingress, HTTPRoute or Gateway, by annotation key or field. */
export function restrictionsOf(object: Restrictable): Map<string, string> {
  const annotations = object.metadata.annotations ?? {};
  const keys = accessAnnotationKeys(annotations);
  if (mayRefuse(annotations[RAW_LINES])) keys.push(RAW_LINES);
  const restrictions = new Map(keys.map((key) => [key, String(annotations[key])]));
  for (const [key, { value }] of misnamedRules(annotations)) restrictions.set(key, String(value));
  // No parser accepts such a value, so a Gateway's fallback that takes it over is closed.
  for (const { intended, value } of misplacedRules(object.metadata)) restrictions.set(intended, `\0${value}`);
  // The rules of other kinds have no filters.
  const filtered = listOf((object as HttpRoute).spec?.rules).filter(hasAccessFilter);
  if (filtered.length > 0) restrictions.set('spec.rules', toJson(filtered));
  return restrictions;
}

/** Whether `old` refuses every client that `stored` refuses. */
export function isAsRestricted(old: Restrictable, stored: Restrictable): boolean {
  if (leavesGlobalAuth(old) && !leavesGlobalAuth(stored)) return false;
  const before = restrictionsOf(old);
  const now = restrictionsOf(stored);
  if (now.size === 0) return true;
  return [...new Set([...before.keys(), ...now.keys()])].every((key) => {
    const was = before.get(key);
    const is = now.get(key);
    if (was === is) return true;
    if (was === undefined) return false;
    // An option of another rule can relax it, and a list can override a list under another key.
    if (is === undefined) return isOnlyOneOfItsKind(key, now);
    if (ALLOW_LIST.test(key)) return isSubset(was, is);
    return DENY_LIST.test(key) && isSubset(is, was);
  });
}

/** The old revision with the labels that other controllers' policies select, and the acknowledgement, of the stored one. */
export function underStoredPolicies<T extends Restrictable>(old: T, { kind, metadata }: T): T {
  const acknowledged = metadata.annotations?.[ACKNOWLEDGED];
  // No policy selects an Ingress.
  const { labels } = kind === 'Ingress' ? old.metadata : metadata;
  const isSame =
    toJson(old.metadata.labels ?? {}) === toJson(labels ?? {}) &&
    old.metadata.annotations?.[ACKNOWLEDGED] === acknowledged;
  if (isSame) return old;
  const merged = { ...old.metadata.annotations, [ACKNOWLEDGED]: acknowledged };
  return { ...old, metadata: { ...old.metadata, labels, annotations: merged } };
}

function leavesGlobalAuth({ metadata }: Restrictable): boolean {
  const switches = Object.entries(metadata.annotations ?? {}).filter(([key]) => key.endsWith('/enable-global-auth'));
  return switches.length > 0 && switches.every(([, value]) => /^\s*(false|f|0)\s*$/i.test(String(value)));
}

function isOnlyOneOfItsKind(key: string, others: Map<string, string>): boolean {
  const kind = [ALLOW_LIST, DENY_LIST].find((pattern) => pattern.test(key));
  return kind !== undefined && ![...others.keys()].some((other) => kind.test(other));
}

function isSubset(part: string, whole: string): boolean {
  const all = new Set(['', ...whole.split(/[\s,]+/)]);
  return part.split(/[\s,]+/).every((network) => all.has(network));
}
