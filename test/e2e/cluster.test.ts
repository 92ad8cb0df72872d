import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { pino } from 'pino';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { KubeCluster } from '../../src/cluster/watch/kube-cluster.js';
import type { WatchedResource } from '../../src/config/render-config.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { until } from '../support/until.js';
import { ingress } from './shop.js';
import { registerWebhook, webhookOf } from './webhook.js';

describe('against a real kube-apiserver', () => {
  let plane: ControlPlane;
  let scratch: Scratch;
  let server: ServeProcess;

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    createShop(plane);
  });

  afterAll(() => plane.stop());

  beforeEach(async () => {
    scratch = makeScratch('rg-cluster-');
    const output = join(scratch.path, 'out');
    const args = ['--kubeconfig', plane.kubeconfig, '--api-timeout', '2'];
    server = await startServe({ config: SHIPPED_CONFIG, output, args });
    await server.published();
    registerWebhook(plane, webhookOf(server));
  });

  afterEach(async () => {
    plane.mustKubectl(['delete', 'validatingwebhookconfiguration', 'rendergate', '--ignore-not-found']);
    await server.stop();
    scratch.remove();
  });

  const file = (name: string): string => readFileSync(join(server.current, name), 'utf8');
  const apply = (...items: readonly object[]): { readonly code: number; readonly text: string } =>
    plane.kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));

  it('publishes what the API server holds', () => {
    expect(file('hosts.map')).toContain('stored.example.com');
    expect(file('haproxy.cfg')).toContain('192.0.2.10');
  });

  it('admits a good Ingress, which the watch then brings into the output', async () => {
    const { code, text } = apply(ingress('fresh', { host: 'fresh.example.com' }));
    expect([code, text]).toEqual([0, expect.stringContaining('ingress.networking.k8s.io/fresh created')]);
    await until(() => file('hosts.map').includes('fresh.example.com'));
    plane.mustKubectl(['delete', 'ingress', 'fresh', '-n', 'shop']);
    await until(() => !file('hosts.map').includes('fresh.example.com'));
  });

  it('refuses what the checker refuses, with cause, effect and fix for whoever typed kubectl', () => {
    const slow = ingress('slow', { annotations: { 'rendergate.dev/timeout-server': '5 parsecs' } });
    const { code, text } = apply(slow);
    expect(code).toBe(1);
    expect(text).toContain('admission webhook "validate.rendergate.dev" denied the request');
    expect(text).toContain('metadata.annotations["rendergate.dev/timeout-server"]');
    expect(text).toContain('effect:');
    expect(text).toContain('fix:');
    expect(plane.kubectl(['get', 'ingress', 'slow', '-n', 'shop']).code).toBe(1);
  });

  it('follows on after the API server was killed and has come back', async () => {
    await plane.restartApiserver();
    const renamed = apply(ingress('stored', { host: 'after.example.com' }));
    expect(renamed.code).toBe(0);
    await until(() => file('hosts.map').includes('after.example.com'));
    expect(apply(ingress('stored', { host: 'stored.example.com' })).code).toBe(0);
    await until(() => file('hosts.map').includes('stored.example.com'));
  });

  it('follows on after etcd was restored from a backup, whose revisions lie before those that it has seen', async () => {
    const client = new ApiClient({ kubeconfig: plane.kubeconfig });
    const maps = { alias: 'maps', apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps', namespaces: ['shop'] };
    const watched: WatchedResource = { ...maps, indexBy: [], review: false, optional: false, ignoreFields: [] };
    const cluster = new KubeCluster(client, [watched]);
    let seen: ReadonlySet<string> = new Set();
    await cluster.watch(pino({ enabled: false }), {
      listed: (_, changes) => (seen = new Set(changes.map(({ name }) => name))),
      changed: (changes) => (seen = new Set([...seen, ...changes.map(({ name }) => name)])),
    });
    const create = (...names: readonly string[]): unknown =>
      apply(...names.map((name) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'shop' } })));
    await plane.backUp();
    // Revisions that the restored server does not reach while this test runs.
    create('lost', ...Array.from({ length: 300 }, (_, at) => `filler-${at}`));
    await until(() => seen.has('lost') && seen.has('filler-299'));
    await plane.restore();
    await until(() => !seen.has('lost'));
    create('later');
    await until(() => seen.has('later'));
    await cluster.close();
    await client.close();
  });
});
