import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { loadCheckedConfig } from '../../../src/app/load.js';
import { indexText, packPart } from '../../../src/dataplane/publish/published-occurrence.js';
import { OfflineCluster } from '../../../src/manifests/offline-cluster.js';
import { Engine } from '../../../src/tools/offline/engine.js';
import { SHIPPED_CONFIG } from '../../../src/util/package-root.js';
import { stored } from '../../controller/gateway-support.js';
import { cutOccurrence } from '../../support/encode-occurrence.js';
import { listen } from '../../support/listen.js';
import { makeScratch } from '../../support/scratch.js';
import { writtenReports } from './reported-view.js';

interface StoredObject {
  kind: string;
  metadata: { name: string; namespace?: string; labels?: object };
}

const SHIPPED = loadCheckedConfig(SHIPPED_CONFIG);
const PUBLISHED = '/api/v1/namespaces/edge-published/secrets/rendergate-published';
export const WEBHOOKS = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
const LIST = /^\/(?:api|apis\/[^/]+)\/v\w+(?:\/namespaces\/([^/]+))?\/(\w+)(?:\/([^/]+))?$/;

const secretWith = (field: string, value: Buffer | string) => ({
  data: { [field]: Buffer.from(value).toString('base64') },
});
const recordOf = (value: unknown) => secretWith('record.json.gz', gzipSync(JSON.stringify(value)));

/** The API server of a cluster with an install in the namespace `edge`. Nothing is published until `publish`. */
export class FakeInstall {
  /** What the API server lists. */
  objects: StoredObject[] = [];
  /** The answer to each other path: an object, or the text of a Pod. */
  answers = new Map<string, unknown>();
  forbids = (_path: string) => false;
  /** These paths get a 500. */
  fails = (_path: string) => false;
  methods = new Set();
  kubeconfig = join(makeScratch().path, 'kubeconfig');
  digest = '';
  /** False for a server without `--route-reports`. */
  hasReports = true;
  reports: StoredObject[] = [];
  #quarantine: unknown;

  static async start(): Promise<FakeInstall> {
    const install = new FakeInstall();
    const port = await listen(createServer((request, response) => install.#answer(request, response)));
    const kubeconfig = {
      'current-context': 'test',
      contexts: [{ name: 'test', context: { cluster: 'test', namespace: 'shop' } }],
      clusters: [{ name: 'test', cluster: { server: `http://127.0.0.1:${port}` } }],
    };
    writeFileSync(install.kubeconfig, JSON.stringify(kubeconfig));
    install.answers.set(WEBHOOKS, {
      items: [{ webhooks: [{ clientConfig: { service: { namespace: 'edge' } } }] }],
    });
    install.accept({ kind: 'shipped' });
    return install;
  }

  accept(source: object): void {
    this.answers.set(`${PUBLISHED}-accepted-config`, recordOf(source));
  }

  /** Reconciles each state of the cluster in turn, and stores the last output as a leader does. */
  async publish(states: readonly (readonly object[])[], config = SHIPPED): Promise<void> {
    const quarantine = { read: () => undefined, write: (record: unknown) => (this.#quarantine = record) };
    const engine = new Engine({ config, quarantine, cluster: new OfflineCluster() });
    await engine.start();
    for (const objects of states) await engine.store(objects.map(stored));
    this.objects = [...engine.cluster.objects()].map(({ text = '' }) => JSON.parse(text));
    this.reports = this.hasReports ? await writtenReports(engine) : [];
    const files = await engine.host.request('acceptedFiles', null).finally(() => engine.close());
    const { index, parts } = await cutOccurrence(files, 'occurrence-1');
    this.digest = index.digest;
    this.answers.set(PUBLISHED, secretWith('index.json', indexText({ ...index, position: { term: 1, sequence: 1 } })));
    for (const [digest, part] of parts)
      this.answers.set(`${PUBLISHED}-${digest}`, secretWith('part', await packPart(part)));
    this.answers.set('/api/v1/namespaces/edge/secrets/rendergate-quarantine', recordOf(this.#quarantine));
  }

  #answer({ method, url = '', headers }: IncomingMessage, response: ServerResponse): void {
    this.methods.add(method);
    const path = decodeURIComponent(url.replace(/\?.*/, ''));
    const component = /component%3D(\w+)/.exec(url)?.[1];
    const answer =
      this.answers.get(component === undefined ? path : `${path}?${component}`) ?? this.#stored(url, headers.accept);
    if (this.fails(path))
      return void response.writeHead(500).end('{"kind":"Status","code":500,"message":"etcd is down"}');
    const code = this.forbids(path) ? 403 : answer === undefined ? 404 : 200;
    const body = code === 200 ? answer : { kind: 'Status', code, message: code === 403 ? 'forbidden' : 'not found' };
    response.writeHead(code).end(typeof body === 'string' ? body : JSON.stringify(body));
  }

  #stored(url: string, accept = ''): object | undefined {
    const { pathname, searchParams } = new URL(url, 'http://127.0.0.1');
    const [isResource, namespace, resource, name] = LIST.exec(pathname) ?? [];
    if (isResource === undefined) return undefined;
    const isReport = resource === 'routereports';
    if (isReport && !this.hasReports) return undefined;
    const kind = isReport ? 'RouteReport' : SHIPPED.watchedResources.find((watch) => watch.resource === resource)?.kind;
    const label = /^[^=,!]+(?=[=,]|$)/.exec(searchParams.get('labelSelector') ?? '')?.[0];
    const type = /^type=(.*)/.exec(searchParams.get('fieldSelector') ?? '')?.[1];
    const items = (isReport ? this.reports : this.objects).filter(
      ({ metadata, ...object }) =>
        object.kind === kind &&
        (type === undefined || ('type' in object && object.type === type)) &&
        (namespace ?? metadata.namespace) === metadata.namespace &&
        (label === undefined || label in (metadata.labels ?? {})),
    );
    const listed = accept.includes('PartialObjectMetadata') ? items.map(({ metadata }) => ({ metadata })) : items;
    return name === undefined ? { metadata: {}, items: listed } : items.find(({ metadata }) => metadata.name === name);
  }
}
