import { expect, it } from '@jest/globals';
import { Random } from '../fuzz/random.js';
import { compatibleClassNamed, ingress, ingressClass, rule, service } from '../support/objects.js';
import { deleted, openCluster } from './cluster.js';

const HOSTS = ['a.test', 'b.test'];
const NAMESPACES = ['shop', 'blog'];
const EXPRESSIONS = ['/', '/a', '/a/', '/A', '/ab', '/a/b', '/z(.*)', '/(.*)', '/a(/|$)(.*)', '/a/?(.*)', '/a/b(/.*)?'];
const SETTINGS = { hostOwnership: { mode: 'none' } };
const base = [ingressClass, compatibleClassNamed('nginx'), ...NAMESPACES.flatMap((one) => service(one, 'web', 8000))];
const REGEX = { 'use-regex': 'true' };

const stamped = (age: number) => ({
  creationTimestamp: new Date(Date.UTC(2025, 0, 1, age)).toISOString().replace('.000', ''),
});

function randomIngress(random: Random): object {
  const age = random.int(8);
  const isRegex = random.chance(75);
  const path = () => ['ImplementationSpecific', isRegex ? random.pick(EXPRESSIONS) : '/', 'web'];
  const rules = [rule(random.pick(HOSTS), path(), path()), rule(random.pick(HOSTS), path())];
  const spec = { ingressClassName: random.pick(['haproxy', 'nginx']), rules };
  return ingress(NAMESPACES[age % 2], `site-${age}`, spec, isRegex ? REGEX : {}, stamped(age));
}

// A very long prefix makes the oldest Ingress write the whole table.
it('gives a host the same keys, whether its Ingresses claim them or one writes them all', async () => {
  const withPath = (length: number) => {
    const rules = HOSTS.map((host) => rule(host, ['ImplementationSpecific', `/${'x'.repeat(length)}`, 'web']));
    return ingress('shop', 'last', { rules }, REGEX, stamped(9));
  };
  const clusters = await Promise.all([3, 150].map((length) => openCluster([...base, withPath(length)], SETTINGS)));
  const random = new Random(1);
  const seen = new Set<string>();
  for (let step = 0; step < 120; step++) {
    const object = randomIngress(random);
    const change = random.chance(25) ? deleted(object) : object;
    const [claimed, table] = await Promise.all(
      clusters.map(async (cluster) => {
        await cluster.store(change);
        return (await cluster.files())
          .get('paths.map')
          .match(/^~[^/]+\/(?!xxx).*/gm)
          ?.sort();
      }),
    );
    expect(claimed).toEqual(table);
    for (const line of claimed ?? []) seen.add(line);
  }
  expect(clusters.flatMap(({ world }) => world.runtime.coordinator.quarantined)).toEqual([]);
  await Promise.all(clusters.map((cluster) => cluster.close()));
  expect(seen.size).toBeGreaterThan(80);
});
