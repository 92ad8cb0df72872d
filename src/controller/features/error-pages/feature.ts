// HAProxy cannot send a request to a second server once a response has arrived. So error-pages.lua fetches the page
// through an internal frontend, from a backend that each object has for that purpose.
import type { Backend, Upstream } from '../../backend/model.js';
import { isName } from '../../common/fields.js';
import { requireScript } from '../../common/lua.js';
import type { ExtraContext } from '../../common/settings.js';
import type { Annotation, SettingsOf } from '../../values/annotation.js';
import { parseErrorCodes } from '../../values/upstream.js';
import type { RouteNames } from '../default-backend/feature.js';
import type { Feature } from '../feature.js';

const ANNOTATIONS = {
  customHttpErrors: {
    name: 'custom-http-errors',
    parse: parseErrorCodes,
    expected: 'statuses from 400 to 599, separated by commas',
    description:
      "Replaces the Service's responses that have these statuses with an [error page](backends.md#error-pages) from " +
      '`default-backend`.',
    example: '404,500',
    nginx: {
      names: ['custom-http-errors'],
      difference:
        "A page must fit in one buffer, and is fetched with GET. HAProxy's own errors get no page, such as a 504 or " +
        'the 404 for an unknown path.',
      // The Event ErrorPagesLimited names the codes that differ.
      isNoticeable: false,
    },
  },
} satisfies Record<string, Annotation>;

export interface ErrorPages {
  /** The statuses of the server's responses that are replaced. */
  codes: number[];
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

declare module '../../backend/model.js' {
  interface Policy {
    errorPages?: ErrorPages | undefined;
  }
  interface FeatureSnippets {
    'backend-error-pages': ErrorPages & { stage: 'received' | 'forwarded' };

    'error-pages-frontend': undefined;
  }
}

/** Saves the request before any rewrite. */
export const ERROR_PAGE_REQUEST = {
  rules: ({ errorPages }) =>
    errorPages && [{ snippet: 'backend-error-pages', args: { ...errorPages, stage: 'received' } }],
  isAccessNeutral: true,
} satisfies Feature;

/** ingress/backends/error-pages.ts translates the annotation. */
export const ERROR_PAGES = {
  annotations: ANNOTATIONS,
  // The script stays loaded while the Service with the pages is missing, so that planning reads no Service.
  planIngress(settings: SettingsOf<typeof ANNOTATIONS> & { defaultBackend?: string | undefined }, { instance }) {
    if (settings.customHttpErrors && (settings.defaultBackend ?? errorPageService(instance.extraContext)) !== undefined)
      requireScript(instance.shared, PAGES_SCRIPT);
    return undefined;
  },
  origin: 'custom-http-errors',
  rules: ({ errorPages }) =>
    errorPages && [{ snippet: 'backend-error-pages', args: { ...errorPages, stage: 'forwarded' } }],
  isAccessNeutral: true,
} satisfies Feature;
