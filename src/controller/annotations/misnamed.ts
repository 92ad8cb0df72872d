// Unknown annotations under rendergate's prefix. All are denied, and a stored one that resembles an access rule closes its object.
import { quote } from '../common/fields.js';
import { annotationPath, type Instance, objectKey, rejectAccessRule, SAME_IN_NGINX, warn } from '../common/instance.js';
import type { Annotations, Optional } from '../common/kubernetes.js';
import { reportNewDefault } from '../common/new-defaults.js';
import { nearestName } from '../common/spelling.js';
import { ACKNOWLEDGED } from '../foreign-policies/acknowledged.js';
import type { Annotation } from '../values/annotation.js';
import { COMPATIBILITY, isOwn, NGINX_PREFIX, PREFIX } from '../values/prefixes.js';
import { equivalentOf, featureOfName, isNeutral, SYNONYMS } from './foreign.js';
import { allRows, nginxRow, ownRow } from './table.js';

/** An access rule that nothing reads, because of its name or its place. */
export interface UnreadRule {
  field: string;
  value: Optional<string>;
  reason: string;
  fix: string;
}

/** Selects the keys that have an effect on a kind. */
type IsEnforced = (key: string) => boolean;

const MAX_TYPING_ERRORS = 2;
/** An object can have thousands of annotations, and each search compares one with all known names. */
const MAX_SEARCHES = 50;
/** An instance keeps only so many denials, and these must not crowd out that of an access rule. */
const MAX_DENIALS = 20;
const UNKNOWN_FIX = 'use a name from the annotation reference, or a prefix of your own';

/** What shows the purpose of a name that resembles no known one, by the annotation for that purpose. */
const PURPOSES = {
  'deny-source-range':
    /(deny|black|block)-?list|^(deny|denied|block|blocked)-(ip|cidr|source|network|subnet|address|range|client|from)/,
  'allow-source-range':
    /(allow|white)-?list|^(allow(ed)?|permit(ted)?)-(ip|cidr|source|network|subnet|address|range|client|from)|^(source|ip)-(range|filter|restrict|allow)|^(internal|private|vpn)(-only)?$/,
  'auth-tls-secret': /^mtls\b|mutual-(tls|auth)|client-cert/,
  'auth-secret': /basic-?auth|passw(or)?d/,
  'auth-url': /(external|forward)-?auth|^(require-)?(auth|authentication|login|sso|oauth2?)(-(required|proxy|url))?$/,
  'jwt-provider': /^(jwt|jwks|oidc)\b/,
};

/** Denies the unknown annotations of an Ingress. If it returns a rule, the caller must refuse all requests. */
export function checkUnknownAnnotations(instance: Instance): UnreadRule[] {
  const { annotations } = instance.item.metadata;
  const unknown = unknownKeys(annotations);
  if (unknown.length === 0) return [];
  const misnamed = misnamedRules(annotations);
  for (const rule of misnamed.values()) rejectUnreadRule(instance, rule);
  denyUnknownKeys(
    instance,
    unknown.filter((key) => !misnamed.has(key)),
  );
  return [...misnamed.values()];
}

/** A stored object is served without them, and can be edited as long as they stay the same. */
export function denyUnknownKeys(instance: Instance, keys: string[]): void {
  for (const [index, key] of keys.entries()) {
    if (index >= MAX_DENIALS) {
      warn(instance, 'UnknownAnnotation', `unknown annotation ${quote(key)} is ignored`, SAME_IN_NGINX);
      continue;
    }
    const row = intendedRow(normalizedName(key), index);
    const fix = row && !row.isNginxOnly ? `rename it to ${PREFIX}${row.name}, or remove it` : UNKNOWN_FIX;
    denyIgnoredKey(instance, 'UnknownAnnotation', key, { reason: 'this annotation does not exist', fix });
  }
}

