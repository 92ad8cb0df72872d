// Generates conversations: what a visitor sends, over which connection, and what the application answers.
import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { Random } from '../../fuzz/random.js';

/** Names and values in turn, as in Node's `rawHeaders`. */
export type HeaderLines = string[];

export interface Message {
  readonly headers: HeaderLines;
  readonly body: Buffer;
  readonly isChunked: boolean;
}

export interface Exchange {
  readonly id: string;
  readonly service: string;
  readonly method: string;
  /** `spare` was opened in advance, and `idle` has waited since its last request. */
  readonly connection: 'new' | 'reused' | 'idle' | 'spare';
  readonly request: Message;
  /** The status of the authentication service. */
  readonly verdict: number;
  /** The user in the answer of the authentication service. */
  readonly user: string | undefined;
  readonly status: number;
  readonly response: Message;
  readonly page: Message;
}

export interface Features {
  readonly hasErrorPages: boolean;
  readonly hasAuthentication: boolean;
  readonly hasAffinity: boolean;
  readonly hasSnippet: boolean;
}

export interface Conversation extends Features {
  readonly seed: number;
  readonly isBehindProxy: boolean;
  readonly exchanges: readonly Exchange[];
}

export const SERVICES = ['pages', 'sockets'];
export const EXCHANGES_PER_CONVERSATION = 6;

export function conversationOf(seed: number): Conversation {
  const random = new Random(seed);
  return {
    seed,
    hasErrorPages: random.chance(50),
    hasAuthentication: random.chance(50),
    hasAffinity: random.chance(50),
    hasSnippet: random.chance(40),
    isBehindProxy: random.chance(50),
    exchanges: Array.from({ length: EXCHANGES_PER_CONVERSATION }, (_, at) => exchangeOf(random, `${seed}-${at}`)),
  };
}

function exchangeOf(random: Random, id: string): Exchange {
  const method = random.pick(['GET', 'GET', 'GET', 'POST', 'POST', 'PUT', 'HEAD', 'OPTIONS', 'DELETE']);
  const status = random.pick([200, 200, 200, 200, 201, 204, 302, 304, 404, 418, 500]);
  const requestHeaders = [
    ...ordinaryHeaders(random),
    ...(random.chance(40) ? ['Accept-Encoding', 'gzip'] : []),
    ...(random.chance(30) ? [random.pick(['X-WebAuth-User', 'x-webauth-user', 'X_WebAuth_User']), 'admin'] : []),
    ...(random.chance(30) ? ['Authorization', 'Bearer client'] : []),
    ...(random.chance(20) ? ['X-Email', 'admin@example.com'] : []),
  ];
  const responseHeaders = [
    ...ordinaryHeaders(random),
    ...(status === 302 ? ['Location', '/elsewhere'] : []),
    ...(random.chance(30) ? ['Set-Cookie', `cart=${id}; Path=/`, 'Set-Cookie', 'theme=dark; Path=/'] : []),
    ...(random.chance(10) ? ['Connection', 'close'] : []),
    ...(random.chance(4) ? ['X-Accel-Buffering', 'no'] : []),
  ];
  return {
    id,
    service: random.pick(SERVICES),
    method,
    connection: random.pick(['new', 'reused', 'reused', 'idle', 'spare'] as const),
    request: messageOf(random, requestHeaders, method === 'POST' || method === 'PUT'),
    verdict: random.pick([200, 200, 200, 200, 202, 202, 401, 403]),
    user: random.pick(['alice', 'alice', undefined]),
    status,
    response: messageOf(random, responseHeaders, status !== 204 && status !== 304),
    page: messageOf(random, random.chance(30) ? ['X-Page', 'one', 'X-Page', 'two'] : [], true),
  };
}

function ordinaryHeaders(random: Random): HeaderLines {
  const count = random.pick([0, 0, 3, 110, 180]);
  const numbered = Array.from({ length: count }, (_, at) => [`X-N${at}`, String(at)]).flat();
  const repeated = random.chance(40) ? ['X-Repeated', 'one', 'X-Repeated', 'two, three', 'X-Repeated', 'one'] : [];
  return [...numbered, ...repeated];
}

function messageOf(random: Random, headers: HeaderLines, hasBody: boolean): Message {
  if (!hasBody) return { headers, body: Buffer.alloc(0), isChunked: false };
  const isChunked = random.chance(40);
  const outputLength = random.pick([1, 700, 9000, 70_000]);
  const binary = createHash('shake128', { outputLength }).update(headers.join()).digest();
  const kind = random.pick(['empty', 'text', 'binary', 'compressed']);
  if (kind === 'compressed')
    return { headers: [...headers, 'Content-Encoding', 'gzip'], body: gzipSync(binary), isChunked };
  const body = kind === 'binary' ? binary : Buffer.from(kind === 'text' ? 'Grüße\r\n' : '');
  return { headers: [...headers, 'Content-Type', 'application/octet-stream'], body, isChunked };
}
