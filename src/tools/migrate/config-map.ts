// Translates the ConfigMap of ingress-nginx into chart values.
import { type ChartValues, invalid, type Setting, TRANSLATED, UNNEEDED, unsupported } from './chart-values.js';
import type { Controller } from './controller.js';
import { FRONTEND_KEYS } from './frontend-keys.js';
import { NOT_BUFFERED } from './ignored.js';
import { booleanOf, NGINX_PREFIX } from './ingress.js';
import { LOG_KEYS, setDefaultLogFormat } from './log-keys.js';
import { flagOf, ifChanged, listOf, NETWORKS, networksOf, onlyValue, type Translation, when } from './translation.js';

const SECONDS = [/^[1-9]\d{0,5}$/, 'a whole number of seconds'] as const;
const SIZE = [/^\d{1,9}[kmg]?$/i, 'a size such as 8m'] as const;
const WORD = /^[!-~]+$/;
const TLS_VERSIONS = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'];
const RESPONSE_REWRITES = ['proxy-redirect-from', 'proxy-redirect-to', 'proxy-cookie-domain', 'proxy-cookie-path'];
const WHOLE_LIST = 'applications get the whole X-Forwarded-For, whose first entries a client can choose';
const RETRY_CONDITIONS = /^(\s*(error|timeout|invalid_header|http_(40[34]|50[0234])|non_idempotent|off)\b)+$/;

const asAnnotation: Translation = ({ key, value, values }) => values.setDefaultAnnotation(NGINX_PREFIX + key, value);

const asBooleanAnnotation: Translation = (entry) =>
  asAnnotation({ ...entry, value: String(booleanOf(entry.value) === true) });

const responseRewrite = when(/^[ -~]+$/, 'one line of ASCII text', (entry) =>
  entry.value === 'off' ? UNNEEDED : asAnnotation(entry),
);

const sourceRange: Translation = (entry) => {
  const value = networksOf(entry.value)?.join(',');
  return value === undefined ? invalid(NETWORKS) : asAnnotation({ ...entry, value });
};

const timeout = (directive: string): Translation =>
  when(...SECONDS, ({ value, values }) => values.set(['extraContext', 'defaults', directive], `${value}s`));

const tlsDirective = (directive: string): Translation =>
  when(/^[\w:+!@=.-]+$/, 'names separated by colons', ({ value, values }) =>
    values.set(['extraContext', 'global', directive], value),
  );

const globalAuth =
  (field: string, parse: (value: string) => unknown = String): Translation =>
  ({ value, values, settings }) =>
    settings.get('global-auth-url')?.trim()
      ? values.set(['extraContext', 'externalAuth', 'global', field], parse(value))
      : UNNEEDED;

/** NGINX reads a number without a unit as seconds, and HAProxy as milliseconds. */
const shutdownTimeout = when(/^([1-9]\d{0,5}s?|[1-9]\d{0,3}m|[1-9]\d?h|1?[1-9]d)$/, 'a time such as 240s', (entry) =>
  entry.values.set(['extraContext', 'global', 'hard-stop-after'], entry.value.replace(/\d$/, '$&s')),
);

const protocols: Translation = ({ value, values }) => {
  const versions = TLS_VERSIONS.filter((version) => value.split(/\s+/).includes(version));
  const [min, max] = [versions[0], versions.at(-1)].map((version) => version?.replace(/v1$/, 'v1.0'));
  if (min === undefined) return invalid(`some of ${TLS_VERSIONS.join(' ')}`);
  if (min === 'TLSv1.2' && max === 'TLSv1.3') return UNNEEDED;
  const options = `ssl-min-ver ${min} ssl-max-ver ${max} no-tls-tickets`;
  values.set(['extraContext', 'global', 'ssl-default-bind-options'], options);
  const message = min < 'TLSv1.2' ? 'OpenSSL 3 allows TLS 1.0 and 1.1 only at security level 0' : undefined;
  return { status: 'translated', message };
};

const trustedProxies: Translation = ({ key, values, settings }) => {
  // trustedProxies would let a client choose its address, which ingress-nginx takes from the PROXY header.
  if (booleanOf(settings.get('use-proxy-protocol'))) {
    return key === 'enable-real-ip'
      ? UNNEEDED
      : unsupported("with the PROXY protocol, clients' X-Forwarded-* headers are replaced; port 443 counts as HTTPS");
  }
  const ranges = settings.get('proxy-real-ip-cidr')?.trim() || '0.0.0.0/0';
  const networks = networksOf(ranges);
  if (!networks) return unsupported(`proxy-real-ip-cidr has an invalid value; expected ${NETWORKS}`);
  // enable-real-ip alone trusts neither the host nor the scheme.
  const setting = flagOf({ settings }, 'use-forwarded-headers') ? 'trustedProxies' : 'realIpProxies';
  values.set(['extraContext', setting], networks);
  if (setting === 'trustedProxies') values.setDefaultAnnotation('rendergate.dev/use-forwarded-host', 'true');
  const notes = [
    networks.some((network) => network.endsWith('/0')) &&
      `any client can claim any address, as it can now; narrow ${setting} to your load balancers`,
    setting === 'trustedProxies' && !flagOf({ settings }, 'compute-full-forwarded-for') && WHOLE_LIST,
  ];
  return { status: 'translated', message: notes.filter(Boolean).join('; ') || undefined };
};

