// Errors here do not quote their input, because URLs and headers can hold credentials.
import { isIP } from 'node:net';
import type { TrafficRequest } from '../../render/protocol/traffic.js';
import { UsageError } from '../../util/usage-error.js';

export interface RequestOptions {
  readonly url: string;
  readonly method?: string | undefined;
  readonly header?: readonly string[] | undefined;
  readonly source?: string | undefined;
  readonly insecure?: boolean | undefined;
}

export interface ClientRequest extends TrafficRequest {
  /** The client's IP address. */
  readonly source?: string | undefined;
  /** The client accepts any certificate. */
  readonly insecure?: boolean | undefined;
}

export const DEFAULT_PORTS = { http: 80, https: 443 } as const;

const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/;

/** Throws UsageError. */
export function parseRequest({ url, method = 'GET', header = [], source, insecure }: RequestOptions): ClientRequest {
  if (!TOKEN.test(method)) throw new UsageError('--method must be an HTTP method, such as POST');
  if (source !== undefined && isIP(source) === 0)
    throw new UsageError('--source must be one IPv4 or IPv6 address, such as 192.0.2.1');
  return { ...parseUrl(url), method: method.toUpperCase(), headers: header.map(parseHeader), source, insecure };
}

/** Keeps the spelling of the path, which the URL class would normalize. */
function parseUrl(text: string): Pick<TrafficRequest, 'scheme' | 'host' | 'port' | 'target'> {
  const [, origin, rest = ''] = /^(https?:\/\/[^/\\?#\s]+)([/?][^#]*)?(?:#.*)?$/is.exec(text) ?? [];
  if (origin === undefined || !URL.canParse(origin))
    throw new UsageError('--url must be an http or https URL, such as https://shop.example.com/cart');
  const { protocol, hostname, port } = new URL(origin);
  if (origin.includes('@')) throw new UsageError('--url must not contain a user name or password');
  const scheme = protocol === 'https:' ? 'https' : 'http';
  const target = rest.replace(/[^\x21-\x7e]+/g, (characters) => encodeURIComponent(characters));
  return {
    scheme,
    host: hostname.replace(/\.+$/, ''),
    port: port === '' ? DEFAULT_PORTS[scheme] : Number(port),
    target: target.startsWith('/') ? target : `/${target}`,
  };
}

function parseHeader(text: string, index: number): [name: string, value: string] {
  const [, name = '', value = ''] = /^([^:]*):(.*)$/.exec(text) ?? [];
  if (!TOKEN.test(name))
    throw new UsageError(`--header number ${index + 1} must be one line of the form 'Name: value'`);
  if (name.toLowerCase() === 'host') throw new UsageError('--header cannot set Host; put the host in --url');
  return [name.toLowerCase(), value.trim()];
}
