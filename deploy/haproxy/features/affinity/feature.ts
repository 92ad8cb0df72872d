import { text } from 'rendergate';
import { type Instance, LACKS_PREREQUISITE, warn } from '../../common/instance.js';
import type { BackendContext, Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { cookiePaths, type SessionCookie } from './model.js';

export type CookieIdentity = Pick<SessionCookie, 'name' | 'key'>;

declare module '../../backend/model.js' {
  interface Policy {
    /** The cookie of another backend for the same servers. It chooses the server, but is never set here. */
    followedCookie?: CookieIdentity | undefined;
  }
}

export const AFFINITY = {
  annotations: ANNOTATIONS,
  backendPolicy(settings: Settings, backend) {
    const sessionCookie = sessionCookieOf(settings, backend);
    return sessionCookie && { sessionCookie };
  },
  origin: 'affinity, sessionPersistence',
  rules({ sessionCookie, followedCookie: followed }) {
    if (followed) return [{ lines: text`  dynamic-cookie-key ${followed.key}\n  cookie ${followed.name} dynamic\n` }];
    return sessionCookie && [{ snippet: 'backend-session-cookie', args: sessionCookie }];
  },
  isAccessNeutral: true,
} satisfies Feature;

export function cookieIdentity({ extraContext }: Instance, settings: Settings, backend: string): CookieIdentity {
  // A key for each backend would need a profile for each.
  return {
    name: settings.sessionCookieName ?? 'INGRESSCOOKIE',
    key: extraContext.backendProfiles ? 'rendergate' : backend,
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
  const { name, key } = cookieIdentity(instance, settings, backend);
  return {
    name,
    key,
    path: settings.sessionCookiePath ?? '/',
    paths: settings.sessionCookiePath ? [] : cookiePaths(name, paths()),
    domain: settings.sessionCookieDomain,
    maxAge: settings.sessionCookieMaxAge,
    expires: settings.sessionCookieExpires,
    secure: settings.sessionCookieSecure ?? false,
    sameSite: settings.sessionCookieSameSite,
    omitsSameSiteForOldBrowsers: settings.sessionCookieConditionalSameSiteNone ?? false,
    redispatch: settings.sessionCookieChangeOnFailure ?? true,
  };
}
