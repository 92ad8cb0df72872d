// The annotations that have no effect on a Gateway or a route, and the access rules that cannot be enforced there.
import { accessAnnotationKeys } from '../annotations/access.js';
import { equivalentOf, featureOfName, isForeign, isNeutral, isOptOut } from '../annotations/foreign.js';
import {
  denyUnknownKeys,
  misnamedRules,
  rejectUnreadRule,
  unknownKeys,
  type UnreadRule,
} from '../annotations/misnamed.js';
import { checkMisplacedAnnotations } from '../annotations/misplaced.js';
import { isNewlyRecognized } from '../annotations/new-defaults.js';
import { annotationPath, type Instance, rejectAccessRule, warn } from '../common/instance.js';
import { DELEGATE_HOSTS } from '../features/host-ownership/delegations.js';
import { enforcesOwnership } from '../features/host-ownership/settings.js';
import { isAcknowledged } from '../foreign-policies/acknowledged.js';
import { equivalentOnRoutes } from '../annotations/route-equivalents.js';
import { isOwn, PREFIX } from '../values/prefixes.js';
import { appliesToParents } from './access/annotations.js';
import { unknownFields } from './unknown-fields.js';

export type Restriction = {
  field: string;
  message: string;
  /** Release 0.7.0 served the object. */
  isNew?: boolean;
};

const FIX =
  `use an annotation of ${PREFIX} that applies to HTTPRoutes, serve these hosts with an Ingress, ` +
  'or restrict access elsewhere and remove the annotation';

/**
 * Denies access annotations and filters in an unknown place, and warns about other annotations. If it returns a problem,
 * the caller must refuse all requests.
 * @param consequence What the caller does with a stored object.
 * @param isEnforced Selects the keys that the caller applies itself.
 */
export function checkAnnotations(
  instance: Instance,
  kind: string,
  consequence: string,
  isEnforced: (key: string) => boolean = () => false,
): Restriction | undefined {
  const misplaced = checkMisplacedAnnotations(instance, consequence).map((rule) => restrictionOf(rule, consequence));
  const filters = checkUnknownFilters(instance, consequence) ?? [];
  const all = [checkAnnotationKeys(instance, kind, consequence, isEnforced), filters, misplaced].flat();
  return all.find(({ isNew }) => !isNew) ?? all[0];
}

function restrictionOf({ field, reason, fix }: UnreadRule, consequence: string): Restriction {
  return { field, message: `${reason}, so ${consequence}; ${fix}`, isNew: true };
}

function checkUnknownFilters(instance: Instance, consequence: string): Restriction | undefined {
  const { filters: field } = unknownFields(instance);
  if (!field) return undefined;
  const reason = 'filters are not supported here';
  const fix = 'remove them, or use the filters of an HTTPRoute rule';
  rejectAccessRule(instance, field, reason, { fix, ownChangesOnly: true }, consequence);
  return { field, message: `${reason}, so ${consequence}; ${fix}` };
}

function checkAnnotationKeys(
  instance: Instance,
  kind: string,
  consequence: string,
  isEnforced: (key: string) => boolean,
): Restriction[] {
  const annotations = instance.item.metadata.annotations ?? {};
  const hasEffect = (key: string): boolean => !isNeutral(key, annotations[key]) || isOptOut(key, instance);
  const keys = Object.keys(annotations)
    .filter((key) => (isOwn(key) ? annotations[key] !== null : isForeign(key) && hasEffect(key)))
    .filter((key) => !isEnforced(key) && !(key === DELEGATE_HOSTS && enforcesOwnership(instance.extraContext)))
    .filter((key) => !isAcknowledged(key, annotations))
    .sort();
  if (keys.length === 0) return [];

  const access = new Set(keys).intersection(new Set(accessAnnotationKeys(annotations)));
  // Raw configuration, and another controller's name under this prefix, can be meant to restrict access too.
  for (const key of keys) if (isOwn(key) && featureOfName(key.slice(PREFIX.length))) access.add(key);
  const reason = `this access annotation is not enforced on ${kind}s`;
  const misnamed = misnamedRules(annotations, kind, isEnforced);
  const rejected: Restriction[] = [];
  for (const key of access) {
    if (isOwn(key) || instance.extraContext.unsupportedAccessRules !== 'warn') {
      const fix = misnamed.get(key)?.fix ?? replacementOf(key, kind) ?? FIX;
      // A new Gateway or GatewayClass must not be denied for an object that it makes this controller's.
      rejectAccessRule(instance, annotationPath(key), reason, { fix, ownChangesOnly: true }, consequence);
      rejected.push({
        field: annotationPath(key),
        message: `${reason}, so ${consequence}; ${fix}`,
        isNew: isNewlyRecognized(key),
      });
    } else {
      warn(instance, 'AccessRuleIgnored', `${key} is not enforced; requests pass without this check`);
    }
  }
  const others = keys.filter((one) => !access.has(one));
  const unknown = new Set(unknownKeys(annotations));
  denyUnknownKeys(
    instance,
    others.filter((key) => unknown.has(key) && !misnamed.has(key)),
  );
  for (const key of others) {
    const rule = misnamed.get(key);
    const warning = isOwn(key) ? 'AnnotationIgnored' : 'ForeignAnnotation';
    if (rule) {
      rejectUnreadRule(instance, rule, consequence);
      rejected.push(restrictionOf(rule, consequence));
    } else if (!unknown.has(key)) {
      warn(instance, warning, `${key} has no effect on ${kind}s; ${replacementOf(key, kind) ?? 'remove it'}`);
    }
  }
  return rejected;
}

/** What does the annotation's work on this kind, as a fix. */
function replacementOf(key: string, kind: string): string | undefined {
  const row = equivalentOf(key);
  const hasListeners = kind === 'Gateway' || kind === 'ListenerSet';
  if (row && hasListeners && appliesToParents(row)) return `use ${PREFIX}${row.name} instead`;
  if (!row || kind !== 'HTTPRoute') return undefined;
  if (row.appliesToRoutes && !row.isNginxOnly) return `use ${PREFIX}${row.name} instead`;
  const equivalent = equivalentOnRoutes(row.name);
  return equivalent && 'use' in equivalent ? `use ${equivalent.use.replaceAll('`', '')} instead` : undefined;
}
