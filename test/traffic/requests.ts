import type { Random } from '../fuzz/random.js';
import type { Aim } from './aims.js';
import { forgedHeaders } from './classes.js';
import {
  HEADERS,
  METHODS,
  NAMES,
  ORIGIN,
  PARAMETERS,
  PATHS,
  PORTS,
  SHARED_GATEWAY,
  SOURCES,
  VALUES,
} from './objects.js';

export interface TestRequest {
  /** Undefined for the entry point of the Ingresses. */
  readonly gateway: readonly [namespace: string, name: string] | undefined;
  readonly port: keyof typeof PORTS;
  /** It goes to a port that the Ingresses and the shared Gateway share, whichever of them it aims at. */
  readonly isShared: boolean;
  /** It goes to the address of the internal class. */
  readonly isInternal: boolean;
  /** The host and path that the request means. */
  readonly host: string;
  readonly path: string;
  /** How it spells them, with its query. */
  readonly authority: string;
  readonly target: string;
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly query: readonly string[];
  readonly source: string;
}

export const INGRESS = 'Ingress';
const INTERNAL_CLASS = 'IngressClass internal';

const REQUESTED_METHOD = 'access-control-request-method';
const HOSTS = [
  ...NAMES,
  ...NAMES,
  'c.shop.test',
  'y.b.shop.test',
  'z.x.a.shop.test',
  'www.a.shop.test',
  'other.test',
  'other.example',
];
const ENDINGS = ['', '', '', '', '', '', '', '/', '/x', 'x', '/1', '/c', 'b'];

/** Spellings that do not change the path. */
const SPELLINGS: readonly ((path: string) => string)[] = [
  (path) => `/${path}`,
  (path) => path.replace(/\/(?=[^/]*$)/, '/./'),
  (path) => path.replace('a', '%61'),
  (path) => path.replace(/(?<=.)\//, '%2F'),
  (path) => path.replace(/(?<=.)\//, '\\'),
  (path) => path.replace(/(?<=[^/])(?=\/|$)/, ';v=1'),
];
const MALFORMED = ['/..', '/.', '/./a;b', '/%2e/a', '/%2e%2e/b', '/%zz', '/%'];

export function randomRequest(random: Random, aim: Aim, hasSharedGateway: boolean): TestRequest {
  const { gateway } = aim;
  const near = <T>(aimed: T | undefined, others: readonly T[]): T =>
    aimed !== undefined && random.chance(88) ? aimed : random.pick(others);
  const port = near(aim.port, gateway === undefined ? [80, 80, 443] : [80, 443, 8080, 8443]);
  const host = near(aim.host, HOSTS).replace('*', random.pick(['a', 'b', 'c', 'shop', 'x.a']));
  const isLiteral = /^[\w/.%-]*$/.test(aim.path ?? '');
  const aimed = `${near(isLiteral ? aim.path : undefined, PATHS)}${random.pick(ENDINGS)}`.replace('//', '/');
  const path = random.chance(10) ? aimed.toUpperCase() : aimed;
  const spelled = random.chance(20) ? random.pick(SPELLINGS)(path) : path;
  const query = random.shuffled(random.some([...PARAMETERS, 'q'], 30));
  const search = query.map((name) => `${name}=${random.pick(VALUES)}`).join('&');
  const headers = random.some(HEADERS, 45).map((name) => [name, random.pick(VALUES)] as const);
  const method = near(aim.method, METHODS);
  const isPreflight = gateway !== undefined && random.chance(aim.method === undefined ? 5 : 50);
  if (isPreflight) headers.push(['origin', random.pick([ORIGIN, 'https://other.test'])], [REQUESTED_METHOD, method]);
  return {
    gateway,
    port,
    isShared:
      hasSharedGateway && [80, 443].includes(port) && (gateway ?? SHARED_GATEWAY).join() === SHARED_GATEWAY.join(),
    isInternal: false,
    host,
    path: decodeURIComponent(path),
    authority: `${random.chance(10) ? random.pick([host.toUpperCase(), `${host}.`]) : host}:${port}`,
    target: `${spelled}${random.chance(2) ? random.pick(MALFORMED) : ''}${search && `?${search}`}`,
    method: isPreflight ? 'OPTIONS' : method,
    headers: { ...Object.fromEntries(headers), ...(random.chance(10) ? { 'x-canary': 'always' } : {}) },
    query,
    source: random.pick(SOURCES),
  };
}

/** The request in a history with an internal class. One for an Ingress goes to either address. */
export function atSomeAddress(random: Random, request: TestRequest, sharesInternal: boolean): TestRequest {
  const { gateway, isShared, host } = request;
  const isInternal = gateway === undefined ? random.chance(50) : isShared && sharesInternal;
  const headers = { ...request.headers, ...forgedHeaders(random, host) };
  return { ...request, headers, isInternal, isShared: isShared && isInternal === sharesInternal };
}

/** For a CORS preflight: the same OPTIONS request without its question, and the request that it asks about. */
export function companionsOf(request: TestRequest): TestRequest[] {
  const { [REQUESTED_METHOD]: method, ...headers } = request.headers;
  return method === undefined ? [] : ['OPTIONS', method].map((one) => ({ ...request, method: one, headers }));
}

/** The entry points that may serve the request, that of the Ingresses first. */
export function entryPointsOf(request: TestRequest): string[] {
  const { gateway, port, isShared } = request;
  const gateways = isShared ? [undefined, SHARED_GATEWAY] : [gateway];
  return gateways.map((one) => (one === undefined ? ingressesAt(request) : `Gateway ${one.join('/')} port ${port}`));
}

/** The entry point of the Ingresses at the request's address. */
export function ingressesAt({ isInternal }: TestRequest): string {
  return isInternal ? INTERNAL_CLASS : INGRESS;
}

export function urlOf({ port, authority, target }: TestRequest): string {
  return `${PORTS[port]}://${authority}${target}`;
}
