// What reviews, statuses and settings make of an internal class.
import { describe, expect, it } from '@jest/globals';
import { ingress, ingressClass, rule, service } from '../../support/objects.js';
import { openCluster, renderCluster } from '../cluster.js';
import { INTERNAL, internalAt, internalClass } from './objects.js';

const SETTINGS = {
  publishedAddresses: [{ ip: '203.0.113.1' }],
  ...internalAt(12_000, 12_001, { publishedAddresses: [{ ip: '10.0.0.1' }] }),
};
const base = [ingressClass, internalClass, ...service('shop', 'web', 8000), ...service('blog', 'web', 8000)];
const site = (name: string, spec = {}, annotations = {}, namespace = 'shop') =>
  ingress(namespace, name, { rules: [rule('wiki.test', ['Prefix', '/', 'web'])], ...spec }, annotations);
const INTERNAL_PATHS = 'extraIngressClasses/internal/paths.map';

describe('a review', () => {
  const review = async (stored: object[], object: object, settings: object = SETTINGS) => {
    const cluster = await openCluster([...base, ...stored], settings);
    const { message, warnings } = await cluster.review(object);
    await cluster.close();
    return [message, ...warnings].filter(Boolean);
  };

  it('warns of a move to a public class, and of no other move', async () => {
    expect(await review([site('wiki', INTERNAL)], site('wiki'))).toEqual([
      'Ingress shop/wiki: wiki.test/ will be exposed at a public address; it was only on IngressClass internal',
    ]);
    expect(await review([site('wiki')], site('wiki', INTERNAL))).toEqual([]);
    expect(
      await review([site('wiki', INTERNAL)], site('wiki'), internalAt(12_000, 12_001, { internal: false })),
    ).toEqual([]);
  });

  it('finds no conflict between the same path in two classes', async () => {
    expect(await review([site('public')], site('wiki', INTERNAL, { 'allow-source-range': '10.0.0.0/8' }))).toEqual([]);
    expect(await review([site('older', INTERNAL)], site('wiki', INTERNAL))).not.toEqual([]);
  });

  it('keeps an internal host from another namespace in every class', async () => {
    expect((await review([site('wiki', INTERNAL)], site('thief', {}, {}, 'blog'))).join()).toMatch(/wiki\.test.*shop/);
  });

  it('warns of a misspelt class', async () => {
    expect((await review([], site('wiki', { ingressClassName: 'internl' }))).join()).toContain('"internl" not found');
  });
});

it('gives each Ingress the address of its class', async () => {
  const objects = [site('public'), site('wiki', INTERNAL)];
  const cluster = await openCluster([...base, ...objects], SETTINGS);
  const addresses = objects.map((one) => JSON.stringify(cluster.status(one)).match(/\d+\.\d+\.\d+\.\d+/)?.[0]);
  await cluster.close();
  expect(addresses).toEqual(['203.0.113.1', '10.0.0.1']);
});

it('serves an internal Ingress nowhere without the setting, as after a rollback', async () => {
  const files = await renderCluster([...base, site('wiki', INTERNAL)]);
  expect([...files].filter(([, text]) => text.includes('wiki.test'))).toEqual([]);
});

it('does not keep the public revision of an Ingress that becomes internal with a fault', async () => {
  const cluster = await openCluster([...base, site('wiki')], SETTINGS);
  await cluster.store(site('wiki', {}, { 'timeout-server': 'soon' }));
  expect((await cluster.files()).get('paths.map')).toContain('wiki.test');
  await cluster.store(site('wiki', INTERNAL, { 'timeout-server': 'soon' }));
  const files = await cluster.files();
  await cluster.close();
  expect(files.get('paths.map')).not.toContain('wiki.test');
});

it('changes no map or list of the main address when a class is added', async () => {
  const objects = [...base, site('public')];
  const before = await renderCluster(objects, { publishedAddresses: SETTINGS.publishedAddresses });
  const after = await renderCluster([...objects, site('wiki', INTERNAL)], SETTINGS);
  const changed = [...before].flatMap(([name, text]) => (after.get(name) === text ? [] : name));
  expect(changed).toEqual(['haproxy.cfg', 'host-delegates.yaml']);
  expect(after.get(INTERNAL_PATHS)).toContain('shop_wiki_web_80');
});

it('takes over a class with another controller', async () => {
  const old = { ...internalClass, spec: { controller: 'k8s.io/internal-ingress-nginx' } };
  const files = await renderCluster([...base, old, site('wiki', INTERNAL)], internalAt(12_000, 12_001, old.spec));
  expect(files.get(INTERNAL_PATHS)).toContain('wiki.test');
  expect(files.get('paths.map')).not.toContain('wiki.test');
});

it.each([
  ['the main address has that port', internalAt(8080, 12_001)],
  ['the class internal has that port', internalAt(12_000, 12_000)],
  ['another address has it', internalAt(12_000, 12_001, { controller: ingressClass.spec.controller })],
  ['a Gateway has one address', { sharedGateway: 'a/b', ...internalAt(12_000, 12_001, { sharedGateway: 'a/b' }) }],
])('refuses settings that would join two addresses: %s', async (cause, settings) => {
  await expect(renderCluster(base, settings)).rejects.toThrow(cause);
});
