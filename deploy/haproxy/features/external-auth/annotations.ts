import { parseAuthSnippet } from './snippet.js';
import { parseAuthUrl, parseSigninUrl, parseUrlFormat } from './url.js';
import {
  MAX_HEADERS,
  MAX_TIMEOUT_SECONDS,
  METHODS,
  parseHeaderNames,
  parseMethod,
  parseParameterName,
  parseTimeoutSeconds,
} from './values.js';
import type { Annotation } from '../../values/annotation.js';
import { parseBoolean } from '../../values/basic.js';

const PAGE = 'external-authentication.md';
const BOOLEAN = '"true" or "false"';
const HEADER_NAMES = `up to ${MAX_HEADERS} header names, separated by commas`;

export const EXTERNAL_AUTH_ANNOTATIONS = {
  authUrl: {
    name: 'auth-url',
    parse: parseAuthUrl,
    access: true,
    expected: 'an http or https URL whose host is a fully qualified name, an IP address or $host',
    description: `Asks this [authentication service](${PAGE}) about each request, and forwards it only after a 2xx.`,
    example: 'http://oauth2-proxy.auth.svc.cluster.local:4180/oauth2/auth',
    nginx: { names: ['auth-url'] },
  },
  authMethod: {
    name: 'auth-method',
    requires: ['auth-url'],
    parse: parseMethod,
    expected: METHODS,
    description: 'Sets the method of the request to `auth-url`. The default is `GET`.',
    example: 'POST',
    nginx: { names: ['auth-method'] },
  },
  authSignin: {
    name: 'auth-signin',
    requires: ['auth-url'],
    parse: parseSigninUrl,
    expected: 'an http or https URL, or a path',
    description: `Redirects the client to this [sign-in page](${PAGE}#sign-in) if \`auth-url\` answers 401.`,
    example: 'https://auth.example.com/oauth2/start?rd=$scheme://$host$escaped_request_uri',
    nginx: { names: ['auth-signin'] },
  },
  authSigninRedirectParam: {
    name: 'auth-signin-redirect-param',
    requires: ['auth-signin'],
    parse: parseParameterName,
    expected: 'the name of a query parameter',
    description: "Sets the parameter of `auth-signin` that carries the request's URL. The default is `rd`.",
    example: 'next',
    nginx: { names: ['auth-signin-redirect-param'] },
  },
  authRequestRedirect: {
    name: 'auth-request-redirect',
    requires: ['auth-url'],
    parse: parseUrlFormat,
    expected: 'a URL or a path',
    description: 'Sets the header `X-Auth-Request-Redirect` for `auth-url`. The default is `$request_uri`.',
    example: 'https://$host$request_uri',
    nginx: { names: ['auth-request-redirect'] },
  },
  authRequestHeaders: {
    name: 'auth-request-headers',
    requires: ['auth-url'],
    parse: parseHeaderNames,
    access: true,
    expected: HEADER_NAMES,
    description: "Sends only these of the client's headers to `auth-url`. By default, it gets all.",
    example: 'Authorization, Cookie',
  },
  authResponseHeaders: {
    name: 'auth-response-headers',
    requires: ['auth-url'],
    parse: parseHeaderNames,
    // Without it, a client could send these headers itself.
    access: true,
    expected: HEADER_NAMES,
    description: "Copies these headers from the answer of `auth-url` to the request, and removes the client's own.",
    example: 'X-Auth-Request-User, X-Auth-Request-Email',
    nginx: { names: ['auth-response-headers'] },
  },
  authSnippet: {
    name: 'auth-snippet',
    isNginxOnly: true,
    requires: ['auth-url'],
    parse: parseAuthSnippet,
    multiline: true,
    access: true,
    expected: 'proxy_set_header directives whose values have no spaces',
    description: 'Sets headers for `auth-url`. Any directive but `proxy_set_header` is denied.',
    example: 'proxy_set_header X-Forwarded-Uri $request_uri;',
    nginx: { names: ['auth-snippet'] },
  },
  authAlwaysSetCookie: {
    name: 'auth-always-set-cookie',
    requires: ['auth-url'],
    parse: parseBoolean,
    expected: BOOLEAN,
    description: 'Passes the cookies that `auth-url` sets to the client in error responses too.',
    example: 'true',
    nginx: { names: ['auth-always-set-cookie'] },
  },
  authTimeout: {
    name: 'auth-timeout',
    requires: ['auth-url'],
    parse: parseTimeoutSeconds,
    expected: `whole seconds, from 1s to ${MAX_TIMEOUT_SECONDS}s`,
    description: 'Sets how long a request waits for `auth-url` before it gets a 500. The default is `10s`.',
    example: '3s',
  },
  enableGlobalAuth: {
    name: 'enable-global-auth',
    parse: parseBoolean,
    expected: BOOLEAN,
    description: `With \`false\`, the operator's [global authentication](${PAGE}#global-authentication) does not apply.`,
    example: 'false',
    nginx: { names: ['enable-global-auth'] },
  },
} satisfies Record<string, Annotation>;
