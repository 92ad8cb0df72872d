// The plans of Ingresses and routes end where a real size limit does, whatever other tenants store.
import { describe, expect, it } from '@jest/globals';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { type CheckedCluster, withCheckedCluster } from './checked-cluster.js';
import { renderCluster, shippedWith } from './cluster.js';
import { SHARED_HOSTS } from './host-ownership/objects.js';
import { backendRef, deleted, gateway, gatewayClass, GATEWAY_GROUP, httpRoute } from './gateway-support.js';
import { longLabel, longName, times } from './largest-objects.js';

const LIMIT = shippedWith().render.maxInstanceBytes;

function createdIn(year: number, object: object): object {
  const { metadata } = object as { readonly metadata: object };
  return { ...object, metadata: { ...metadata, creationTimestamp: `${year}-01-01T00:00:00Z` } };
}

async function linesWith(cluster: CheckedCluster, file: string, part: string): Promise<string[]> {
  return (await cluster.file(file)).split(/(?<=\n)/).filter((line) => line.includes(part) && !line.startsWith('#'));
}

async function expectSameAsCold(cluster: CheckedCluster, objects: object[], file: string): Promise<void> {
  const cold = await renderCluster(objects, SHARED_HOSTS);
  expect((await cluster.file(file)) === cold.get(file)).toBe(true);
}

describe('an Ingress', () => {
  const host = longName('host');
  const COUNT = 3000;
  const withPaths = (namespace: string, last: string, annotations = {}): object => {
    const paths = [...times(COUNT, (index) => `/${String(index).padStart(80, '0')}`), last];
    const rules = [rule(host, ...paths.map((path) => ['Prefix', path, 'web'] as const))];
    return createdIn(namespace === 'b' ? 2020 : 2025, ingress(namespace, 'web', { rules }, annotations));
  };
  const base = [ingressClass, ...service('a', 'web', 8000)];

  it('can fill its part of paths.map to the last character, also while another tenant has its paths', async () => {
    await withCheckedCluster(
      base,
      async (cluster) => {
        const length = async () => (await linesWith(cluster, 'paths.map', ' a_web_')).join('').length;
        await cluster.store(withPaths('a', '/x'));
        const last = '/x' + 'x'.repeat(LIMIT - (await length()));
        const full = withPaths('a', last);
        const older = withPaths('b', '/x');
        const denial = { allowed: false, message: expect.stringContaining('spec.rules: the paths are too many') };
        expect(await cluster.review(withPaths('a', `${last}x`))).toMatchObject(denial);

        await cluster.store(older);
        expect(await cluster.review(withPaths('a', `${last}x`))).toMatchObject(denial);
        expect(await cluster.review(withPaths('a', last, { 'from-to-www-redirect': 'true' }))).toMatchObject(denial);
        await cluster.admit(full);
        expect(await linesWith(cluster, 'paths.map', ' a_web_')).toHaveLength(1);

        await cluster.store(deleted(older));
        expect(await length()).toBe(LIMIT);
        await expectSameAsCold(cluster, [...base, full], 'paths.map');
      },
      SHARED_HOSTS,
    );
  });

  it("is denied for solver paths that fit only while another tenant's are served", async () => {
    const paths = times(COUNT, (index) => `/.well-known/acme-challenge/${String(index).padStart(80, '0')}`);
    const rules = [
      rule(host, ['Prefix', '/', 'web'], ...paths.map((path) => ['Exact', path, 'cm-acme-http-solver-a'] as const)),
    ];
    const older = [paths.slice(0, COUNT / 2), paths.slice(COUNT / 2)].map((half, index) => {
      const spec = { rules: [rule(host, ...half.map((path) => ['Exact', path, 'web'] as const))] };
      return createdIn(2020, ingress('b', `web-${index}`, spec));
    });
    await withCheckedCluster(
      [...base, ...older],
      async (cluster) => {
        const solver = ingress('a', 'web', { rules });
        expect((await cluster.review(solver)).message).toContain('spec.rules: the paths are too many');
        // As after an upgrade from a release that admitted it.
        await cluster.store(solver);
        expect(await linesWith(cluster, 'paths.map', ' a_web_web_')).toHaveLength(1);
      },
      SHARED_HOSTS,
    );
  });
});

