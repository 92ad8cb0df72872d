import type { Settings } from '../../annotations/read.js';
import type { SessionCookie } from '../../backend/model.js';
import { cookiePaths } from './model.js';
import { warn } from '../../common/instance.js';
import { ingressPlanOf } from '../../ingress/claims.js';
import type { IngressInstance } from '../../ingress/types.js';

export function sessionCookieOf(
  instance: IngressInstance,
  backend: string,
  settings: Settings,
): SessionCookie | undefined {
  if (!settings.affinity) {
    if (Object.keys(settings).some((key) => key.startsWith('sessionCookie') || key === 'affinityMode')) {
      warn(instance, 'AnnotationIgnored', 'affinity-mode and session-cookie-* are ignored without affinity: cookie');
    }
    return undefined;
  }
  const name = settings.sessionCookieName ?? 'INGRESSCOOKIE';
  return {
    name,
    // A key for each backend would need a profile for each.
    key: instance.extraContext.backendProfiles ? 'rendergate' : backend,
    path: settings.sessionCookiePath ?? '/',
    paths: settings.sessionCookiePath ? [] : cookiePaths(name, routePaths(instance, backend)),
    domain: settings.sessionCookieDomain,
    maxAge: settings.sessionCookieMaxAge,
    expires: settings.sessionCookieExpires,
    secure: settings.sessionCookieSecure ?? false,
    sameSite: settings.sessionCookieSameSite,
    omitsSameSiteForOldBrowsers: settings.sessionCookieConditionalSameSiteNone ?? false,
    redispatch: settings.sessionCookieChangeOnFailure ?? true,
  };
}

/** The paths that lead to a backend. */
function routePaths(instance: IngressInstance, backend: string): string[] {
  const plan = ingressPlanOf(instance);
  if (!plan) return [];
  return plan.hosts
    .flatMap(({ routes }) => routes.filter((route) => plan.backends[route.backend]?.name === backend))
    .map(({ path }) => path);
}
