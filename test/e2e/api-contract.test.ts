import { dirname } from 'node:path';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { pino } from 'pino';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { ignoreMissing } from '../../src/cluster/client/api-error.js';
import { Reflector } from '../../src/cluster/watch/reflector.js';
import { ResourceApplier } from '../../src/cluster/apply/resource-applier.js';
import type { ApplyResult } from '../../src/cluster/apply/types.js';
import {
  applyCall,
  eventContract,
  leaseContract,
  MAPS,
  objectContract,
  outcome,
  SITE,
  SITES,
  statusContract,
  type Stored,
} from '../cluster/api-contract.js';
import { kubeconfigContract } from '../cluster/client/kubeconfig-contract.js';
import { until } from '../support/until.js';
import { disagreements } from './api-rules.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';

const log = pino({ enabled: false });

const SITE_DEFINITION = {
  metadata: { name: 'sites.example.org' },
  spec: {
    group: 'example.org',
    scope: 'Namespaced',
    names: { kind: 'Site', plural: 'sites' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};

describe('kubectl', () => {
  kubeconfigContract(async (env, context = '') => {
    const args = ['get', '--raw', '/echo', `--context=${context}`];
    const { stdout } = await promisify(execFile)(requireAssets().kubectl, args, { env });
    return JSON.parse(stdout) as unknown;
  });
});

describe('a real kube-apiserver', () => {
  let plane: ControlPlane;
  let client: ApiClient;

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    client = new ApiClient({ kubeconfig: plane.kubeconfig });
    await client.json({
      method: 'POST',
      path: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
      body: SITE_DEFINITION,
    });
    await until(async () => (await outcome(client, { path: SITES })) === 'ok');
  });

  afterAll(async () => {
    await client.close();
    await plane.stop();
  });

  const remove = (path: string): Promise<unknown> => client.json({ method: 'DELETE', path }).catch(ignoreMissing);
  const read = (path: string): Promise<Stored> => client.json({ path });

  objectContract(() => client);
  eventContract(() => client);
  leaseContract(() => client, remove);
  statusContract(
    () => client,
    async (name) => {
      await remove(`${SITES}/${name}`);
      return client.json({ method: 'POST', path: SITES, body: { ...SITE, metadata: { name } } });
    },
  );

  /** Applies this as the only rendered object. */
  function render(kind: string, name: string, fields: object): Promise<ApplyResult> {
    const text = JSON.stringify({ apiVersion: 'v1', kind, metadata: { name }, ...fields });
    const key = { apiVersion: 'v1', kind, resource: `${kind.toLowerCase()}s`, namespace: undefined, name };
    const applier = new ResourceApplier({ client, namespace: 'default', conflicts: 'report', log });
    return applier.apply([{ ...key, text, from: 'test', sensitive: false }], new AbortController().signal);
  }

  function replace(name: string, flags: readonly string[] = [], fields: object = {}): void {
    const copy = JSON.parse(plane.mustKubectl(['get', 'configmap', name, '-o', 'json', ...flags])) as object;
    plane.mustKubectl(['replace', '--force', '-f', '-'], JSON.stringify({ ...copy, ...fields }));
  }

  it.each([
    ['copy', [], {}],
    ['edited', [], { data: { a: 'edited', b: '1' } }],
    ['managed', ['--show-managed-fields'], {}],
  ])('applies and prunes an object after kubectl replace --force (%#)', async (name, flags, fields) => {
    await render('ConfigMap', name, { data: { a: '1', b: '1' } });
    replace(name, flags, fields);
    for (const data of [{ a: '1', b: '1' }, { a: '2' }]) {
      expect(await render('ConfigMap', name, { data })).toEqual({ applied: 1, pruned: 0, failures: [] });
      expect((await read(`${MAPS}/${name}`))['data']).toEqual(data);
    }
    replace(name, flags);
    expect(await render('ConfigMap', 'next', {})).toEqual({ applied: 1, pruned: 1, failures: [] });
  });

  it.each([
    ['restored', false, true],
    ['unmanaged', true, true],
    ['unrecorded', false, false],
  ])('adopts a Service from a backup, without its old ports: %s', async (name, isUnmanaged, isRecorded) => {
    const path = `/api/v1/namespaces/default/services/${name}`;
    const port = (number: number, targetPort: number): object => ({ name: `p${number}`, port: number, targetPort });
    await render('Service', name, { spec: { ports: [port(80, 8001), port(81, 8002)], externalIPs: ['192.0.2.1'] } });
    const { spec, metadata } = (await read(path)) as Stored & { metadata: { labels: object } };
    await remove(path);
    if (!isRecorded) await remove(`${MAPS}/rendergate-applied`);
    const body = { apiVersion: 'v1', kind: 'Service', metadata: { name, labels: metadata.labels }, spec };
    await client.json({ method: 'POST', path: dirname(path), query: { fieldManager: 'backup' }, body });
    const withoutManagers = '{"metadata":{"managedFields":[{}]}}';
    if (isUnmanaged) plane.mustKubectl(['patch', 'service', name, '--type=merge', '-p', withoutManagers]);

    for (const targetPort of [8003, 8004]) {
      const ports = [port(80, targetPort)];
      expect(await render('Service', name, { spec: { ports } })).toEqual({ applied: 1, pruned: 0, failures: [] });
      const live = (await read(path))['spec'];
      expect(live).toMatchObject({ ports, clusterIP: (spec as { clusterIP: string }).clusterIP });
      expect(live).not.toHaveProperty('externalIPs');
    }
    expect(await render('ConfigMap', 'next', {})).toMatchObject({ pruned: 1, failures: [] });
  });

  it('turns a load balancer into a cluster IP, as a Gateway that becomes cluster-only needs', async () => {
    const ports = [{ name: 'port-80', port: 80 }];
    const exposed = {
      externalTrafficPolicy: 'Local',
      loadBalancerClass: 'example.com/lb',
      loadBalancerIP: '192.0.2.1',
    };
    await render('Service', 'edge', { spec: { type: 'LoadBalancer', ports, ...exposed } });
    const result = await render('Service', 'edge', { spec: { type: 'ClusterIP', ports } });
    expect(result).toMatchObject({ applied: 1, failures: [] });
    const { spec } = await read('/api/v1/namespaces/default/services/edge');
    expect(JSON.stringify(spec)).not.toMatch(/loadBalancer|nodePort|external/i);
    await render('ConfigMap', 'next', {});
  });

  it('leaves a replacement without our label alone until it is deleted', async () => {
    await render('ConfigMap', 'theirs', {});
    replace('theirs', [], { metadata: { name: 'theirs' } });
    expect(await render('ConfigMap', 'theirs', {})).toMatchObject({ failures: [{ reason: 'foreign' }] });
    await remove(`${MAPS}/theirs`);
    expect(await render('ConfigMap', 'theirs', {})).toMatchObject({ applied: 1, failures: [] });
  });

  it('refuses the same generated objects as the offline commands', async () => {
    const { found, refused } = await disagreements(client, 1500);
    expect(found).toEqual([]);
    expect(refused).toBeGreaterThan(500);
    expect(refused).toBeLessThan(1200);
  });

  it('stores every UTF-16 code unit of an apply as it does that of a create', async () => {
    const text = `${Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code)).join(' ')} 😀 \u{10ffff}`;
    const body = (name: string): object => ({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name },
      data: { text },
    });
    const applied = await client.json<Stored>(applyCall(`${MAPS}/applied`, body('applied')));
    const created = await client.json<Stored>({ method: 'POST', path: MAPS, body: body('created') });
    expect(applied['data']).toEqual(created['data']);
  });

  it('removes a key that has left stringData', async () => {
    await render('Secret', 'keys', { stringData: { kept: 'é', dropped: '2' } });
    await render('Secret', 'keys', { stringData: { kept: 'é' } });
    expect((await read('/api/v1/namespaces/default/secrets/keys'))['data']).toEqual({ kept: 'w6k=' });
  });

  it('lists a quiet resource once, however often its watch is reopened', async () => {
    const watches = jest.spyOn(client, 'stream');
    jest.replaceProperty(client, 'watchMs', 1_000);
    const sink = { listed: jest.fn(), changed: jest.fn() };
    const resource = { ...SITE, alias: 'sites', resource: 'sites', optional: false };
    const reflector = new Reflector({ client, resource, sink, log });
    reflector.start();
    await until(() => watches.mock.calls.length > 3);
    await client.json({ method: 'POST', path: SITES, body: { ...SITE, metadata: { name: 'late' } } });
    await until(() => sink.changed.mock.calls.length > 0);
    await reflector.close();
    expect([sink.listed.mock.calls.length, reflector.problem]).toEqual([1, undefined]);
  });
});
