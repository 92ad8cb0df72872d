import { sortBy, unique } from 'rendergate';
import type { Settings } from '../annotations/read.js';
import type { SessionCookie } from '../backend/model.js';
import { warn } from '../common/instance.js';
import { ingressPlanOf } from './claims.js';
import type { IngressInstance } from './types.js';

// Each path costs a rule in every request.
const MAX_PATHS = 32;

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
    // Browsers refuse a __Host- cookie with any path but "/".
    paths: settings.sessionCookiePath || name.startsWith('__Host-') ? [] : routePaths(instance, backend),
    domain: settings.sessionCookieDomain,
    maxAge: settings.sessionCookieMaxAge,
    expires: settings.sessionCookieExpires,
    secure: settings.sessionCookieSecure ?? false,
    sameSite: settings.sessionCookieSameSite,
    omitsSameSiteForOldBrowsers: settings.sessionCookieConditionalSameSiteNone ?? false,
    redispatch: settings.sessionCookieChangeOnFailure ?? true,
  };
}

/** The paths that lead to a backend, shortest first. A path ends before its first element with special characters. */
function routePaths(instance: IngressInstance, backend: string): string[] {
  const plan = ingressPlanOf(instance);
  if (!plan) return [];
  const paths = plan.hosts
    .flatMap(({ routes }) => routes.filter((route) => plan.backends[route.backend]?.name === backend))
    .flatMap(({ path }) => /^(?:\/[\w.~-]+(?=\/|$))+/.exec(path)?.[0] ?? []);
  return sortBy(unique(paths), (path) => path.length).slice(0, MAX_PATHS);
}
