// The access rules in extraContext.defaultAnnotations. They apply to everything on the address of the Ingresses: to every
// class and to the routes of the shared Gateway, under either name.
import { includesEveryone } from '../common/client-address.js';
import { inClass } from '../common/extra-classes.js';
import { type Instance, silenced } from '../common/instance.js';
import { BASIC_AUTH } from '../features/basic-auth/feature.js';
import { CLIENT_CERTIFICATES } from '../features/client-certificates/feature.js';
import { EXTERNAL_AUTH } from '../features/external-auth/feature.js';
import type { Feature } from '../features/feature.js';
import { isRefusal } from '../features/fixed-responses/model.js';
import { JWT } from '../features/jwt/feature.js';
import type { Block } from '../features/nginx-snippets/model.js';
import type { Annotation } from '../values/annotation.js';
import { networksIn } from '../values/basic.js';
import { isOwn, NGINX_PREFIX, PREFIX } from '../values/prefixes.js';
import { mayRefuse } from './access.js';
import { readAnnotations } from './read.js';
import { nginxRow, ownRow } from './table.js';

/** Annotations by key. */
export type DefaultRules = Record<string, string>;

interface Default {
  key: string;
  value: string;
  row: Annotation;
}

/**
 * The rules that have options, with the annotations that turn each on. An object that has such a rule itself gets none of
 * the default's options, which could weaken it.
 */
const RULES_WITH_OPTIONS: { feature: Feature; switches: string[] }[] = [
  { feature: CLIENT_CERTIFICATES, switches: ['auth-tls-secret'] },
  { feature: JWT, switches: ['jwt-provider', 'jwt-secret'] },
  { feature: BASIC_AUTH, switches: ['auth-secret'] },
  { feature: EXTERNAL_AUTH, switches: ['auth-url'] },
];

/** For a route on the shared Gateway of a class. Undefined if it gets none. */
export function defaultRulesOfRoute(instance: Instance, extraClass: string | undefined): DefaultRules | undefined {
  return asRules(applyingRules(inClass(instance, extraClass)));
}

/** For an Ingress whose class does not read the names of ingress-nginx: the rules that have such a name. */
export function defaultRulesOfOtherClass(instance: Instance): DefaultRules | undefined {
  const rules = applyingRules(instance).filter(({ key }) => !isOwn(key));
  // It must not make certificates optional that a default under rendergate's name requires.
  const hasCa = rules.some(({ row }) => row.name === 'auth-tls-secret');
  return asRules(rules.filter(({ row }) => hasCa || row.name !== 'auth-tls-verify-client'));
}

/** The keys that turn a rule on, without those of its options. */
export function ruleKeysOf(rules: DefaultRules): string[] {
  const keys = Object.keys(rules);
  const switches = keys.filter((key) => {
    const row = rowOfKey(key);
    return row && (groupOf(row)?.switches.includes(row.name) ?? true);
  });
  return switches.length > 0 ? switches : keys;
}

export function rowOfKey(key: string): Annotation | undefined {
  return ownRow(key) ?? nginxRow(key);
}

function asRules(defaults: Default[]): DefaultRules | undefined {
  return defaults.length > 0 ? Object.fromEntries(defaults.map(({ key, value }) => [key, value])) : undefined;
}

function applyingRules(instance: Instance): Default[] {
  const defaults = defaultsByRow(instance);
  const own = instance.item.metadata.annotations ?? {};
  const ownValue = (name: string): string | undefined => own[PREFIX + name]?.toString().trim();
  const valueOf = (name: string): string | undefined =>
    ownValue(name) ?? defaults.find(({ row }) => row.name === name)?.value.trim();
  const isTurnedOff = (feature: Feature): boolean =>
    (feature === CLIENT_CERTIFICATES && valueOf('auth-tls-verify-client') === 'off') ||
    (feature === EXTERNAL_AUTH && ownValue('enable-global-auth') === 'false');

  return defaults.filter((one) => {
    const { row } = one;
    // A snippet has no other name, and no effect here unless it is empty.
    if (row.isNginxOnly ? own[NGINX_PREFIX + row.name] === '' : ownValue(row.name) !== undefined) return false;
    const group = groupOf(row);
    if (!group) return restrictsAlone(instance, one);
    const { feature, switches } = group;
    return (
      row !== EXTERNAL_AUTH.annotations.enableGlobalAuth &&
      switches.some((name) => valueOf(name) !== undefined) &&
      switches.every((name) => ownValue(name) === undefined) &&
      !isTurnedOff(feature)
    );
  });
}

/** Of two names for one row, the one that a compatible class would use. */
function defaultsByRow({ extraContext: { defaultAnnotations = {} } }: Instance): Default[] {
  return Object.entries(defaultAnnotations).flatMap(([key, value]) => {
    const row = rowOfKey(key);
    return row && keysOfRow(row).find((one) => defaultAnnotations[one]?.trim()) === key ? { key, value, row } : [];
  });
}

export function keysOfRow({ name, nginx }: Annotation): string[] {
  return [PREFIX + name, ...(nginx?.names ?? []).map((one) => NGINX_PREFIX + one)];
}

function groupOf(row: Annotation): (typeof RULES_WITH_OPTIONS)[number] | undefined {
  return RULES_WITH_OPTIONS.find(({ feature }) => Object.values(feature.annotations ?? {}).includes(row));
}

function restrictsAlone(instance: Instance, { key, value, row }: Default): boolean {
  if (row.name === 'config-backend') return mayRefuse(value);
  if (row.name === 'allow-source-range') return !includesEveryone(networksIn(value).networks);
  // `satisfy` only relaxes other rules.
  if (!row.access || row.name === 'satisfy') return false;
  if (!row.isNginxOnly) return true;
  const item = { metadata: { annotations: { [key]: value } } };
  const { configurationSnippet, serverSnippet } = readAnnotations({ ...silenced(instance), item } as Instance, true);
  const snippet = configurationSnippet ?? serverSnippet;
  return !snippet || [snippet, ...snippet.locations].some(refusesSome);
}

function refusesSome({ access, reply, steps, isInternal }: Block): boolean {
  if (isInternal || access.some(({ allows }) => !allows) || (reply && isRefusal(reply))) return true;
  return steps.some((step) => step.type === 'if' && refusesSome(step.block));
}
