import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { TLSSocket } from 'node:tls';
import { HELPERS } from '../../src/template/helpers.js';
import { freePorts } from '../support/free-ports.js';
import { serveFiles } from '../support/haproxy.js';
import { INTERNAL_OFFSET } from './classes.js';
import { PORTS } from './objects.js';
import { type TestRequest } from './requests.js';

/** What a client got. It is empty if the connection or the handshake was refused. */
export interface Observation {
  readonly status?: number | undefined;
  /** The section of haproxy.cfg, if a route took the request. */
  readonly backend?: string | undefined;
  readonly location?: string | undefined;
  /** It passed the earlier rules, and got the 403 that authentication without a Secret gives in place of a 401. */
  readonly reachedClosedLogin?: boolean;
  /** The common name, which is the "namespace/name" of the Secret. */
  readonly certificate?: string | undefined;
  /** These three come from the Pod. */
  readonly service?: string | undefined;
  readonly endpoint?: string | undefined;
  readonly target?: string | undefined;
}

/** `observe` replaces these addresses, and those of the Gateways, with free ports. */
export const PROXY_SETTINGS = {
  bind: { http: ['127.0.0.1:80'], https: ['127.0.0.1:443'] },
  status: { bind: '127.0.0.1:1024' },
  gateway: { bindAddresses: ['127.0.0.1'] },
  nbthread: 1,
  // Spares HAProxy the allocations for 50,000 files at each start.
  global: { maxconn: 100 },
};

const CLOSED_LOGIN = '# Basic authentication has no usable Secret.';

type Files = readonly { readonly name: string; readonly text: string }[];

/** The local port of a Gateway's port, or without `gateway` of a port of the Ingresses. Undefined if it is closed. */
export type PortOf = (port: number, gateway?: readonly [namespace: string, name: string]) => number | undefined;

/** Runs HAProxy on loopback with these files. */
export async function withProxy<T>(files: Files, use: (portOf: PortOf) => Promise<T>): Promise<T> {
  const ports = new Map<string, number>();
  const texts = new Map(files.map(({ name, text }) => [name, text]));
  const haproxy = await serveFiles(texts.set('haproxy.cfg', await instrumented(texts.get('haproxy.cfg') ?? '', ports)));
  try {
    return await use((port, gateway) => ports.get(gateway ? HELPERS.identifier(...gateway, port) : String(port)));
  } finally {
    await haproxy.stop();
  }
}

export function observe(files: Files, requests: readonly TestRequest[]): Promise<Observation[]> {
  return withProxy(files, async (portOf) => {
    const observations: Observation[] = [];
    for (const request of requests) {
      const port = request.port + (request.isInternal ? INTERNAL_OFFSET : 0);
      const local = portOf(port, request.isShared ? undefined : request.gateway);
      observations.push(local === undefined ? {} : await sendTo(request, local));
    }
    return observations;
  });
}

/** Moves each socket to a free port, stored under its name or former port, and tells in each response how far its request got. */
async function instrumented(config: string, ports: Map<string, number>): Promise<string> {
  const lines: string[] = [];
  for (const line of config.split('\n')) {
    const [, former, name] = /^\s*bind \S+:(\d+)(?:.* name (?!https?\b)(\S+))?/.exec(line) ?? [];
    if (former === undefined) lines.push(line);
    else {
      const [port = 0] = await freePorts(1);
      ports.set(name ?? former, port);
      lines.push(line.replace(/bind \S+/, `bind 127.0.0.1:${port}`));
    }
    if (line.startsWith('frontend ')) {
      lines.push('  http-after-response set-header x-backend %[be_name]');
      lines.push('  http-after-response set-header x-closed-login 1 if { var(txn.closed_login) -m found }');
    }
    if (line.trim() === CLOSED_LOGIN) lines.push('  http-request set-var(txn.closed_login) bool(1)');
  }
  return lines.join('\n');
}

export function sendTo(
  { port, host, authority, target, method, headers, source }: TestRequest,
  local: number,
): Promise<Observation> {
  const connection = { host: '127.0.0.1', port: local, localAddress: source, agent: false };
  const options = { ...connection, path: target, method, headers: { host: authority, ...headers } };
  const isTls = PORTS[port] === 'https';
  const request = isTls
    ? httpsRequest({ ...options, servername: host, rejectUnauthorized: false })
    : httpRequest(options);
  return new Promise((resolve, reject) => {
    request.on('error', (error) => (isTls && /alert/.test(error.message) ? resolve({}) : reject(error)));
    request.on('response', (response) => {
      const header = (name: string): string | undefined => response.headersDistinct[name]?.[0];
      resolve({
        status: response.statusCode,
        // The names of the sections that no object owns have no underscore.
        backend: header('x-backend')?.includes('_') ? header('x-backend') : undefined,
        location: header('location'),
        reachedClosedLogin: header('x-closed-login') !== undefined,
        certificate: isTls ? String((response.socket as TLSSocket).getPeerCertificate().subject.CN) : undefined,
        service: header('x-service'),
        endpoint: header('x-endpoint'),
        target: header('x-target'),
      });
      response.resume();
    });
    request.end();
  });
}
