// Translates the annotations of an Ingress into the policy of a backend, except for those of policy/from-features.ts.
import { fail, text } from 'rendergate';
import { annotationField, type Settings } from '../annotations/read.js';
import type { ParseContext } from '../values/annotation.js';
import {
  DEFAULT_HEADERS,
  DEFAULT_MAX_AGE,
  DEFAULT_METHODS,
  ORIGINS,
  parseOrigins,
} from '../features/cors/values.js';
import { formatVariables } from '../values/variables.js';
import type { Canary, Cors, Https, LogFormat, Policy, Redirect } from '../backend/model.js';
import { warn } from '../common/instance.js';
import { MATCH_LIMIT, regexGroup } from '../common/regex.js';
import type { BackendDraft } from './backends.js';
import type { ServedCanary } from './canary.js';
import { fallbackOf } from './default-backend.js';
import { errorPagesOf } from './error-pages.js';
import { responseRewritesOf } from '../features/response-rewrites/feature.js';
import { rewritesOf } from '../features/rewrites/policy.js';
import { withoutHosts } from './route-patterns.js';
import { sessionCookieOf } from '../features/affinity/feature.js';
import type { IngressInstance } from './types.js';

const DEFAULT_READ_SECONDS = 60;

export function policyOf(instance: IngressInstance, draft: BackendDraft): Policy {
  const { name, settings, upstream, clientAuth } = draft;
  const { corsAllowOrigin, upstreamHashBy, upstreamVhost, headerNames = settings.nginx ? 'hyphens' : 'any' } = settings;
  const balance = settings.loadBalance?.directive;
  const timeouts = { server: settings.timeoutServer, connect: settings.timeoutConnect };
  if (settings.blocked) return { balance, timeouts, blocked: true };

  const format = (parts: string[]): LogFormat => formatVariables(parts, instance.renderSubject, upstream.target);
  const cors = corsOf(instance, settings);
  const sessionCookie = sessionCookieOf(instance, name, settings);
  if (upstreamHashBy && balance) {
    warn(instance, 'AnnotationIgnored', 'load-balance is ignored because upstream-hash-by is set');
  }
  // Canaries refer to the routes by index.
  const routes = draft.canaries.length > 0 ? draft.routes : withoutHosts(draft.routes);
  const { rewrites, requestHeaders } = rewritesOf(settings, routes);
  if (upstreamVhost) requestHeaders.push({ action: 'set', name: 'Host', value: format(upstreamVhost) });
  const idle = idleTimeout(settings);
  return {
    balance,
    timeouts: { ...timeouts, server: timeouts.server ?? idle, tunnel: idle },
    headerNames: headerNames === 'any' ? undefined : headerNames,
    proxyHeaders: (settings.proxyHeaders ?? settings.nginx) || undefined,
    https: httpsOf(instance, draft),
    clientCertificates: clientAuth.length > 0 ? clientAuth : undefined,
    cors,
    responseHeaders:
      !cors && typeof corsAllowOrigin === 'string'
        ? [{ action: 'set', name: 'Access-Control-Allow-Origin', value: corsAllowOrigin }]
        : undefined,
    redirects: redirectsOf(settings),
    hashKey: upstreamHashBy && format(upstreamHashBy),
    sessionCookie,
    responseRewrites: responseRewritesOf(instance, settings, format),
    fallback: fallbackOf(instance, draft),
    errorPages: errorPagesOf(instance, draft),
    paths: routes,
    canaries: draft.canaries.map(canaryPolicy),
    rewrites,
    requestHeaders,
    rawLines: settings.configBackend,
  };
}

/** HAProxy has one inactivity timeout for both directions, so the longer one applies. */
function idleTimeout({ proxyReadTimeout: read, proxySendTimeout: send }: Settings): string | undefined {
  const seconds = send === undefined ? read : Math.max(send, read ?? DEFAULT_READ_SECONDS);
  return seconds === undefined ? undefined : `${seconds}s`;
}

function httpsOf({ extraContext }: IngressInstance, { settings, solver, toHttps }: BackendDraft): Https | undefined {
  const redirect = toHttps === true || toHttps.length > 0 ? toHttps : undefined;
  const byClass = settings.hsts === undefined && settings.nginx ? 'direct' : undefined;
  const isOff = settings.hsts === false && extraContext.hsts?.enabled;
  const hsts = isOff ? 'off' : settings.hsts ? 'forwarded' : byClass;
  return solver || redirect || hsts ? { acmeOnly: solver, redirect, hsts } : undefined;
}

function corsOf(instance: IngressInstance, settings: Settings): Cors | undefined {
  if (!settings.enableCors) return undefined;
  const reject: ParseContext['reject'] = (reason, details) =>
    fail(annotationField(instance, 'corsAllowOrigin'), reason, {
      expected: ORIGINS,
      fix: 'correct the list',
      ...details,
    });
  // rendergate.dev/cors-allow-origin is free text unless enable-cors is set. The ingress-nginx name is parsed already.
  const given = settings.corsAllowOrigin ?? '*';
  return {
    origins: typeof given === 'string' ? parseOrigins(given, { reject }) : given,
    wildcard: 'label',
    reflectsOrigin: false,
    credentials: settings.corsAllowCredentials ?? true,
    expose: settings.corsExposeHeaders ? { value: settings.corsExposeHeaders } : undefined,
    methods: { value: settings.corsAllowMethods ?? DEFAULT_METHODS },
    headers: { value: settings.corsAllowHeaders ?? DEFAULT_HEADERS },
    maxAge: settings.corsMaxAge ?? DEFAULT_MAX_AGE,
    isExclusive: false,
  };
}

function redirectsOf(settings: Settings): Redirect[] {
  const { appRoot, temporalRedirect, permanentRedirect } = settings;
  const redirects: Redirect[] = [];
  if (appRoot) {
    const url = text`%[req.hdr(x-forwarded-proto)]://%[req.hdr(host)]${appRoot}`;
    redirects.push({ code: 302, url, onlyRoot: true });
  }
  if (temporalRedirect) redirects.push({ code: settings.temporalRedirectCode ?? 302, url: temporalRedirect });
  else if (permanentRedirect) redirects.push({ code: settings.permanentRedirectCode ?? 301, url: permanentRedirect });
  return redirects;
}

function canaryPolicy({ backend, routes, header, value, pattern, cookie, upstream }: ServedCanary): Canary {
  const regex = value ? `^${value.replace(/\W/g, '\\$&')}$` : pattern;
  return {
    name: backend.name,
    paths: routes,
    header: header ? { name: header, pattern: regex ? MATCH_LIMIT + regexGroup(regex) : undefined } : undefined,
    cookie: cookie ?? undefined,
    upstream,
  };
}
