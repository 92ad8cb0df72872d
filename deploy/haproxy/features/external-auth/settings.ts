import { isCidr } from 'rendergate';
import type { LogFormat } from '../../backend/model.js';
import { isHost } from '../../common/hostnames.js';
import { type ExtraContext, invalidSetting } from '../../common/settings.js';
import type { ParseContext } from '../../values/annotation.js';
import type { AddedHeader } from './model.js';
import { type AuthUrl, parseAuthUrl, parseSigninUrl, parseUrlFormat } from './url.js';
import { parseHeaderNames, parseMethod, parseParameterName, parseTimeoutSeconds } from './values.js';

/** One use of a service: the annotations of an object, or the operator's global settings. */
export interface AuthOptions {
  authUrl: AuthUrl;
  authMethod?: string | undefined;
  authSignin?: string | undefined;
  authSigninRedirectParam?: string | undefined;
  authRequestRedirect?: LogFormat | undefined;
  authRequestHeaders?: string[] | undefined;
  authResponseHeaders?: string[] | undefined;
  authSnippet?: AddedHeader[] | undefined;
  authAlwaysSetCookie?: boolean | undefined;
  authTimeout?: number | undefined;
}

/** docs/reference/external-authentication.md describes them. */
export interface AuthSettings {
  global: AuthOptions | undefined;
  allowedHosts: string[];
  deniedNetworks: string[];
  exemptNetworks: string[];
  caFile: string;
  clusterDomain: string;
  maxPending: number;
}

const DEFAULTS = {
  global: {},
  allowedHosts: [],
  deniedNetworks: [],
  exemptNetworks: [],
  caFile: '',
  clusterDomain: 'cluster.local',
  maxPending: 1000,
};
const GLOBAL_KEYS = [
  ...['url', 'method', 'signin', 'signinRedirectParam', 'requestRedirect', 'requestHeaders', 'responseHeaders'],
  ...['alwaysSetCookie', 'timeout'],
];

/** Validates `extraContext.externalAuth` and fills in defaults. */
export function authSettings({ externalAuth }: ExtraContext): AuthSettings {
  const given = { ...DEFAULTS, ...mappingOf('externalAuth', externalAuth, Object.keys(DEFAULTS)) };
  const checked = <T>(key: keyof typeof DEFAULTS, isValid: (value: unknown) => boolean, fix: string): T => {
    if (!isValid(given[key])) throw invalidSetting(`externalAuth.${key}`, given[key], fix);
    return given[key] as T;
  };
  const isName = (value: unknown): boolean => typeof value === 'string' && isHost(value);
  const isNetworks = (value: unknown): boolean => Array.isArray(value) && value.every(isCidr);
  const isHosts = (value: unknown): boolean =>
    Array.isArray(value) && value.every((host) => host === '$host' || isName(host));
  const isPath = (value: unknown): boolean => typeof value === 'string' && /^[\w./-]*$/.test(value);
  const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) > 0;
  return {
    global: globalOptions(mappingOf('externalAuth.global', given.global, GLOBAL_KEYS)),
    allowedHosts: checked('allowedHosts', isHosts, 'list names in lower case, such as "*.example.com", or "$host"'),
    deniedNetworks: checked('deniedNetworks', isNetworks, 'list IP addresses or CIDR ranges'),
    exemptNetworks: checked('exemptNetworks', isNetworks, 'list IP addresses or CIDR ranges'),
    caFile: checked<string>('caFile', isPath, 'give the name of an output, or an absolute path') || '@system-ca',
    clusterDomain: checked('clusterDomain', isName, 'give a DNS name, such as cluster.local'),
    maxPending: checked('maxPending', isCount, 'set a whole number of at least 1'),
  };
}

function mappingOf(key: string, value: unknown, keys: string[]): Record<string, unknown> {
  const mapping = value ?? {};
  if (typeof mapping !== 'object' || Object.keys(mapping).some((one) => !keys.includes(one))) {
    throw invalidSetting(key, value, `give a mapping with the keys ${keys.join(', ')}`);
  }
  return mapping as Record<string, unknown>;
}

function globalOptions(given: Record<string, unknown>): AuthOptions | undefined {
  const read = <T>(key: string, parse: (value: string, context: Pick<ParseContext, 'reject'>) => T): T | undefined => {
    const value = (given[key] ?? '') as string | boolean | string[];
    const reject: ParseContext['reject'] = (reason, details) => {
      throw invalidSetting(`externalAuth.global.${key}`, details?.value ?? value, `it ${reason}`);
    };
    return value === '' ? undefined : parse(String(value), { reject });
  };
  const authUrl = read('url', (value, context) => {
    const url = parseAuthUrl(value, context);
    return url.host === undefined ? context.reject('has $host as its host, which tenants choose') : url;
  });
  const options = {
    authMethod: read('method', parseMethod),
    authSignin: read('signin', parseSigninUrl),
    authSigninRedirectParam: read('signinRedirectParam', parseParameterName),
    authRequestRedirect: read('requestRedirect', parseUrlFormat),
    authRequestHeaders: read('requestHeaders', parseHeaderNames),
    authResponseHeaders: read('responseHeaders', parseHeaderNames),
    authAlwaysSetCookie: read('alwaysSetCookie', (value, { reject }) =>
      value === 'true' || value === 'false' ? value === 'true' : reject('is not true or false'),
    ),
    authTimeout: read('timeout', parseTimeoutSeconds),
  };
  return authUrl && { authUrl, ...options };
}