describe('an HTTPRoute on more listeners than fit', () => {
  const edge = (namespace: string, count: number): object =>
    gateway(
      namespace,
      'edge',
      times(count, (index) => ({ name: `l${index + 10}`, port: 1000 + index, protocol: 'HTTP' })),
    );
  const route = (namespace: string, name: string, pathLength: number, conditions = {}): object => {
    const matches = times(32, (index) => ({
      path: { value: `/${String(index).padStart(pathLength, '0')}` },
      ...conditions,
    }));
    const hostnames = times(4, (index) => `h${index}.test`);
    return createdIn(
      2025,
      httpRoute(namespace, name, { hostnames, rules: [{ matches, backendRefs: [backendRef('web')] }] }),
    );
  };

  it('fills httproutes.map, on the same listeners whether or not it wins its matches or has its Service', async () => {
    const large = route('a', 'large', 200);
    const older = createdIn(2020, route('a', 'older', 200));
    await withCheckedCluster([gatewayClass, edge('a', 1), older], async (cluster) => {
      const omission = () => JSON.stringify(cluster.status(large)).match(/served on listener l(\d+)/)?.[1];
      await cluster.admit(large);
      await cluster.store(edge('a', 64));
      const first = omission();
      await cluster.store(deleted(older), ...service('a', 'web', 8000));
      const { length } = (await linesWith(cluster, 'httproutes.map', 'route:a_large')).join('');
      const served = (await linesWith(cluster, 'httproutes.map', 'route:a_large')).length / 32;
      expect(length).toBeLessThanOrEqual(LIMIT);
      expect(length + length / served).toBeGreaterThan(LIMIT);
      expect([first, omission()]).toEqual(times(2, () => String(10 + Math.floor(served / 4))));
      await expectSameAsCold(
        cluster,
        [gatewayClass, edge('a', 64), large, ...service('a', 'web', 8000)],
        'httproutes.map',
      );
    });
  });

  it('fills the patterns of httproutes.map', async () => {
    const large = route('a', 'large', 2, { headers: [{ name: 'x', value: 'v'.repeat(40) }] });
    await withCheckedCluster([gatewayClass, edge('a', 64), large, ...service('a', 'web', 8000)], async (cluster) => {
      const lines = await linesWith(cluster, 'httproutes.map', 'route:a_large');
      const { length } = lines.filter((line) => line.startsWith('^')).join('');
      expect(length).toBeGreaterThan(0.97 * LIMIT);
      expect(JSON.stringify(cluster.status(large))).toContain('too large to be served on listener');
    });
  });

  it('is served in part if its claims are too long', async () => {
    const namespace = longLabel('a');
    const large = route(namespace, longName('large'), 2);
    await withCheckedCluster(
      [gatewayClass, edge(namespace, 1), ...service(namespace, 'web', 8000)],
      async (cluster) => {
        await cluster.admit(large);
        await cluster.store(edge(namespace, 64));
        expect((await linesWith(cluster, 'httproutes.map', 'route:')).length).toBeGreaterThan(2048);
        expect(JSON.stringify(cluster.status(large))).toContain('too large to be served on listener');
      },
    );
  });
});

it('a TLSRoute fills streams.map to the last line when an older one releases its hostnames', async () => {
  const listeners = times(8, (index) => ({
    name: `l${index}`,
    port: 1000 + index,
    protocol: 'TLS',
    tls: { mode: 'Passthrough' },
  }));
  const edge = gateway('a', longLabel('edge'), listeners);
  const route = (name: string, year: number): object =>
    createdIn(year, {
      apiVersion: `${GATEWAY_GROUP}/v1`,
      kind: 'TLSRoute',
      metadata: { namespace: 'a', name: name.padEnd(60, 'x') },
      spec: {
        parentRefs: [{ name: longLabel('edge') }],
        hostnames: times(1024, (index) => `${longLabel(`h${index}`)}.test`),
        rules: [{ backendRefs: [backendRef('web')] }],
      },
    });
  const large = route('large', 2025);
  const older = route('older', 2020);
  const base = [gatewayClass, edge, ...service('a', 'web', 8000)];
  await withCheckedCluster([...base, older, large], async (cluster) => {
    await cluster.store(deleted(older));
    const lines = await linesWith(cluster, 'streams.map', 'a_large');
    const { length } = lines.join('');
    expect(length).toBeLessThanOrEqual(LIMIT);
    expect(length + (lines.at(-1)?.length ?? 0)).toBeGreaterThan(LIMIT);
    await expectSameAsCold(cluster, [...base, large], 'streams.map');
  });
});