const fullForwardedFor: Translation = (entry) =>
  flagOf(entry, entry.key) || !flagOf(entry, 'use-forwarded-headers') || flagOf(entry, 'use-proxy-protocol')
    ? UNNEEDED
    : unsupported(WHOLE_LIST);

/** NGINX counts a name with an underscore as invalid, unless it is told otherwise. */
const headerNames: Translation = (entry) =>
  entry.values.setDefaultAnnotation(
    'rendergate.dev/header-names',
    flagOf(entry, 'ignore-invalid-headers') === false ? 'any' : 'underscores',
  );

/** trustedProxies writes the value. */
const trustedRanges: Translation = ({ value, settings }) => {
  const isOn = (key: string): boolean => booleanOf(settings.get(key)?.trim()) === true;
  if (!isOn('use-proxy-protocol'))
    return isOn('use-forwarded-headers') || isOn('enable-real-ip') ? TRANSLATED : UNNEEDED;
  return listOf(value).includes('0.0.0.0/0')
    ? UNNEEDED
    : unsupported('the PROXY header is trusted from any address; let only your load balancers reach the Service');
};

const KEYS: Readonly<Record<string, Translation>> = {
  ...FRONTEND_KEYS,
  ...LOG_KEYS,

  'proxy-body-size': when(...SIZE, asAnnotation),
  'proxy-connect-timeout': when(...SECONDS, asAnnotation),
  'proxy-read-timeout': when(...SECONDS, asAnnotation),
  'proxy-send-timeout': when(...SECONDS, asAnnotation),
  'proxy-next-upstream': when(RETRY_CONDITIONS, 'conditions other than http_429', asAnnotation),
  'proxy-next-upstream-tries': when(/^\d{1,6}$/, 'a whole number', asAnnotation),
  'proxy-next-upstream-timeout': when(/^\d{1,6}$/, 'a whole number', asAnnotation),
  'ssl-redirect': ifChanged(true, asBooleanAnnotation),
  'force-ssl-redirect': ifChanged(false, asBooleanAnnotation),
  'whitelist-source-range': sourceRange,
  'denylist-source-range': sourceRange,
  'custom-http-errors': when(/^[45]\d\d(\s*,\s*[45]\d\d)*$/, 'status codes from 400 to 599', asAnnotation),
  'service-upstream': ifChanged(false, asBooleanAnnotation),
  'load-balance': when(/^(round_robin|ewma)$/, 'round_robin or ewma', asAnnotation),
  ...Object.fromEntries(RESPONSE_REWRITES.map((key) => [key, responseRewrite])),

  'use-forwarded-headers': ifChanged(false, trustedProxies),
  'enable-real-ip': ifChanged(false, trustedProxies),
  'use-proxy-protocol': ifChanged(false, ({ values }) =>
    values.set(['extraContext', 'bind', 'options'], ['accept-proxy']),
  ),
  'proxy-real-ip-cidr': trustedRanges,
  'compute-full-forwarded-for': fullForwardedFor,
  'enable-underscores-in-headers': ifChanged(false, headerNames),
  'ignore-invalid-headers': ifChanged(true, headerNames),
  'forwarded-for-header': onlyValue('X-Forwarded-For', 'the client address is read only from X-Forwarded-For'),

  'ssl-protocols': protocols,
  'ssl-ciphers': tlsDirective('ssl-default-bind-ciphers'),
  'ssl-ecdh-curve': (entry) => (entry.value === 'auto' ? UNNEEDED : tlsDirective('ssl-default-bind-curves')(entry)),

  'keep-alive': timeout('timeout http-keep-alive'),
  'client-header-timeout': timeout('timeout http-request'),
  'client-body-timeout': timeout('timeout client'),
  'worker-shutdown-timeout': shutdownTimeout,
  'http2-max-concurrent-streams': when(/^[1-9]\d{0,5}$/, 'a whole number', ({ value, values }) =>
    values.set(['extraContext', 'global', 'tune.h2.max-concurrent-streams'], Number(value)),
  ),

  'global-auth-url': when(
    /^https?:\/\/[\w.:-]+(\/[!-~]*)?$/,
    'an http or https URL with a fixed host',
    globalAuth('url'),
  ),
  'global-auth-method': when(/^[A-Z]+$/, 'an HTTP method', globalAuth('method')),
  'global-auth-signin': when(WORD, 'a URL', globalAuth('signin')),
  'global-auth-signin-redirect-param': when(WORD, 'a name', globalAuth('signinRedirectParam')),
  'global-auth-request-redirect': when(WORD, 'a URL', globalAuth('requestRedirect')),
  'global-auth-response-headers': when(/^[\w,\s-]+$/, 'header names', globalAuth('responseHeaders', listOf)),
  'global-auth-always-set-cookie': ifChanged(false, globalAuth('alwaysSetCookie', booleanOf)),

  'http-redirect-code': onlyValue('308', 'redirects to HTTPS and to www use 308'),
  'limit-req-status-code': onlyValue('503', 'limit-rps answers 503; rendergate.dev/rate-limit-rps answers 429'),
  'limit-conn-status-code': onlyValue('503', 'limit-connections answers 503, and 429 under rendergate.dev/'),
  'limit-rate': onlyValue('0', 'bandwidth is not limited'),
  'no-auth-locations': onlyValue('/.well-known/acme-challenge', 'give these paths an Ingress without the rule'),
  'no-tls-redirect-locations': onlyValue('/.well-known/acme-challenge', 'give these paths an Ingress of their own'),
  'proxy-stream-next-upstream': onlyValue('true', 'failed connections are always retried'),
  'proxy-request-buffering': onlyValue('off', NOT_BUFFERED),
  'proxy-buffering': onlyValue('off', 'responses are not buffered, so a slow client keeps the application busy'),
  'preserve-trailing-slash': onlyValue('true', 'a redirect to HTTPS always keeps the path'),
  'ssl-session-cache': onlyValue('true', 'TLS sessions are cached; see tune.ssl.cachesize in extraContext.global'),
  'allow-snippet-annotations': onlyValue('true', 'the supported directives of snippets always apply'),
  'annotations-risk-level': onlyValue('Critical', 'every supported annotation is allowed'),
  'allow-cross-namespace-resources': onlyValue('false', 'only auth-tls-secret can name another namespace'),
  'strict-validate-path-type': onlyValue('false', 'a path of any type can have the characters of an expression'),
  'proxy-http-version': onlyValue('1.1', 'requests are sent with HTTP/1.1'),
  'use-http2': ifChanged(true, () => unsupported('HTTPS always offers HTTP/2')),
  'generate-request-id': ifChanged(true, () => unsupported('X-Request-ID is always set')),
};

