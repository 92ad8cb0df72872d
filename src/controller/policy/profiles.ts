// A profile is a named `defaults` section with the rules of a backend. HAProxy 3.4 can add and delete a backend without
// a reload if it has only servers and its profile is loaded.
import { type SafeText, sha256, text } from 'rendergate';
import type { Backend, Policy, Scheme } from '../backend/model.js';
import type { ParentRules } from '../backend/parent-rules.js';
import type { RuleContext } from '../features/feature.js';
import type { Https } from '../features/https/feature.js';
import { FEATURES } from '../features/table.js';

interface CommonProfile {
  headerNames?: Policy['headerNames'];
  proxyHeaders?: true | undefined;
  refusesTrace?: true | undefined;
  https?: Https | undefined;
  http2Scheme?: Scheme | undefined;
  hasHttp1WebSockets?: true | undefined;
  /** The status of every response. */
  status?: 403 | 500 | undefined;
  isGrpc?: true | undefined;
  isUnrouted?: true | undefined;
}

const COMPATIBLE: CommonProfile = { headerNames: 'hyphens', proxyHeaders: true, refusesTrace: true };

const REDIRECT: CommonProfile = { https: { redirect: true } };
const HSTS: CommonProfile = { ...COMPATIBLE, https: { hsts: 'direct' } };
const REDIRECT_HSTS: CommonProfile = { ...COMPATIBLE, https: { redirect: true, hsts: 'direct' } };

/** haproxy.cfg always has these, so that the first object that needs one causes no reload. */
export const PRELOADED_PROFILES: Record<string, CommonProfile> = {
  'profile-plain': {},
  'profile-redirect': REDIRECT,
  'profile-hsts': HSTS,
  'profile-redirect-hsts': REDIRECT_HSTS,
  'profile-hsts-404': { ...HSTS, isUnrouted: true },
  'profile-redirect-hsts-404': { ...REDIRECT_HSTS, isUnrouted: true },
  'profile-h2': { http2Scheme: 'http' },
  'profile-h2-redirect': { ...REDIRECT, http2Scheme: 'http' },
  'profile-h2-hsts': { ...HSTS, http2Scheme: 'http' },
  'profile-h2-redirect-hsts': { ...REDIRECT_HSTS, http2Scheme: 'http' },
  'profile-h2-ws': { http2Scheme: 'http', hasHttp1WebSockets: true },
  'profile-h2-ws-redirect': { ...REDIRECT, http2Scheme: 'http', hasHttp1WebSockets: true },
  'profile-h2-tls': { http2Scheme: 'https' },
  'profile-h2-tls-redirect': { ...REDIRECT, http2Scheme: 'https' },
  'profile-acme': { https: { acmeOnly: true } },
  'profile-403': { status: 403 },
  'profile-500': { status: 500 },
  'profile-grpc-unavailable': { status: 500, isGrpc: true },
};

/** Tenants' identifiers contain "_", so no backend has this name. 96 bits keep a tenant from finding another's name. */
export function profileName(rules: SafeText, parents: readonly ParentRules[] = []): string {
  const ofParents = parents.map(({ digest }) => digest).join('');
  return `profile-${sha256(ofParents + String(rules)).slice(0, 24)}`;
}

/** The comment that starts a profile. It names no object, because objects with the same rules share the profile. */
export function profileComment(policy: Policy, context: RuleContext): SafeText {
  const used = policy.blocked ? [] : FEATURES.filter((one) => one.origin && one.rules?.(policy, context)?.length);
  if (used.length === 0) return text``;
  return text([`  # Annotations or filters: ${used.map(({ origin }) => origin).join('; ')}\n`]);
}

/** The name of the preloaded profile that has exactly the backend's rules, if there is one. */
export function preloadedProfileOf({ policy, upstream, parents }: Backend): string | undefined {
  if (parents) return undefined;
  const { headerNames, proxyHeaders, refusesTrace, https, http2Scheme, blocked, isGrpc, isUnrouted, ...others } =
    policy;
  // The preloaded profiles that forward requests have no access rule, so they have the refusal of requiredProtection.
  const { timeouts = {}, clientCertificates, hasHttp1WebSockets, ...rest } = { ...others, unprotected: undefined };
  const isSet = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : value !== undefined);
  if (clientCertificates || Object.values(timeouts).some(isSet) || Object.values(rest).some(isSet)) return undefined;
  const status = blocked ? 403 : upstream || isUnrouted ? undefined : 500;
  return Object.entries(PRELOADED_PROFILES).find(
    ([, one]) =>
      one.status === status &&
      one.isGrpc === isGrpc &&
      one.isUnrouted === isUnrouted &&
      one.http2Scheme === http2Scheme &&
      one.hasHttp1WebSockets === hasHttp1WebSockets &&
      one.headerNames === headerNames &&
      one.proxyHeaders === proxyHeaders &&
      one.refusesTrace === refusesTrace &&
      sameHttps(one.https, https),
  )?.[0];
}

function sameHttps(a: Https = {}, b: Https = {}): boolean {
  return Boolean(a.acmeOnly) === Boolean(b.acmeOnly) && a.redirect === b.redirect && a.hsts === b.hsts;
}

/** Whether a `defaults` section can hold the rules of the backend. */
export function fitsProfile({ policy, parents = [] }: Backend): boolean {
  if (parents.some(({ needsOwnSection }) => needsOwnSection)) return false;
  return !FEATURES.some((feature) => feature.needsOwnSection?.(policy));
}
