// The words of the rules that ask the service.
import { fmt, isIpv6, type SafeText, text } from 'rendergate';
import type { LogFormat } from '../backend/model.js';
import type { ExternalAuth } from './model.js';
import { FRAMING_HEADERS } from './values.js';

/** The most cookies that one answer can set. check.lua has the same number. */
export const MAX_COOKIES = 8;

/** The request line and the proxy's headers. The last line is the namespace, which check.lua takes off. */
export function requestHead({ service, method, target, addedHeaders }: ExternalAuth): LogFormat {
  const { host } = service;
  const [space, lineEnd] = [text(['\\x20']), text(['\\r\\n'])];
  const hostValue = host === undefined ? text`%[var(txn.host)]` : fmt(isIpv6(host) ? `[${host}]` : host);
  const headers = [
    { name: 'host', value: hostValue },
    ...(['POST', 'PUT', 'PATCH'].includes(method) ? [{ name: 'content-length', value: text`0` }] : []),
    ...addedHeaders,
  ];
  const lines = headers.reduce(
    (head, { name, value }) => text`${head}${name}:${value}${lineEnd}`,
    text`${method}${space}${target}${space}HTTP/1.1${lineEnd}`,
  );
  return text`${lines}${lineEnd}%[be_name,field(1,_)]`;
}

/** The second argument of the Lua action. */
export function checkOptions(auth: ExternalAuth): SafeText {
  const { service, method, timeoutSeconds, addedHeaders, clientHeaders, copiedHeaders } = auth;
  const replaced = [...FRAMING_HEADERS, 'x-rendergate-check', ...addedHeaders.map(({ name }) => name)];
  // X-Rendergate-Hop ends a loop, and keeps the request from the status page of any proxy.
  const only = clientHeaders && [...clientHeaders.filter((name) => !replaced.includes(name)), 'x-rendergate-hop'];
  const options = {
    scheme: service.scheme,
    host: service.host,
    port: service.port,
    trusted: service.isTrusted || undefined,
    method,
    timeout: timeoutSeconds,
    only: only?.join(),
    except: only ? undefined : replaced.join(),
    copy: copiedHeaders.join(),
  };
  const pairs = Object.entries(options).flatMap(([key, value]) => (value ? [`${key}=${value}`] : []));
  return text`${pairs.join(';')}`;
}

/** Matches these header names, also with `_` for `-`, because some applications do not tell them apart. */
export function headerNamesPattern(names: string[]): string {
  return `^(${names.map((name) => name.replace(/[-_]/g, '[-_]')).join('|')})$`;
}
