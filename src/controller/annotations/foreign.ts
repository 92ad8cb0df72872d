// Annotations of other controllers that have no effect here.
import type { Compatibility } from 'rendergate';
import { annotationPath, type Instance, rejectAccessRule, warn } from '../common/instance.js';
import type { Optional } from '../common/kubernetes.js';
import type { ExtraContext } from '../common/settings.js';
import { nearestName } from '../common/spelling.js';
import { acknowledgementFix } from '../foreign-policies/acknowledged.js';
import { ACCESS_RULES, ALLOW_LISTS, controllerOf, DENY_LISTS, foreignRuleOf } from '../foreign-policies/controllers.js';
import type { Annotation } from '../values/annotation.js';
import { COMPATIBILITY, PREFIX } from '../values/prefixes.js';
import { findRow, nginxRow } from './table.js';

/** Options of an access rule that restrict nothing by themselves. */
const OPTION = /^auth-(realm|secret-type|signin|cache|keepalive|response-headers|method|tls-error-page|tls-pass-)/;
/** The same for AWS, where `auth-type` decides. */
const AWS_OPTION = /^alb\..*\/auth-(?!type$)/;
const OFF = /^(false|f|0|off)$/i;
const SWITCH = /^enable-|-enable$|^ssl-passthrough$|^auth-tls-verify-client$/;

/** Switches for something that is on without them, so that their `false` has an effect. Each tells whether it is on here. */
const OPT_OUTS: Record<string, (extraContext: ExtraContext) => unknown> = {
  'enable-access-log': () => true,
  'enable-global-auth': ({ externalAuth }) => externalAuth?.global?.url,
  'enable-opentelemetry': ({ tracing }) => tracing?.endpoint,
  'enable-opentracing': ({ tracing }) => tracing?.endpoint,
};

/** Other controllers' names for a setting, by its name here or in ingress-nginx. */
export const SYNONYMS = {
  'allow-source-range': [...ALLOW_LISTS, 'inbound-cidrs'],
  'denylist-source-range': [...DENY_LISTS, 'blocklist-source-range'],
  'auth-url': ['auth-uri'],
  'auth-secret': ['basic-auth-secret'],
  'auth-realm': ['basic-auth-realm'],
  'auth-tls-secret': ['client-ca'],
  'backend-protocol': ['server-proto', 'server-ssl', 'secure-backends', 'ssl-services', 'grpc-services'],
  'body-size-max': ['client-max-body-size'],
  'enable-cors': ['cors-enable'],
  'load-balance': ['lb-method', 'balance-algorithm'],
  'path-rewrite': ['rewrites'],
  'rate-limit-rps': ['rate-limit-requests', 'limit-req-rate'],
  'ssl-redirect': ['redirect-to-https'],
  'upstream-vhost': ['set-host'],
  affinity: ['cookie-persistence', 'sticky-cookie-services'],
};

export function isForeign(key: string): boolean {
  return controllerOf(key) !== undefined;
}

/** Tells the author about annotations that have no effect. Returns whether the routes must refuse all requests. */
export function reportForeign(instance: Instance, keys: string[]): boolean {
  const relevant = keys.filter((key) => !isRedundant(key, instance)).sort();
  const byIsRule = Map.groupBy(relevant, (key) => featureOf(key) !== undefined && !isOptOut(key, instance));
  const rules = byIsRule.get(true) ?? [];
  const ignored = byIsRule.get(false) ?? [];
  const blocks = instance.extraContext.unsupportedAccessRules !== 'warn';
  for (const key of rules) {
    if (blocks) rejectRule(instance, key);
    else warn(instance, 'AccessRuleIgnored', `${key} is not enforced; requests pass without this check`);
  }
  if (instance.extraContext.migrationReport)
    for (const annotation of ignored) warnIgnored(instance, [annotation], { differs: true, annotation });
  else if (ignored.length > 0) warnIgnored(instance, ignored);
  return blocks && rules.length > 0;
}