export function denyIgnoredKey(
  instance: Pick<Instance, 'item' | 'renderSubject' | 'event' | 'extraContext'>,
  warning: string,
  key: string,
  { reason, fix }: Pick<UnreadRule, 'reason' | 'fix'>,
): void {
  const subject = instance.renderSubject.namespace ? `${objectKey(instance)}: ` : '';
  const deny = { field: annotationPath(key), reason, fix, ownChangesOnly: true };
  instance.event('Warning', warning, `${subject}${quote(key)} is ignored: ${reason}; ${fix}`, { deny });
  const effect = `it is served as before, but ${quote(key)} is denied if the object is created again`;
  reportNewDefault(instance, { effect, step: fix, closes: false });
}

/** By key. */
export function misnamedRules(
  given: Optional<Annotations>,
  kind = 'Ingress',
  isEnforced: IsEnforced = (key) => ownRow(key)?.isNginxOnly !== true && ownRow(key) !== undefined,
): Map<string, UnreadRule> {
  const annotations = given ?? {};
  const rules = new Map<string, UnreadRule>();
  const keys = unknownKeys(annotations).filter((key) => !isEnforced(key));
  for (const [index, key] of keys.entries()) {
    const name = normalizedName(key);
    const value = annotations[key];
    const row = intendedRow(name, index);
    // A mistyped option such as auth-signin leaves its rule in force.
    const restrictsAccess = row?.access === true || (featureOfName(name) !== undefined && !row?.requires);
    const isRepetition = row && isEnforced(PREFIX + row.name) && annotations[PREFIX + row.name] === value;
    if (!restrictsAccess || isRepetition || isNeutral(key, value) || isSwitchedOff(value)) continue;
    const fix = fixFor(name, row, kind, isEnforced);
    rules.set(key, { field: annotationPath(key), value, reason: 'this access annotation does not exist', fix });
  }
  return rules;
}

/** The caller must refuse all requests. */
export function rejectUnreadRule(
  instance: Instance,
  { field, value, reason, fix }: UnreadRule,
  consequence?: string,
): void {
  rejectAccessRule(instance, field, reason, { value, fix, ownChangesOnly: true }, consequence);
}

export function unknownKeys(annotations: Optional<Annotations>): string[] {
  return Object.keys(annotations ?? {}).filter((key) => {
    if (!isOwn(key) || annotations?.[key] === null || key === ACKNOWLEDGED) return false;
    const row = ownRow(key);
    return row === undefined || row.isNginxOnly;
  });
}

function isSwitchedOff(value: Optional<string>): boolean {
  return /^(false|off)$/i.test(String(value).trim());
}

function normalizedName(key: string): string {
  return key.slice(PREFIX.length).toLowerCase().replace(/[_.]/g, '-');
}

/**
 * The annotation that the author probably meant.
 * @param index That of the name among the object's unknown ones.
 */
function intendedRow(name: string, index: number): Annotation | undefined {
  const knownNames =
    index >= MAX_SEARCHES
      ? []
      : [...allRows().flatMap((row) => [row.name, ...(row.nginx?.names ?? [])]), ...Object.values(SYNONYMS).flat()];
  const intended =
    nearestName(name, knownNames, MAX_TYPING_ERRORS) ??
    Object.entries(PURPOSES).find(([, pattern]) => pattern.test(name))?.[0];
  return intended === undefined ? undefined : (equivalentOf(PREFIX + intended) ?? ownRow(PREFIX + intended));
}

function fixFor(name: string, row: Annotation | undefined, kind: string, isEnforced: IsEnforced): string {
  if (!row) return 'use a name from the annotation reference, or restrict access elsewhere and remove the annotation';
  const inCompatibleClass = (nginxName: string): string =>
    `use ${NGINX_PREFIX}${nginxName} on an Ingress whose class has ${COMPATIBILITY}: ingress-nginx`;
  if (row.isNginxOnly) return inCompatibleClass(row.name);

  const rightKey = PREFIX + row.name;
  const rename = isEnforced(rightKey)
    ? `rename it to ${rightKey}`
    : `use ${rightKey} on an Ingress${row.appliesToRoutes ? ' or HTTPRoute' : ''} instead of this ${kind}`;
  return nginxRow(NGINX_PREFIX + name) ? `${rename}, or ${inCompatibleClass(name)}` : rename;
}
