// One request for each set of requests that the generated objects can tell apart.
import { Agent, request as httpRequest, type RequestOptions } from 'node:http';
import { Agent as TlsAgent, request as httpsRequest } from 'node:https';
import { checkServerIdentity, createSecureContext, type TLSSocket } from 'node:tls';
import type { FlatFile } from '../../src/render/protocol/outputs.js';
import { withProxy } from '../traffic/proxy.js';
import { INSIDER, OWN_GATEWAY, SITE_NAMES } from './world.js';

const HOSTS = ['a.shop.test', 'b.shop.test', 'c.shop.test', 'x.y.shop.test', 'other.test', 'unknown.example'];
const PATHS = ['/x', '/a', '/a/x', '/b'];
const OUTSIDER = '127.0.0.9';
/** A new context would load all of the system's authorities for each connection. */
const secureContext = createSecureContext({ ca: [] });

/** What a client gets, the worst first. */
export const GRADES = ['broken', 'no endpoints', 'served'] as const;

export interface Answer {
  /** Such as "shared 443 a.shop.test/a". It is the same in every state. */
  readonly id: string;
  readonly isShared: boolean;
  readonly port: number;
  readonly host: string;
  readonly path: string;
  readonly status: number | undefined;
  /** An index of GRADES. */
  readonly grade: number;
  /** The client would accept the certificate's names. */
  readonly isTrusted: boolean;
  /** The name of the site whose backend got the request. */
  readonly site: string | undefined;
  /** Only on the shared HTTP port: a client outside every allow list reaches a Pod. */
  readonly isPublic: boolean;
}

type Response = Pick<Answer, 'status' | 'isTrusted'> & { readonly backend: string };

const NO_RESPONSE: Response = { status: undefined, isTrusted: false, backend: '' };

export function isWorse(before: Answer, after: Answer): boolean {
  return after.grade < before.grade || (before.grade > 0 && before.isTrusted && !after.isTrusted);
}

export function answersOf(files: readonly FlatFile[]): Promise<Answer[]> {
  return withProxy(files, async (portOf) => {
    const places = [true, false].flatMap((isShared) =>
      [80, 443].flatMap((port) => HOSTS.map((host) => ({ isShared, port, host }))),
    );
    const answers = places.map((place) =>
      answersAt(place, portOf(place.port, place.isShared ? undefined : OWN_GATEWAY)),
    );
    return (await Promise.all(answers)).flat();
  });
}

async function answersAt(
  place: Pick<Answer, 'isShared' | 'port' | 'host'>,
  local: number | undefined,
): Promise<Answer[]> {
  const { isShared, port, host } = place;
  const tls = { secureContext, servername: host, rejectUnauthorized: false, maxCachedSessions: 0 };
  const agent = port === 443 ? new TlsAgent({ keepAlive: true, ...tls }) : new Agent({ keepAlive: true });
  const answers: Answer[] = [];
  let isOpen = local !== undefined;
  for (const path of PATHS) {
    const options = { agent, host: '127.0.0.1', port: local, path, headers: { host } };
    const response: Response = isOpen ? await send({ ...options, localAddress: INSIDER }, host) : NO_RESPONSE;
    const { status, isTrusted, backend } = response;
    isOpen = status !== undefined;
    const asksOutside = isShared && port === 80 && status === 200;
    const isPublic = asksOutside && (await send({ ...options, localAddress: OUTSIDER }, host)).status === 200;
    const id = `${isShared ? 'shared' : 'own'} ${port} ${host}${path}`;
    const site = SITE_NAMES.find((name) => backend.includes(name));
    answers.push({ id, ...place, path, status, grade: gradeOf(response), isTrusted, site, isPublic });
  }
  agent.destroy();
  return answers;
}

function gradeOf({ status, backend }: Response): number {
  if (status === 200 || status === 302) return GRADES.indexOf('served');
  return GRADES.indexOf(status === 503 && backend.includes('_idle_') ? 'no endpoints' : 'broken');
}

function send(options: RequestOptions, host: string): Promise<Response> {
  const isTls = options.agent instanceof TlsAgent;
  const request = isTls ? httpsRequest(options) : httpRequest(options);
  return new Promise((resolve, reject) => {
    request.on('error', (error) => (isTls && /alert/.test(error.message) ? resolve(NO_RESPONSE) : reject(error)));
    request.on('response', (response) => {
      const certificate = isTls ? (response.socket as TLSSocket).getPeerCertificate() : undefined;
      const isTrusted = certificate !== undefined && checkServerIdentity(host, certificate) === undefined;
      // Redirects share their backends.
      const backend = response.headers.location ?? String(response.headers['x-backend']);
      response.resume().on('end', () => resolve({ status: response.statusCode, isTrusted, backend }));
    });
    request.end();
  });
}