function rejectRule(instance: Instance, key: string): void {
  const row = equivalentOf(key);
  const optIn = nginxRow(key)
    ? `, or ask the operator to annotate the IngressClass with ${COMPATIBILITY}: ingress-nginx`
    : '';
  const fix = row
    ? `replace it with ${PREFIX}${row.name}`
    : (acknowledgementFix(key) ?? 'move this function to the application or another proxy, then remove the annotation');
  rejectAccessRule(instance, annotationPath(key), `this ${featureOf(key)} is not supported and would have no effect`, {
    fix: fix + optIn,
  });
}

/** Several names are listed without their prefix, because kubectl shows only the start of a warning. */
function warnIgnored(instance: Instance, keys: string[], compatibility?: Compatibility): void {
  const entries = keys.map((key) => {
    const row = equivalentOf(key);
    return (keys.length === 1 ? `${key} is ignored` : nameOf(key)) + (row ? ` (use ${PREFIX}${row.name})` : '');
  });
  const count = keys.length === 1 ? '' : `${keys.length} annotations are ignored: `;
  warn(instance, 'ForeignAnnotation', count + entries.join(', '), compatibility);
}

/** Whether ignoring the annotation changes nothing. */
function isRedundant(key: string, instance: Instance): boolean {
  const annotations = instance.item.metadata.annotations ?? {};
  if (isNeutral(key, annotations[key]) && !isOptOut(key, instance)) return !isMistypedOptOut(key);
  const row = equivalentOf(key);
  return row !== undefined && annotations[PREFIX + row.name] === annotations[key];
}

/** Whether the annotation asks to turn off something that is on here. Ignoring that opens no access. */
export function isOptOut(key: string, { item, extraContext }: Instance): boolean {
  const name = nameOf(key);
  const value = String(item.metadata.annotations?.[key] ?? '').trim();
  return Object.hasOwn(OPT_OUTS, name) && OFF.test(value) && Boolean(OPT_OUTS[name]?.(extraContext));
}

/** Global authentication is on unless it is turned off, so this `false` is not neutral. */
function isMistypedOptOut(key: string): boolean {
  const name = nameOf(key);
  return name !== 'enable-global-auth' && nearestName(name, ['enable-global-auth'], 2) !== undefined;
}

/** Whether this value turns the annotation off. */
export function isNeutral(key: string, given: Optional<string>): boolean {
  const name = nameOf(key);
  const value = String(given ?? '').trim();
  if (value === '' || (SWITCH.test(name) && OFF.test(value))) return true;
  if (foreignRuleOf(key)?.neutral?.test(value)) return true;
  // cert-manager sets this on its solver Ingresses.
  const ranges = ALLOW_LISTS.includes(name) ? value.split(/[\s,]+/) : [];
  return ranges.includes('0.0.0.0/0') && ranges.includes('::/0');
}

/** The kind of access rule, or undefined if the annotation is not one. */
export function featureOf(key: string): string | undefined {
  if (!isForeign(key) || AWS_OPTION.test(key)) return undefined;
  return foreignRuleOf(key)?.feature ?? featureOfName(nameOf(key));
}

/** @param name An annotation's key without its prefix. */
export function featureOfName(name: string): string | undefined {
  if (OPTION.test(name)) return undefined;
  return Object.entries(ACCESS_RULES).find(([, patterns]) => patterns.some((one) => matches(one, name)))?.[0];
}

function matches(pattern: string, name: string): boolean {
  if (pattern.startsWith('*')) return name.endsWith(pattern.slice(1));
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}

/** The annotation under rendergate's prefix that does what this one does in another controller. */
export function equivalentOf(key: string): Annotation | undefined {
  const given = nameOf(key);
  const name = Object.entries(SYNONYMS).find(([, names]) => names.includes(given))?.[0] ?? given;
  return (
    findRow((row) => !row.isNginxOnly && row.nginx?.names.includes(name)) ??
    findRow((row) => !row.isNginxOnly && row.name === name)
  );
}

function nameOf(key: string): string {
  return key.slice(key.indexOf('/') + 1);
}
