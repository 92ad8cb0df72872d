import { expect, it } from '@jest/globals';

import { gateway, gatewayClass, httpRoute, openCluster, prefixRule } from './gateway-support.js';
import { service } from '../support/objects.js';

function route(host: string, index: number, backend = 'web'): object {
  const byHeader = { matches: [{ headers: [{ name: 'x-tenant', value: `${index}` }] }] };
  const rules = [prefixRule(`/${index}/${backend}`, backend), prefixRule('/', backend, byHeader)];
  return httpRoute('a', `${host}-${index}`, { hostnames: [`${host}.test`], rules });
}

/** Two routes for each number: one on its own hostname, and one on the hostname that all share. */
const pair = (index: number, backend?: string): object[] =>
  [`own${index}`, 'shared'].map((host) => route(host, index, backend));
const pairs = (count: number): object[] => Array.from({ length: count }, (_, index) => pair(index)).flat();

it('executes as many instances with 200 routes as with 20, and keeps the check scoped', async () => {
  const services = [...service('a', 'web', 8001), ...service('a', 'next', 8002)];
  const cluster = await openCluster([gatewayClass, gateway('a', 'edge'), ...services, ...pairs(10)], {
    gateway: { staticAddresses: ['192.0.2.0/24'], service: { selector: { app: 'haproxy' } } },
  });
  const measure = async (): Promise<number[]> => {
    const counts: number[] = [];
    for (const object of [...pair(0, 'next'), ...pair(999)]) {
      counts.push((await cluster.review(object)).executed);
      const record = cluster.world.records.at(-1);
      expect(record).toMatchObject({ message: '', checkScope: 'change' });
      // A new path takes precedence over the header matches of the shared hostname.
      expect(record.warnings.filter((warning) => !/ loses? /.test(warning))).toEqual([]);
    }
    const annotated = gateway('a', 'edge', undefined, {}, { annotations: { note: 'x' } });
    const moved = gateway('a', 'edge', undefined, { addresses: [{ value: '192.0.2.7' }] }, { generation: 2 });
    for (const object of [annotated, moved]) counts.push((await cluster.review(object)).executed);
    return counts;
  };
  const small = await measure();
  await cluster.store(...pairs(100));
  expect((await cluster.files()).get('httproutes.map')?.match(/^=own\d+/gm)).toHaveLength(100);
  expect(await measure()).toEqual(small);
  // The oldest route hands its shared backend over, and an added route also updates attachedRoutes.
  expect(small.slice(0, 4)).toEqual([8, 7, 8, 8]);
}, 60_000);
