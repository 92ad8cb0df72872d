// Applications whose Ingress is created and deleted, and the client that observes it.
import { once } from 'node:events';
import { type ClientRequest, get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { application, type Manifest, placeOf, withoutClusterIp } from '../data.js';
import type { KubeStore } from '../kube-store.js';
import { timeUntil } from '../time-until.js';
import { endpointSliceWith, tlsIngress, tlsSecret } from '../tls/data.js';
import { HTTP_PORT, HTTPS_PORT } from '../tls/traffic.js';

export interface ProxyAddress {
  readonly host: string;
  readonly http: number;
  readonly https: number;
}

interface Answer {
  /** 0 if the request failed. */
  readonly status: number;
  readonly body?: string;
  readonly cookie?: string | undefined;
  readonly certificateNames?: string | undefined;
}

const LOCAL_PROXY: ProxyAddress = { host: '127.0.0.1', http: HTTP_PORT, https: HTTPS_PORT };
const POLL_MS = 10;

export function range(from: number, count: number): number[] {
  return Array.from({ length: count }, (_, at) => from + at);
}

export function ingressWithAffinity(number: number, cookie: string): Manifest {
  return tlsIngress(number, { 'rendergate.dev/affinity': 'cookie', 'rendergate.dev/session-cookie-name': cookie });
}

/** Everything except the Ingress. The Service has no selector, so no controller adds EndpointSlices. */
export function dependencies(number: number, addresses?: readonly string[]): readonly Manifest[] {
  const [, service, slice] = application(number) as [Manifest, { spec: { ports: Manifest[] } }, Manifest];
  return [
    withoutClusterIp({ ...service, spec: { ports: service.spec.ports } }),
    addresses === undefined ? slice : endpointSliceWith(number, addresses),
    tlsSecret(number),
  ];
}

/** One request on a new connection. */
export function askHttp(number: number, port = HTTP_PORT, host = LOCAL_PROXY.host): Promise<Answer> {
  return answerOf(getHttp({ host, port, ...requestTo(number) }));
}

/** Whether the application answers over HTTP, and over TLS with its own certificate. */
export async function isServed(number: number, { host, http, https } = LOCAL_PROXY): Promise<boolean> {
  if ((await askHttp(number, http, host)).status !== 200) return false;
  const servername = placeOf(number).host;
  const request = getHttps({ host, port: https, servername, rejectUnauthorized: false, ...requestTo(number) });
  const { status, certificateNames } = await answerOf(request);
  return status === 200 && certificateNames === `DNS:${servername}`;
}

/** This and the next two wait for every proxy. */
export function timeCreate(store: KubeStore, number: number, proxies = [LOCAL_PROXY]): Promise<number> {
  const create = (): Promise<void> => store.create([tlsIngress(number)]);
  return timeUntilAll(proxies, create, (proxy) => isServed(number, proxy));
}

export function timeEndpointChange(
  store: KubeStore,
  number: number,
  address: string,
  proxies = [LOCAL_PROXY],
): Promise<number> {
  const isMoved = async ({ http, host }: ProxyAddress): Promise<boolean> =>
    (await askHttp(number, http, host)).body === address;
  return timeUntilAll(proxies, () => store.put(endpointSliceWith(number, [address])), isMoved);
}

export function timeDelete(store: KubeStore, number: number, proxies = [LOCAL_PROXY]): Promise<number> {
  const isGone = async ({ http, host }: ProxyAddress): Promise<boolean> =>
    (await askHttp(number, http, host)).status === 404;
  return timeUntilAll(proxies, () => store.remove(tlsIngress(number)), isGone);
}

/** A proxy that has shown the change is not asked again, because its TLS handshakes would take CPU from the others. */
export function timeUntilAll(
  proxies: readonly ProxyAddress[],
  change: () => Promise<void>,
  showsChange: (proxy: ProxyAddress) => Promise<boolean>,
): Promise<number> {
  let waiting = proxies;
  const isOnAll = async (): Promise<boolean> => {
    const shown = await Promise.all(waiting.map(showsChange));
    waiting = waiting.filter((_, at) => !shown[at]);
    return waiting.length === 0;
  };
  return timeUntil(change, isOnAll, POLL_MS);
}

export async function inTurn(numbers: readonly number[], time: (number: number) => Promise<number>): Promise<number[]> {
  const times: number[] = [];
  for (const number of numbers) times.push(await time(number));
  return times;
}

function requestTo(number: number): object {
  return { path: '/v0', headers: { host: placeOf(number).host }, agent: false, signal: AbortSignal.timeout(30_000) };
}

async function answerOf(request: ClientRequest): Promise<Answer> {
  try {
    const [response] = (await once(request.on('error', String), 'response')) as [IncomingMessage];
    const certificateNames = (response.socket as Partial<TLSSocket>).getPeerCertificate?.().subjectaltname;
    const cookie = response.headers['set-cookie']?.[0];
    return { status: response.statusCode ?? 0, body: await text(response), cookie, certificateNames };
  } catch {
    return { status: 0 };
  }
}
