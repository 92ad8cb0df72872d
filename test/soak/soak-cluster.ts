import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { application, ingressClass, type Manifest } from '../../bench/data.js';
import { KubeStore } from '../../bench/kube-store.js';
import { manifests } from '../cli/run-cli.js';
import { accountKubeconfig } from '../e2e/setup/account.js';
import type { Assets } from '../e2e/setup/assets.js';
import { startControlPlane } from '../e2e/setup/control-plane.js';
import { FaultProxy } from '../e2e/setup/fault-proxy.js';
import { makeScratch } from '../support/scratch.js';

/** Where the objects of a soak are: on a real API server, or in a directory. */
export interface SoakCluster {
  readonly title: string;
  /** Arguments of `serve`. */
  readonly args: readonly string[];
  put(object: Manifest): Promise<void>;
  remove(object: Manifest): Promise<void>;
  /** A directory with all objects as they are now. */
  dump(): Promise<string>;
  close(): Promise<void>;
}

const KINDS = [
  { apiVersion: 'networking.k8s.io/v1', kind: 'IngressClass' },
  { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' },
  { apiVersion: 'v1', kind: 'Service' },
  { apiVersion: 'v1', kind: 'Secret' },
  { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice' },
] as const;

function given(size: number): readonly Manifest[] {
  return [ingressClass(), ...Array.from({ length: size }, (_, number) => application(number)).flat()];
}

/** `faults`: asked of each call of the soaked process whether it is to fail. */
export async function realCluster(assets: Assets, size: number, faults: () => boolean): Promise<SoakCluster> {
  const scratch = makeScratch('rg-soak-objects-');
  const plane = await startControlPlane(assets, ['--service-cluster-ip-range', '10.0.0.0/12']);
  const client = new ApiClient({ kubeconfig: plane.kubeconfig });
  const store = new KubeStore(client);
  await store.create(given(size));
  const proxy = await FaultProxy.start(plane.url);
  proxy.fail(({ kind }) => {
    if (!faults()) return undefined;
    return kind === 'watch' ? 'half a line' : kind === 'write' ? 'reset after' : '500';
  });
  return {
    title: 'a real kube-apiserver',
    args: [
      ...[
        '--kubeconfig',
        await accountKubeconfig(plane, scratch.path, { server: proxy.url }),
        '--namespace',
        'rendergate',
      ],
      ...['--publish-secret', 'rendergate-published/rendergate-published', '--leader-elect'],
    ],
    put: (object) => store.put(object),
    remove: (object) => store.remove(object),
    dump: async () =>
      manifests(join(scratch.path, 'dump'), [{ apiVersion: 'v1', kind: 'List', items: await store.all(KINDS) }]),
    close: async () => {
      await client.close();
      await proxy.stop();
      await plane.stop();
      scratch.remove();
    },
  };
}

/** The same without a control plane. */
export async function embeddedCluster(size: number): Promise<SoakCluster> {
  const scratch = makeScratch('rg-soak-objects-');
  const directory = scratch.folder('objects');
  const draft = join(scratch.path, 'draft');
  const put = (object: Manifest): void => {
    writeFileSync(draft, JSON.stringify(object));
    renameSync(draft, join(directory, fileOf(object)));
  };
  for (const object of given(size)) put(object);
  return {
    title: 'a directory (there is no control plane)',
    args: ['--resources', directory],
    put: (object) => Promise.resolve(put(object)),
    remove: (object) => Promise.resolve(rmSync(join(directory, fileOf(object)))),
    dump: () => Promise.resolve(directory),
    close: () => Promise.resolve(scratch.remove()),
  };
}

function fileOf(object: Manifest): string {
  const { namespace = '', name } = object['metadata'] as unknown as {
    readonly namespace?: string;
    readonly name: string;
  };
  return `${String(object['kind'])}-${namespace}-${name}.json`;
}
