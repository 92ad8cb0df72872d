import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { service } from '../../support/objects.js';
import { deleted, type GatewayCluster, openCluster, renderCluster } from '../cluster.js';
import { FIRST, PLATFORM, route, site } from './objects.js';

const NAMESPACES = ['a', 'b', 'c'];
const BASE = [...PLATFORM, ...NAMESPACES.flatMap((namespace) => service(namespace, 'web'))];
const step = fc.record({
  namespace: fc.constantFrom(...NAMESPACES),
  name: fc.constantFrom('ingress-1', 'ingress-2', 'route'),
  hosts: fc.subarray(['x.test', 'y.test', 'x.eu.test', '*.eu.test', '*.test', 'other.example'], { maxLength: 2 }),
  isReviewed: fc.boolean(),
});

/** Each "NAMESPACE HOST" that has a line in a map. Every object has its own path, so none loses to another. */
async function served(cluster: GatewayCluster): Promise<string[]> {
  const files = await cluster.files();
  const ofIngresses = [...(files.get('paths.map') ?? '').matchAll(/^([^/#\s]+)\/(\w)-/gm)].map(
    ([, host, owner]) => `${owner} ${host}`,
  );
  const ofRoutes = [...(files.get('httproutes.map') ?? '').matchAll(/^(=?)([\w.]+)@[^/]+\/(\w)-/gm)].map(
    ([, exact, host, owner]) => `${owner} ${exact ? '' : '*.'}${host}`,
  );
  return [...ofIngresses, ...ofRoutes];
}

const includes = (wide: string, host: string) => wide === host || (wide[0] === '*' && host.endsWith(wide.slice(1)));

it('never serves a host for two namespaces, and lets no change take one from another', async () => {
  const cluster = await openCluster(BASE, FIRST);
  let denied = 0;
  let compared = 0;
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 8, maxLength: 12 }), async (steps) => {
      const stored = new Map<string, { created: number; object: object }>();
      for (const [second, { namespace, name, hosts, isReviewed }] of steps.entries()) {
        const title = `${namespace}/${name}`;
        const path = `/${namespace}-${name}`;
        const created = stored.get(title)?.created ?? second;
        const object =
          name === 'route'
            ? route(title, created, hosts, path)
            : site(
                title,
                created,
                hosts.map((host) => host + path),
              );
        if (isReviewed && !(await cluster.review(object)).allowed) {
          denied++;
          continue;
        }
        const others = (await served(cluster)).filter((entry) => !entry.startsWith(namespace));
        stored.set(title, { created, object });
        await cluster.store(object);
        const entries = await served(cluster);
        expect(entries).toEqual(expect.arrayContaining(others));
        const shared = entries.filter((one) =>
          entries.some((other) => one[0] !== other[0] && includes(one.slice(2), other.slice(2))),
        );
        expect(shared).toEqual([]);
      }
      const objects = [...stored.values()].map(({ object }) => object);
      if (cluster.world.runtime.coordinator.quarantined.length === 0) {
        compared++;
        expect(await cluster.files()).toEqual(await renderCluster([...BASE, ...objects], FIRST));
      }
      await cluster.store(...objects.map(deleted));
    }),
    { numRuns: Number(process.env['OWNERSHIP_RUNS'] ?? 25), endOnFailure: true },
  );
  expect(Math.min(denied, compared)).toBeGreaterThan(0);
}, 300_000);
