// ingress-nginx applies the annotations of a host's oldest Ingress to the requests that match no path. If they can
// answer those requests, the Ingress gets a default backend without a Service.
import { identifier } from 'rendergate';
import { accessSettings } from '../../annotations/access.js';
import type { Settings } from '../../annotations/table.js';
import { listOf } from '../../common/fields.js';
import { hasWholeHost } from '../../features/host-ownership/permission.js';
import { isRedirectTarget } from '../../features/rewrites/rewrite-target.js';
import type { RoutePattern } from '../paths/route-patterns.js';
import type { IngressInstance, IngressRules } from '../types.js';

/** The value of $service_name. No Service has this name, and HAProxy refuses an empty word. */
export const NO_SERVICE = '-';

/** A rewrite-target sees these requests as those of the path "/", which has no groups. */
export const DEFAULT_LOCATION: RoutePattern = { host: '*', key: '=*', pattern: '^', regex: '/' };

export function withImplicitDefault(instance: IngressInstance, settings: Settings, rules: IngressRules): IngressRules {
  if (!settings.nginx || rules.fallback !== null) return rules;
  const named = rules.hosts.filter(({ host }) => host !== '*');
  const hasGaps = named.some(({ routes }) => !routes.some(({ exact, path }) => !exact && path === '/'));
  const isPathless = named.some(({ routes }) => routes.length === 0);
  const isRoute = redirectsAll(settings) || (isPathless && Boolean(settings.appRoot || settings.configurationSnippet));
  if (!hasGaps || !(isRoute || answersSome(instance, settings))) return rules;
  if (!named.every(({ host }) => hasWholeHost(instance, host))) return rules;
  const { namespace, name } = instance.renderSubject;
  // Identifiers never contain ":", so no Service port has this name.
  const backends = [
    ...rules.backends,
    { name: `default:${identifier(namespace, name)}`, service: NO_SERVICE, port: 0 },
  ];
  return { ...rules, backends, fallback: rules.backends.length, implicitFallback: isRoute ? 'route' : 'unrouted' };
}

function redirectsAll({ permanentRedirect, temporalRedirect, rewriteTarget }: Settings): boolean {
  return Boolean(permanentRedirect || temporalRedirect || (rewriteTarget && isRedirectTarget(rewriteTarget)));
}

function answersSome({ item }: IngressInstance, settings: Settings): boolean {
  const { forceSslRedirect, sslRedirect, enableCors, configurationSnippet } = settings;
  const mayRedirectToHttps = forceSslRedirect || (sslRedirect ?? listOf(item.spec?.tls).length > 0);
  return Boolean(mayRedirectToHttps || enableCors || configurationSnippet) || accessSettings(settings).length > 0;
}
