import { beforeAll, expect, it } from '@jest/globals';
import { deleted, openCluster } from '../../controller/cluster.js';
import { gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from '../../controller/gateway-objects.js';
import { SHARED_HOSTS } from '../../controller/host-ownership/objects.js';
import { ingress, ingressClass, rule, service } from '../../support/objects.js';
import { drain } from '../../tools/live/reported-view.js';

const site = (namespace, name, annotations = {}, host = `${name}.test`, metadata = {}) =>
  ingress(namespace, name, { rules: [rule(host, ['Prefix', '/', 'web'])] }, annotations, metadata);
const pods = (...addresses) => ({
  ...service('shop', 'web', 8080)[1],
  endpoints: addresses.map((address) => ({ addresses: [address] })),
});
const many = Array.from({ length: 130 }, (_, at) => site('large', `site-${at}`));
const parts = new Map();
let cluster;

/** The parts whose content differs afterwards. */
async function changedBy(...objects) {
  const { host } = cluster.world.runtime;
  await cluster.store(...objects);
  await host.request('markReports', null);
  return (await drain(host, parts)).changed.sort();
}

beforeAll(async () => {
  const services = ['shop', 'blog', 'large'].flatMap((namespace) => service(namespace, 'web', 8080));
  cluster = await openCluster([ingressClass, gatewayClass, ...services, site('blog', 'news')], SHARED_HOSTS);
  await changedBy(site('shop', 'web'));
});

it('changes no part for endpoints, unless a state changes', async () => {
  expect(await changedBy(pods('10.0.0.1', '10.0.0.2'))).toEqual([]);
  expect(await changedBy(pods('10.0.0.3'))).toEqual([]);
  expect(await changedBy(pods())).toEqual(['shop 0']);
  expect(parts.get('shop 0').content.counts).toEqual({ routes: 1, problems: 1 });
  expect(await changedBy(pods('10.0.0.4'))).toEqual(['shop 0']);
});

it('changes the part of a namespace whose route another one takes, and names that only in the full copy', async () => {
  const older = site('shop', 'rival', {}, 'news.test', { creationTimestamp: '2001-01-01T00:00:00Z' });
  expect(await changedBy(older)).toEqual(['blog 0', 'shop 0']);
  const { routes, fullRoutes, traffic } = parts.get('blog 0').content;
  expect(fullRoutes).toContain('Ingress shop/rival');
  expect(routes + traffic).not.toMatch(/shop|rival/);
  expect(await changedBy(deleted(older))).toEqual(['blog 0', 'shop 0']);
  expect(parts.get('blog 0').content.fullRoutes).toBeUndefined();
});

it('splits a large namespace, changes one part for one object, and joins it again', async () => {
  expect(await changedBy(...many)).toEqual(['large 0', 'large 1', 'large 2', 'large 3']);
  expect(await changedBy(site('large', 'site-7', { 'timeout-server': '9s' }))).toHaveLength(1);
  await changedBy(...many.slice(10).map(deleted));
  const left = [...parts.values()].filter(({ namespace }) => namespace === 'large');
  expect(left).toMatchObject([{ part: 0, parts: 1, content: { counts: { routes: 10 } } }]);
  await changedBy(...many.slice(0, 10).map(deleted));
  expect(parts.has('large 0')).toBe(false);
});

it('has no value of an access rule or a condition', async () => {
  const matches = [
    { headers: [{ name: 'x-key', value: 'hunter2' }], queryParams: [{ name: 'key', value: 'opensesame' }] },
  ];
  await changedBy(
    site('shop', 'office', { 'allow-source-range': '198.51.100.0/24', 'deny-source-range': '198.51.100.7' }),
    gateway('shop', 'edge'),
    httpRoute('shop', 'keyed', { rules: [{ ...prefixRule('/', 'web'), matches }] }),
  );
  const text = JSON.stringify(parts.get('shop 0'));
  expect(text).toMatch(/deny list[^]*x-key|x-key[^]*deny list/);
  expect(text).not.toMatch(/198\.51|hunter2|opensesame/);
});

it('leaves out the routes of an object with many paths and a long list, and keeps those of its neighbour', async () => {
  const ranges = Array.from({ length: 3000 }, (_, at) => `10.${at >> 8}.${at & 255}.0/24`);
  const annotations = { 'allow-source-range': ranges.join(',') };
  const paths = Array.from({ length: 300 }, (_, at) => ['Prefix', `/p${at}`, 'web']);
  await changedBy(
    ingress('large', 'wide', { rules: [rule('wide.test', ...paths)] }, annotations),
    site('large', 'narrow', annotations),
  );
  const { routes, traffic } = parts.get('large 0').content;
  const { objects } = JSON.parse(routes);
  expect(objects.find(({ name }) => name === 'wide')).toMatchObject({ isTooLarge: true, routes: [] });
  expect(objects.find(({ name }) => name === 'narrow').routes).toHaveLength(1);
  expect(routes.length + traffic.length).toBeLessThan(1_000_000);
});

it('limits a part of many large objects', async () => {
  const ranges = Array.from({ length: 3000 }, (_, at) => `10.${at >> 8}.${at & 255}.0/24`).join(',');
  await changedBy(
    ...Array.from({ length: 50 }, (_, at) => site('blog', `long-${at}`, { 'allow-source-range': ranges })),
  );
  const { objects } = JSON.parse(parts.get('blog 0').content.routes);
  const [omitted, reported] = [true, undefined].map((flag) => objects.filter(({ isTooLarge }) => isTooLarge === flag));
  expect(omitted.length).toBeGreaterThan(0);
  expect(omitted.flatMap(({ routes }) => routes)).toEqual([]);
  expect(reported.length).toBeGreaterThan(30);
  expect(reported.map(({ name }) => name)).toContain('news');
});

it('changes the part of a route for any host when another namespace brings it requests', async () => {
  const listeners = [{ ...HTTP_LISTENER, allowedRoutes: { namespaces: { from: 'All' } } }];
  const parentRefs = [{ namespace: 'infra', name: 'edge' }];
  const objects = [
    ...[ingressClass, gatewayClass, gateway('infra', 'edge', listeners)],
    ...['shop', 'blog'].flatMap((namespace) => service(namespace, 'web', 8080)),
    ingress('shop', 'rest', { rules: [rule(undefined, ['Prefix', '/', 'web'])] }),
    httpRoute('shop', 'any', { parentRefs, rules: [prefixRule('/status', 'web')] }),
  ];
  const shared = await openCluster(objects, { sharedGateway: 'infra/edge' });
  const own = new Map();
  const isShadowedWith = async (path) => {
    await shared.store(
      httpRoute('blog', 'news', { parentRefs, hostnames: ['news.test'], rules: [prefixRule(path, 'web')] }),
    );
    await shared.world.runtime.host.request('markReports', null);
    await drain(shared.world.runtime.host, own);
    return own.get('shop 0').content.routes.includes('"shadowed"');
  };
  expect([await isShadowedWith('/'), await isShadowedWith('/news'), await isShadowedWith('/')]).toEqual([
    true,
    false,
    true,
  ]);
});
