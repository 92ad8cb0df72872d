import { TLSSocket } from 'node:tls';
import { buildConnector, Client } from 'undici';
import { systemErrorCode } from '../../../util/system-error.js';
import { MARKER, type Request } from './requests.js';

export interface Answer {
  /** Undefined without a response. */
  readonly status?: number;
  /** What is compared: `status`, `certificate`, headers, `cookie names`, and the parameters of Location as `location?NAME`. */
  readonly fields: ReadonlyMap<string, string>;
  /** The order and case of the header names, and the size of an error page. They differ between proxies. */
  readonly signature?: string;
}

const SECURITY_HEADERS =
  /^(strict-transport-security|(content-security|referrer|permissions|cross-origin-\w+)-policy|x-(frame|content-type)-options|x-xss-protection|access-control-.*|www-authenticate)$/;

/** Uses a new connection to `address`, whatever the host of the request. Reads no body. */
export async function send(address: URL, request: Request, timeout: number): Promise<Answer> {
  const { method, host, path, origin } = request;
  const fields = new Map<string, string>();
  // Certificates are compared, not required to be valid, and no request has a credential.
  const connector = buildConnector({ rejectUnauthorized: false, allowH2: false, timeout });
  const client = new Client(address, {
    // Both proxies must get the same protocol, and the names of the headers are compared as they were sent.
    allowH2: false,
    maxHeaderSize: 128 * 1024,
    connect: (options, callback) =>
      connector(options, (...result) => {
        if (result[1] instanceof TLSSocket) fields.set('certificate', certificateOf(result[1], host));
        callback(...result);
      }),
  });
  const signal = AbortSignal.timeout(timeout);
  try {
    const preflight = method === 'OPTIONS' ? 'GET' : undefined;
    const headers = { host, origin, accept: '*/*', 'user-agent': MARKER, 'access-control-request-method': preflight };
    const response = await client.request({ method, path, headers, signal, responseHeaders: 'raw' });
    const raw = response.headers as unknown as string[];
    const names = raw.filter((_, index) => index % 2 === 0);
    const received = new Headers(names.map((name, index): [string, string] => [name, raw[2 * index + 1] ?? '']));
    for (const [name, value] of comparedHeaders(received, request)) fields.set(name, value);
    const status = response.statusCode;
    const signature = `${names.join()} ${status >= 300 && received.get('content-length')}`;
    return { status, fields: fields.set('status', String(status)), signature };
  } catch (error) {
    return { fields: fields.set('status', `no response (${signal.aborted ? 'timeout' : systemErrorCode(error)})`) };
  } finally {
    await client.destroy();
  }
}

/** Each controller has its own default certificate, which no client accepts. */
function certificateOf(socket: TLSSocket, host: string): string {
  const certificate = socket.getPeerX509Certificate();
  if (certificate?.checkHost(host) === undefined) return 'not for this host';
  return `SHA-256 ${certificate.fingerprint256.slice(0, 23)}, ${socket.authorized ? 'trusted' : 'untrusted'}`;
}

function* comparedHeaders(
  headers: Headers,
  { protocol, host, path, hasAffinity }: Request,
): Generator<[string, string], void, void> {
  for (const [name, value] of headers)
    if (SECURITY_HEADERS.test(name))
      yield [name, value.replace(/(?<='nonce-)[^']+|(?<=(?:nonce|opaque)=")[^"]+/g, '*')];
  if (hasAffinity) yield* cookieNames(headers);
  const location = headers.get('location');
  const base = `${protocol}//${host}${path}`;
  if (location === null) return;
  if (!URL.canParse(location, base)) return yield ['location', location];
  const url = new URL(location, base);
  for (const name of url.searchParams.keys()) yield [`location?${name}`, url.searchParams.getAll(name).join('&')];
  url.search = '';
  yield ['location', url.href];
}

/** Under another name, the affinity cookie of each open session would be ignored. Values are never kept. */
function* cookieNames(headers: Headers): Generator<[string, string], void, void> {
  const names = headers.getSetCookie().flatMap((cookie) => /^([^=;]+)=/.exec(cookie)?.[1]?.trim() ?? []);
  if (names.length > 0) yield ['cookie names', [...new Set(names)].sort().join(', ')];
}
