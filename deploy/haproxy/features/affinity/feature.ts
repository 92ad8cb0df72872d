import { LACKS_PREREQUISITE, warn } from '../../common/instance.js';
import type { BackendContext, Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { cookiePaths, type SessionCookie } from './model.js';

export const AFFINITY = {
  annotations: ANNOTATIONS,
  backendPolicy(settings: Settings, backend) {
    const sessionCookie = sessionCookieOf(settings, backend);
    return sessionCookie && { sessionCookie };
  },
  origin: 'affinity, sessionPersistence',
  rules: ({ sessionCookie }) => sessionCookie && [{ snippet: 'backend-session-cookie', args: sessionCookie }],
} satisfies Feature;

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
  const name = settings.sessionCookieName ?? 'INGRESSCOOKIE';
  return {
    name,
    // A key for each backend would need a profile for each.
    key: instance.extraContext.backendProfiles ? 'rendergate' : backend,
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
