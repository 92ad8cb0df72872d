import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { V1EndpointSliceList, V1Ingress, V1IngressList } from '@kubernetes/client-node';
import { generatePair } from '../../cases/tokens.js';
import type { TestCluster } from '../../e2e/setup/test-cluster.js';
import { echoManifests, servicesOf } from './backends.js';

export interface Response {
  readonly proto: string;
  readonly status: number;
  /** By lowercase name. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** The name that the server's certificate was verified for. */
  readonly verifiedHost: string | undefined;
}

/** The scenarios expect the User-Agent of their original runner. */
const CURL_OPTIONS = ['--no-fail', '--include', '--http1.1', '--user-agent', 'Go-http-client/1.1'];

/** The objects of one feature, and a client for the address of its Ingress. */
export class Fixture {
  #namespace = 'default';
  #address: string | undefined;
  #trust: readonly string[] = [];

  constructor(private readonly cluster: TestCluster) {}

  async createNamespace(): Promise<void> {
    this.#namespace = `conformance-${randomUUID().slice(0, 8)}`;
    await this.cluster.kubectl(['create', 'namespace', this.#namespace]);
  }

  async createTlsSecret(name: string, host: string): Promise<void> {
    const { cert, key } = await generatePair(host);
    const file = join(this.cluster.directory, `${this.#namespace}.crt`);
    writeFileSync(file, cert);
    this.#trust = ['--cacert', file];
    const stringData = { 'tls.crt': cert, 'tls.key': key };
    await this.#apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, type: 'kubernetes.io/tls', stringData });
  }

  /** Starts the backends first, so that the Ingress must work as soon as it has an address. */
  async createIngress(ingress: V1Ingress): Promise<void> {
    const services = servicesOf(ingress);
    await this.#apply({ apiVersion: 'v1', kind: 'List', items: services.flatMap(echoManifests) });
    for (const { name } of services) await this.#waitForEndpoints(name, 1);
    await this.#apply({ apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', ...ingress });
  }

  async scale(name: string, replicas: number): Promise<void> {
    await this.cluster.kubectl(['scale', 'deployment', name, `--replicas=${replicas}`, '-n', this.#namespace]);
    await this.#waitForEndpoints(name, replicas);
  }

  async statusAddress(): Promise<string | undefined> {
    const [ingress] = (await this.cluster.get<V1IngressList>('ingresses', '-n', this.#namespace)).items;
    assert(ingress, 'no Ingress was created');
    const address = ingress.status?.loadBalancer?.ingress?.[0];
    return address?.ip ?? address?.hostname;
  }

  async waitForAddress(): Promise<void> {
    this.#address = await this.cluster.eventually(
      async () => (await this.statusAddress()) ?? assert.fail('the Ingress status has no address'),
    );
  }

  get address(): string {
    return this.#address ?? assert.fail('no step has waited for the Ingress status');
  }

  /** Connects to the address of the Ingress, whatever the host of the URL is. */
  async send(method: string, url: string): Promise<Response> {
    const { href, protocol, hostname } = new URL(url);
    const output = await this.cluster.curl(this.address, href, ...CURL_OPTIONS, ...this.#trust, '--request', method);
    const [head = '', body = ''] = output.split(/\r\n\r\n(.*)/s);
    const [proto = '', status] = head.split(' ');
    const fields = [...head.matchAll(/^([\w-]+): *(.*)/gm)];
    const headers = Object.fromEntries(fields.map(([, name = '', value = '']) => [name.toLowerCase(), value]));
    // curl fails unless the certificate is trusted and covers the host.
    return { proto, status: Number(status), headers, body, verifiedHost: protocol === 'https:' ? hostname : undefined };
  }

  /** A default backend would otherwise answer the requests of the next feature. */
  async deleteIngresses(): Promise<void> {
    await this.cluster.kubectl(['delete', 'ingresses', '--all', '--all-namespaces']);
  }

  #apply(object: object): Promise<string> {
    return this.cluster.apply(object, '-n', this.#namespace);
  }

  #waitForEndpoints(service: string, count: number): Promise<void> {
    const query = ['endpointslices', '-n', this.#namespace, '-l', `kubernetes.io/service-name=${service}`];
    return this.cluster.eventually(async () => {
      const { items } = await this.cluster.get<V1EndpointSliceList>(...query);
      const ready = items.flatMap(({ endpoints }) => endpoints).filter(({ conditions }) => conditions?.ready === true);
      assert.equal(ready.length, count, `Service ${service} has ${ready.length} of ${count} ready endpoints`);
    });
  }
}
