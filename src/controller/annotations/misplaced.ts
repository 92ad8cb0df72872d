// Annotations with the right name that nothing reads, because of their prefix or their place.
import { quote } from '../common/fields.js';
import { annotationPath, type Instance, SAME_IN_NGINX, warn } from '../common/instance.js';
import type { KubernetesObject, Optional } from '../common/kubernetes.js';
import { nearestName } from '../common/spelling.js';
import { COMPATIBILITY, IMPLEMENTATION_SPECIFIC, isOwn, NGINX_PREFIX, PREFIX } from '../values/prefixes.js';
import { equivalentOf, isForeign, isNeutral } from './foreign.js';
import { denyIgnoredKey, rejectUnreadRule, type UnreadRule } from './misnamed.js';
import { nginxRow, ownRow } from './table.js';

/** Enough for rendergate.io and rendergate.com. */
const MAX_PREFIX_EDITS = 3;
const CLASS_ANNOTATIONS = [COMPATIBILITY, IMPLEMENTATION_SPECIFIC];

interface Misplaced extends UnreadRule {
  intended: string;
  restricts: boolean;
}

/**
 * Finds them among the labels, and under a mistyped or missing prefix. One of rendergate's that restricts access is denied,
 * unless it has no prefix. If it returns such a rule, the caller must refuse all requests.
 */
export function checkMisplacedAnnotations(instance: Instance, consequence?: string): UnreadRule[] {
  const { metadata } = instance.item;
  const misplaced = misplacedIn(metadata);
  for (const one of misplaced) {
    if (one.restricts) rejectUnreadRule(instance, one, consequence);
    else warn(instance, 'AnnotationIgnored', `${one.field} has no effect; ${one.fix}`, SAME_IN_NGINX);
  }
  for (const key of Object.keys(metadata.annotations ?? {})) warnAboutMissingPrefix(instance, key);
  return misplaced.filter(({ restricts }) => restricts);
}

export function misplacedRules(metadata: KubernetesObject['metadata']): Misplaced[] {
  return misplacedIn(metadata).filter(({ restricts }) => restricts);
}

function misplacedIn({ annotations, labels }: KubernetesObject['metadata']): Misplaced[] {
  const found: Misplaced[] = [];
  const add = (field: string, value: Optional<string>, intended: string, fix: string): void => {
    const row = ownRow(intended) ?? nginxRow(intended);
    if (!row || annotations?.[intended] !== undefined) return;
    const restricts = row.access === true && isOwn(intended) && !isNeutral(intended, value);
    found.push({ field, value, reason: 'this access rule is not read', fix, intended, restricts });
  };
  for (const [key, value] of Object.entries(annotations ?? {})) {
    const intended = withIntendedPrefix(key);
    if (intended !== undefined) add(annotationPath(key), value, intended, `rename it to ${intended}`);
  }
  for (const [key, value] of Object.entries(labels ?? {})) {
    add(`metadata.labels["${key}"]`, value, key, 'move it to metadata.annotations');
  }
  return found;
}

/** Such a key can be another tool's, so it is never denied. A single word such as `canary` most likely is. */
function warnAboutMissingPrefix(instance: Instance, key: string): void {
  const row = key.includes('-') && !key.includes('/') ? equivalentOf(key) : undefined;
  if (!row || instance.item.metadata.annotations?.[PREFIX + row.name] !== undefined) return;
  const message = `${annotationPath(key)} has no effect without a prefix; rename it to ${PREFIX}${row.name}`;
  warn(instance, 'AnnotationIgnored', message, SAME_IN_NGINX);
}

function withIntendedPrefix(key: string): string | undefined {
  // Every annotation of every object gets here, and most resemble neither prefix.
  if (isOwn(key) || isForeign(key) || !/rend|gate|ngi|ingress.*\//i.test(key)) return undefined;
  const prefix = key.slice(0, key.indexOf('/') + 1);
  const intended =
    prefix === 'rendergate/' ? PREFIX : nearestName(prefix.toLowerCase(), [PREFIX, NGINX_PREFIX], MAX_PREFIX_EDITS);
  return intended && intended + key.slice(prefix.length);
}

/** A class passes no annotation on to its Ingresses. Those under rendergate's prefix are denied. */
export function checkClassAnnotations(
  instance: Pick<Instance, 'item' | 'renderSubject' | 'event' | 'extraContext'>,
): void {
  for (const key of Object.keys(instance.item.metadata.annotations ?? {})) {
    const intended = nearestName(key.toLowerCase(), CLASS_ANNOTATIONS, MAX_PREFIX_EDITS);
    const isKnown = (ownRow(key) ?? nginxRow(key)) !== undefined;
    if (intended === key || !(intended || isKnown || isOwn(key))) continue;
    const otherwise = isKnown ? 'move it to the Ingresses, or to extraContext.defaultAnnotations' : 'remove it';
    const fix = intended ? `rename it to ${intended}` : otherwise;
    if (isOwn(key))
      denyIgnoredKey(instance, 'AnnotationIgnored', key, { reason: 'it has no effect on an IngressClass', fix });
    else instance.event('Warning', 'AnnotationIgnored', `${quote(key)} has no effect on an IngressClass; ${fix}`);
  }
}
