import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { pathOf } from '../../src/install/config-map.js';
import { closeAtEnd } from '../support/cleanup.js';
import { listen } from '../support/listen.js';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

export interface StoredObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly resourceVersion: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly binaryData?: Readonly<Record<string, string>>;
  readonly [field: string]: unknown;
}

interface Content {
  readonly objects: readonly StoredObject[];
  /** Texts and the targets of symbolic links, by their paths. */
  readonly files: Readonly<Record<string, string>>;
  readonly links: Readonly<Record<string, string>>;
}

const API_PATH = /^\/(?:api\/v1|apis\/[^/]+\/[^/]+)(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?$/;

/** What one release stored. See README.md. */
export class Fixture {
  readonly #content: Content;

  constructor(version: number) {
    const packed = readFileSync(join(PROJECT_ROOT, `test/stored-formats/version-${version}.json.br`));
    this.#content = JSON.parse(brotliDecompressSync(packed).toString()) as Content;
  }

  /** The first object of the kind whose name starts like this. */
  object(kind: string, name = ''): StoredObject {
    const found = this.#content.objects.find((one) => one.kind === kind && one.metadata.name.startsWith(name));
    if (found === undefined) throw new Error(`the fixture has no ${kind} ${name}`);
    return found;
  }

  /** Returns a new copy of the output directory. */
  outputDirectory(): string {
    const { path } = makeScratch();
    for (const [name, text] of Object.entries(this.#content.files)) write(join(path, name), text);
    for (const [name, target] of Object.entries(this.#content.links)) symlinkSync(target, join(path, name));
    return join(path, 'output');
  }

  /** Returns a directory with the configuration's ConfigMap, as a kubelet mounts it. */
  mountedConfig(): string {
    const { path } = makeScratch();
    const { data = {}, binaryData = {} } = this.object('ConfigMap', 'rendergate-config');
    for (const [key, text] of Object.entries(data)) write(join(path, pathOf(key)), text);
    for (const [key, bytes] of Object.entries(binaryData)) write(join(path, pathOf(key)), Buffer.from(bytes, 'base64'));
    return path;
  }

  /** A client that can get, list and watch the objects. */
  async client(): Promise<ApiClient> {
    const server = createServer((request, response) => {
      const url = new URL(request.url ?? '', 'http://fixture');
      if (url.searchParams.has('watch')) return response.flushHeaders();
      const answer = this.#answer(url);
      response.writeHead(answer ? 200 : 404).end(JSON.stringify(answer ?? { kind: 'Status', code: 404 }));
    });
    const kubeconfig = join(makeScratch().path, 'kubeconfig');
    const config = {
      'current-context': 'fixture',
      contexts: [{ name: 'fixture', context: { cluster: 'fixture' } }],
      clusters: [{ name: 'fixture', cluster: { server: `http://127.0.0.1:${await listen(server)}` } }],
    };
    writeFileSync(kubeconfig, JSON.stringify(config));
    const client = new ApiClient({ kubeconfig });
    closeAtEnd(() => client.close());
    return client;
  }

  #answer({ pathname, searchParams }: URL): object | undefined {
    const [, namespace, resource, name] = API_PATH.exec(pathname) ?? [];
    const wanted = name ?? /^metadata\.name=(.*)/.exec(searchParams.get('fieldSelector') ?? '')?.[1];
    const items = this.#content.objects.filter(
      ({ kind, metadata }) =>
        `${kind.toLowerCase()}s` === resource &&
        (namespace === undefined || metadata.namespace === namespace) &&
        (wanted === undefined || metadata.name === wanted),
    );
    return name === undefined ? { metadata: { resourceVersion: '1000' }, items } : items[0];
  }
}

function write(path: string, content: string | Buffer): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}
