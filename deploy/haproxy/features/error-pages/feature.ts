// HAProxy cannot send a request to a second server once a response has arrived. So error-pages.lua fetches the page
// through an internal frontend, from a backend that each object has for that purpose.
import { isName } from '../../common/fields.js';
import { type ExtraContext, invalidSetting } from '../../common/settings.js';
import type { RouteNames } from '../default-backend/feature.js';
import type { Backend, Upstream } from '../../backend/model.js';

export interface ErrorPages {
  /** The statuses of the server's responses that are replaced. */
  codes: number[];
  /** A backend without servers gets the page for 503 too. */
  coversNoServers: boolean;
  /** The namespace and the object also select the backend that has the pages. */
  route: RouteNames;
}

export const PAGES_SCRIPT = 'error-pages.lua';
export const PAGES_SUFFIX = ':errors';
export const PAGE_TIMEOUT_SECONDS = 5;

export function errorPagesBackend(namespace: string, object: string, upstream: Upstream): Backend {
  const policy = { timeouts: { server: `${PAGE_TIMEOUT_SECONDS}s` } };
  return { name: `${namespace}_${object}${PAGES_SUFFIX}`, policy, upstream };
}

/** The operator's Service for objects that name none. */
export function errorPageService({
  errorPageService: given,
}: ExtraContext): { namespace: string; service: string } | undefined {
  const [namespace, service, ...rest] = typeof given === 'string' ? given.split('/') : [];
  return isName(namespace) && isName(service) && rest.length === 0 ? { namespace, service } : undefined;
}

export function checkErrorPageService(extraContext: ExtraContext): void {
  if (!extraContext.errorPageService || errorPageService(extraContext)) return;
  throw invalidSetting('errorPageService', extraContext.errorPageService, 'name a Service as NAMESPACE/NAME');
}
