import { accessSettings } from '../../annotations/access.js';
import type { Settings } from '../../annotations/table.js';
import type { Target, Upstream } from '../../backend/model.js';
import { lookUpServers } from '../../backend/servers.js';
import { protocolOf, upstreamOf } from '../../backend/upstream.js';
import { type Instance, warn } from '../../common/instance.js';
import type { Ingress } from '../../common/kubernetes.js';
import { isRedirectTarget } from '../../features/rewrites/rewrite-target.js';
import { type ErrorPages, errorPageService } from '../../features/error-pages/feature.js';
import type { BackendDraft } from './draft.js';
import { firstPortOf, routeNamesOf, withConsequence } from './default-backend.js';

/**
 * The Service that has the pages for custom-http-errors. Tells the author about the errors that get no page.
 * @param defaultBackend That of the Ingress.
 */
export function errorPagesUpstream(
  instance: Instance,
  settings: Settings,
  defaultBackend: Target | undefined,
): Upstream | undefined {
  if (!settings.customHttpErrors || settings.blocked) return undefined;
  const shared = errorPageService(instance.extraContext);
  const target = defaultBackend ?? (shared && firstPortOf(instance, shared, 'errorPageService'));
  const noticed = { differs: !onlyRedirects(instance, settings) };
  if (!target) {
    warn(
      instance,
      'AnnotationIgnored',
      'custom-http-errors is ignored: it needs a Service in default-backend',
      noticed,
    );
    return undefined;
  }
  const own = settings.customHttpErrors.filter((code) => isSentByProxy(code, settings));
  if (own.length > 0) {
    warn(
      instance,
      'ErrorPagesLimited',
      `custom-http-errors does not replace a ${own.join(', ')} that HAProxy itself sends`,
      noticed,
    );
  }
  const { servers } = lookUpServers(withConsequence(instance, 'errors get no page'), target);
  return upstreamOf(instance, target, servers, settings.nginx ? 'http' : protocolOf(instance, target));
}

/** Whether NGINX answers every request with a redirect, so that no error can occur. */
function onlyRedirects({ item }: Instance, { permanentRedirect, temporalRedirect, rewriteTarget }: Settings): boolean {
  if ((item as Ingress).spec?.defaultBackend) return false;
  return Boolean(permanentRedirect ?? temporalRedirect) || isRedirectTarget(rewriteTarget ?? '');
}

/** HAProxy runs no script for a response of its own. */
function isSentByProxy(code: number, settings: Settings): boolean {
  if (code === 401 || code === 403 || code === 429) return accessSettings(settings).length > 0;
  return code === 413 ? settings.bodySizeMax !== undefined : code >= 502 && code <= 504;
}

export function errorPagesOf(instance: Instance, draft: BackendDraft): ErrorPages | undefined {
  const { customHttpErrors: codes } = draft.settings;
  if (!codes || !draft.errorPages) return undefined;
  return { codes, route: routeNamesOf(instance, draft) };
}
