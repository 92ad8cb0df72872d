// Redirects to HTTPS, HSTS, and the rule that limits an ACME solver to challenges.
import type { TrafficAction } from 'rendergate';
import { listOf } from '../../common/fields.js';
import { type Instance, silenced } from '../../common/instance.js';
import type { Annotation, SettingsOf } from '../../values/annotation.js';
import { isNginxTrue, parseBoolean } from '../../values/basic.js';
import type { MigratedIngress } from '../../values/migration.js';
import { checkUsers } from '../basic-auth/userlists.js';
import type { Feature } from '../feature.js';
import { announceLoginRedirect, hasLogin, loginRedirectActions, type LoginSettings } from './login.js';

const ANNOTATIONS = {
  sslRedirect: {
    name: 'ssl-redirect',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description:
      'Redirects HTTP requests to HTTPS with a 308, except those below `/.well-known/acme-challenge/`. ' +
      '`"false"` also turns off the [redirect before a password or login](access.md#https-before-a-login), and routes, Gateways and ListenerSets can have that value.',
    example: 'true',
    nginx: {
      names: ['ssl-redirect'],
      // There it applies only to hosts with TLS.
      parse: (value, context) => parseBoolean(value, context) && 'with-certificate',
      difference:
        'A host that `spec.tls` does not list is redirected only if one of its certificates or the default certificate covers it.',
      isNoticeable: false,
    },
  },
  forceSslRedirect: {
    name: 'force-ssl-redirect',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description: 'Like `ssl-redirect`, but expects no certificate. Use it if TLS ends in front of HAProxy.',
    example: 'true',
    nginx: {
      names: ['force-ssl-redirect'],
      difference: '`X-Forwarded-Proto` counts only from `extraContext.trustedProxies`.',
      isNoticeable: (value, ingress) => isNginxTrue(value) && mayRedirectForever(ingress),
    },
  },
  hsts: {
    name: 'hsts',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description:
      'Sets `Strict-Transport-Security: max-age=31536000; includeSubDomains` on HTTPS responses. This is the ' +
      'default in a class with ingress-nginx compatibility. The setting [`hsts`](settings.md#hsts) replaces the value, ' +
      'and `"false"` opts out of that setting.',
    example: 'true',
  },
} satisfies Record<string, Annotation>;

type Settings = SettingsOf<typeof ANNOTATIONS>;

export interface Https {
  /** The backend is an ACME solver, and accepts only challenges. */
  acmeOnly?: boolean | undefined;
  /** Redirects all HTTP requests to HTTPS, or those for these hosts. */
  redirect?: true | string[] | undefined;
  /** With `forwarded`, the header is also set if TLS has ended at a trusted proxy. `off` opts out of extraContext.hsts. */
  hsts?: 'direct' | 'forwarded' | 'off' | undefined;
}

declare module '../../backend/model.js' {
  interface Policy {
    https?: Https | undefined;
  }
  interface FeatureSnippets {
    'backend-https': Https & Pick<Policy, 'usesForwardedHost'>;
  }
}

const HTTPS_REDIRECT: TrafficAction = {
  description: 'redirect to HTTPS',
  status: 308,
  scheme: 'http',
  except: '^\\S+ /[.]well-known/acme-challenge/',
};
const ONLY_CHALLENGES: TrafficAction = {
  description: 'an ACME solver takes only GET and HEAD for the plain path, without a query',
  status: 403,
  except: '^(GET|HEAD) /[.]well-known/acme-challenge/[\\w-]+$',
};

export const HTTPS = {
  annotations: ANNOTATIONS,
  origin: 'ssl-redirect, hsts',
  reason: 'https-redirect',
  rules: ({ https, usesForwardedHost }) =>
    https && [
      { snippet: 'backend-https', args: { ...https, usesForwardedHost }, isSeparate: Array.isArray(https.redirect) },
    ],
  actions({ https }) {
    if (!https) return undefined;
    const hosts = Array.isArray(https.redirect) ? https.redirect : undefined;
    return [...(https.acmeOnly ? [ONLY_CHALLENGES] : []), ...(https.redirect ? [{ ...HTTPS_REDIRECT, hosts }] : [])];
  },
} satisfies Feature;

/** A route that has parents with access rules also writes it before those (routes/parent-rules.ts). */
export const LOGIN_REDIRECT = {
  planIngress(settings: Settings & LoginSettings, { instance, backends }) {
    if (!hasLogin(instance, settings, checkUsers(silenced(instance), settings).users)) return undefined;
    // Under the name of ingress-nginx, "true" is parsed as a text, and leaves out some hosts that have HTTPS.
    const isDecided = Boolean(settings.forceSslRedirect) || typeof settings.sslRedirect === 'boolean';
    if (isDecided || backends.every(({ solver }) => solver)) return undefined;
    announceLoginRedirect(instance);
    return { hasLogin: true };
  },
  reason: 'https-redirect',
  rules: ({ loginRedirects: redirects, usesForwardedHost }) =>
    redirects && [
      {
        snippet: 'backend-login-redirect',
        args: { redirects, usesForwardedHost },
        isSeparate: redirects.some(({ hosts }) => hosts),
      },
    ],
  actions: ({ loginRedirects }) => loginRedirectActions(loginRedirects),
} satisfies Feature;

export function httpsOf(
  { extraContext }: Instance,
  { settings, solver, toHttps }: { settings: Settings; solver: boolean; toHttps: true | string[] },
): Https | undefined {
  const redirect = toHttps === true || toHttps.length > 0 ? toHttps : undefined;
  const byClass = settings.hsts === undefined && settings.nginx ? 'direct' : undefined;
  const isOff = settings.hsts === false && extraContext.hsts?.enabled;
  const hsts = isOff ? 'off' : settings.hsts ? 'forwarded' : byClass;
  return solver || redirect || hsts ? { acmeOnly: solver, redirect, hsts } : undefined;
}

/** Without spec.tls, TLS probably ends at a load balancer, and no setting is known that would say so. */
function mayRedirectForever({ spec, extraContext }: MigratedIngress): boolean {
  const { trustedProxies, bind, migratedClass } = extraContext;
  const seesScheme = listOf(trustedProxies).length > 0 || listOf(bind?.options).includes('accept-proxy');
  return listOf(spec?.tls).length === 0 && !migratedClass?.hasSettings && !seesScheme;
}