/** They size the processes and memory of NGINX, or it no longer reads them. No client or application can tell. */
const TUNING = new RegExp(
  `^(${[
    'worker-(processes|cpu-affinity)|max-worker-.*|.*-hash-(bucket|max)-size|lua-shared-dicts|reuse-port',
    'enable-(multi-accept|aio-write|serial-reloads)|http2-max-(field-size|header-size|requests)',
    'client-body-buffer-size|proxy-(buffers-number|busy-buffers-size|max-temp-file-size)|ssl-(session-cache|buffer)-size',
  ].join('|')})$`,
);

/** Keys that have no effect unless another key is set. */
const OPTIONS: Readonly<Record<string, RegExp>> = {
  'enable-brotli': /^brotli-/,
  'enable-modsecurity': /^(modsecurity-snippet|enable-owasp-modsecurity-crs)$/,
  'enable-syslog': /^syslog-/,
  'global-auth-url': /^global-auth-/,
  'limit-rate': /^limit-rate-after$/,
  'ssl-session-tickets': /^ssl-session-ticket-key$/,
  'use-geoip2': /^geoip2-/,
  'use-gzip': /^gzip-/,
};

/** Keys that can refuse a request. A snippet of the main context cannot, and neither can the options of `global-auth-url`. */
const RESTRICTS = /(?<!^main-)snippet$|modsecurity|^block-|^plugins$|-source-range$|^global-auth-url$/;

/** The keys that may restrict access to every Ingress, and that the values lack. */
export function droppedAccessRules(settings: readonly Setting[]): Setting[] {
  return settings.filter(({ name, status }) => status === 'unsupported' && RESTRICTS.test(name));
}

export function translateConfigMap({ settings, referenced }: Controller, values: ChartValues): void {
  setDefaultLogFormat(values);
  for (const [key, text] of [...settings].sort(([a], [b]) => a.localeCompare(b, 'en'))) {
    const value = text.trim();
    const translate = Object.hasOwn(KEYS, key) ? (KEYS[key] ?? other) : other;
    // These lists are not empty by default.
    const isUnset = value === '' && !key.endsWith('-locations');
    const { status, message } = isUnset ? UNNEEDED : translate({ key, value, values, settings, referenced });
    values.record(key, status, message);
  }
}

const other: Translation = ({ key, value, settings }) => {
  const isOff = (text = ''): boolean => /^(false|off|)$/i.test(text.trim());
  const isUnused = Object.entries(OPTIONS).some(([name, option]) => option.test(key) && isOff(settings.get(name)));
  if (TUNING.test(key) || isUnused || isOff(value)) return UNNEEDED;
  if (/(^|-)log(-|$)/.test(key)) return unsupported('HAProxy writes its own logs; see extraContext.accessLog');
  return RESTRICTS.test(key) ? unsupported('is not enforced, and may restrict access') : unsupported();
};
