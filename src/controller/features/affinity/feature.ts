import { text } from 'rendergate';
import type { Rule } from '../../backend/model.js';
import { type Instance, LACKS_PREREQUISITE, warn } from '../../common/instance.js';
import type { BackendContext, Feature } from '../feature.js';
import type { Settings as UpstreamSettings } from '../upstream/annotations.js';
import { ANNOTATIONS, type Settings as OwnSettings } from './annotations.js';
import { cookiePaths, type SessionCookie } from './model.js';

type Settings = OwnSettings & Pick<UpstreamSettings, 'loadBalance'>;

export type CookieIdentity = Pick<SessionCookie, 'name' | 'key' | 'hashesValue'>;

declare module '../../backend/model.js' {
  interface Policy {
    /** The cookie of another backend for the same servers. It chooses the server, but is never set here. */
    followedCookie?: CookieIdentity | undefined;
  }
}

export const AFFINITY = {
  annotations: ANNOTATIONS,
  planIngress: (settings: Settings, { instance }) =>
    settings.affinity ? { sessionCookie: cookieIdentity(instance, settings, '').name } : undefined,
  backendPolicy(settings: Settings, backend) {
    const sessionCookie = sessionCookieOf(settings, backend);
    return sessionCookie && { sessionCookie };
  },
  origin: 'affinity, sessionPersistence',
  rules({ sessionCookie, followedCookie: followed, hashKey }) {
    const cookie = followed ?? sessionCookie;
    if (!cookie) return undefined;
    const persistence: Rule = sessionCookie
      ? { snippet: 'backend-session-cookie', args: sessionCookie }
      : { lines: text`  dynamic-cookie-key ${cookie.key}\n  cookie ${cookie.name} dynamic\n` };
    if (!cookie.hashesValue) return [persistence];
    const value = `req.cook(${cookie.name})`;
    // Without the cookie, `balance hash` gives each server an equal share.
    const hash: Rule = hashKey
      ? { request: text`set-var(txn.hash_key) ${value} if { ${value} -m len gt 0 }` }
      : { lines: text`  balance hash ${value}\n` };
    return [persistence, hash];
  },
  isAccessNeutral: true,
} satisfies Feature;

export function cookieIdentity({ extraContext }: Instance, settings: Settings, backend: string): CookieIdentity {
  // A key for each backend would need a profile for each.
  return {
    name: settings.sessionCookieName ?? 'INGRESSCOOKIE',
    key: extraContext.backendProfiles ? 'rendergate' : backend,
    hashesValue: settings.loadBalance?.yieldsToAffinity ?? true,
  };
}

function sessionCookieOf(
  settings: Settings,
  { instance, name: backend, paths }: BackendContext,
): SessionCookie | undefined {
  if (!settings.affinity) {
    if (Object.keys(settings).some((key) => key.startsWith('sessionCookie') || key === 'affinityMode')) {
      warn(
        instance,
        'AnnotationIgnored',
        'affinity-mode and session-cookie-* are ignored without affinity: cookie',
        LACKS_PREREQUISITE,
      );
    }
    return undefined;
  }
  const identity = cookieIdentity(instance, settings, backend);
  return {
    ...identity,
    hasFixedPath: settings.sessionCookiePath !== undefined,
    path: settings.sessionCookiePath ?? '/',
    paths: settings.sessionCookiePath ? [] : cookiePaths(identity.name, paths()),
    domain: settings.sessionCookieDomain,
    maxAge: settings.sessionCookieMaxAge,
    expires: settings.sessionCookieExpires,
    secure: settings.sessionCookieSecure ?? false,
    sameSite: settings.sessionCookieSameSite,
    omitsSameSiteForOldBrowsers: settings.sessionCookieConditionalSameSiteNone ?? false,
    redispatch: settings.sessionCookieChangeOnFailure ?? true,
  };
}
