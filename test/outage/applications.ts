import { execFileSync } from 'node:child_process';
import { createServer, type IncomingMessage } from 'node:http';
import type { ApiClient } from '../../src/cluster/client/api-client.js';
import type { Random } from '../fuzz/random.js';
import { compatibleClassNamed, ingress, nginxAnnotations, rule } from '../support/objects.js';
import { apply, endpointSlice } from './api.js';

const KINDS = ['ordinary', 'headless', 'canary', 'cookie'] as const;

export interface Route {
  /** Of its Ingress and its Service, and the first label of its host. */
  readonly name: string;
  readonly kind: (typeof KINDS)[number];
  /** Whether its Pods are replaced. One always stays, so that no request has to fail. */
  readonly changes: boolean;
}

/** Its Ingress changes, and sends the number of that release to the Pods. */
export const RELEASED: Route = { name: 'released', kind: 'ordinary', changes: false };

export const ROUTES: readonly Route[] = [
  ...KINDS.map((kind) => ({ name: `stable-${kind}`, kind, changes: false })),
  ...KINDS.map((kind) => ({ name: `changing-${kind}`, kind, changes: true })),
  RELEASED,
];

/** The life of an address in its first Service. Changes of Pods are numbered in the order of their writes. */
export interface Endpoint {
  readonly service: string;
  readonly addedIn: number;
  withdrawn?: { readonly in: number; readonly at: number };
}

/** What a Pod answers. */
export interface Answer {
  readonly address: string;
  readonly viaClusterIp: boolean;
  readonly release: number;
}

const POD_NETWORK = '198.18';
const POD_PORT = { name: 'http', port: 9000 };
const REPLICAS = 3;

/** The routes of the namespace `shop`, their Pods, and kube-proxy. The namespace `blog` gets each withdrawn address. */
export class Applications {
  readonly endpoints = new Map<string, Endpoint>();
  readonly #addresses = new Map<string, readonly string[]>();
  #changes = 0;
  #release = 0;

  constructor(private readonly client: ApiClient) {}

  async create(): Promise<void> {
    const { client } = this;
    execFileSync('ip', ['route', 'add', 'local', `${POD_NETWORK}.0.0/16`, 'dev', 'lo']);
    listen('0.0.0.0', POD_PORT.port, ({ socket }) => ({ address: socket.localAddress ?? '', viaClusterIp: false }));
    for (const name of ['shop', 'blog'])
      await apply(client, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    await apply(client, compatibleClassNamed('haproxy'));
    await this.#createService('blog', 'blog');
    await apply(client, ingress('blog', 'blog', rulesOf('blog', 'blog')));
    await this.#createService('shop', 'old-version');
    for (const route of ROUTES) await this.#createRoute(route);
  }

  /** Changes an Ingress, and returns the number that its Pods see once that is served. */
  async release(): Promise<number> {
    const { name } = RELEASED;
    const annotations = nginxAnnotations({ 'upstream-vhost': `release-${++this.#release}` });
    await apply(this.client, ingress('shop', name, rulesOf(name, name), annotations));
    return this.#release;
  }

  async replacePod(random: Random): Promise<void> {
    const { name } = random.pick(ROUTES.filter(({ changes }) => changes));
    const addresses = this.#addresses.get(name) ?? [];
    const old = random.pick(addresses.slice(1));
    const change = ++this.#changes;
    await this.#setPods('shop', name, addresses.with(addresses.indexOf(old), this.#newPod(name)));
    (this.endpoints.get(old) as Endpoint).withdrawn = { in: change, at: performance.now() };
    await this.#setPods('blog', 'blog', [...(this.#addresses.get('blog') ?? []).slice(1), old]);
  }

  async #createRoute({ name, kind }: Route): Promise<void> {
    await this.#createService('shop', name, kind === 'headless');
    if (kind === 'canary') await apply(this.client, ingress('shop', `${name}-main`, rulesOf(name, 'old-version')));
    const annotations = nginxAnnotations({
      ...(kind === 'canary' && { canary: 'true', 'canary-weight': '100' }),
      ...(kind === 'cookie' && { affinity: 'cookie' }),
    });
    await apply(this.client, ingress('shop', name, rulesOf(name, name), annotations));
  }

  async #createService(namespace: string, name: string, isHeadless = false): Promise<void> {
    const { spec } = await apply<{ readonly spec: { readonly clusterIP: string } }>(this.client, {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace, name },
      spec: {
        ports: [{ name: 'http', port: 80, targetPort: POD_PORT.port }],
        ...(isHeadless && { clusterIP: 'None' }),
      },
    });
    const pods = Array.from({ length: REPLICAS }, () => this.#newPod(name));
    await this.#setPods(namespace, name, pods);
    if (isHeadless) return;
    let turn = 0;
    listen(spec.clusterIP, 80, () => ({
      address: this.#addresses.get(name)?.[turn++ % REPLICAS] ?? '',
      viaClusterIp: true,
    }));
  }

  #newPod(service: string): string {
    const { size } = this.endpoints;
    const address = `${POD_NETWORK}.${Math.floor(size / 250)}.${(size % 250) + 1}`;
    this.endpoints.set(address, { service, addedIn: this.#changes });
    return address;
  }

  async #setPods(namespace: string, name: string, addresses: readonly string[]): Promise<void> {
    this.#addresses.set(name, addresses);
    const endpoints = addresses.map((address) => ({ addresses: [address], conditions: { ready: true } }));
    await apply(this.client, endpointSlice(namespace, name, POD_PORT, endpoints));
  }
}

function rulesOf(host: string, service: string): object {
  return { rules: [rule(`${host}.example.com`, ['Prefix', '/', service])] };
}

function listen(host: string, port: number, podOf: (request: IncomingMessage) => Omit<Answer, 'release'>): void {
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    const release = Number(/^release-(\d+)/.exec(request.headers.host ?? '')?.[1] ?? 0);
    response.end(JSON.stringify({ ...podOf(request), release } satisfies Answer));
  });
  server.listen(port, host);
}
