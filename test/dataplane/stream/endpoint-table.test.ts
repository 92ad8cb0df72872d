import { afterEach, expect, it, jest } from '@jest/globals';
import { EndpointIndex, unpackEndpoints } from '../../../src/dataplane/stream/endpoint-table.js';
import { sliceChange } from './stream-site.js';

afterEach(() => jest.restoreAllMocks());

const pod = (address, conditions) => ({ addresses: [address], conditions });

async function tableOf(index) {
  const table = await unpackEndpoints(await index.packed());
  return Object.fromEntries([...table].map(([key, addresses]) => [key, [...addresses].join()]));
}

it("has the addresses that serve, from all of a Service's slices", async () => {
  const index = new EndpointIndex('endpointslices');
  index.changed([
    sliceChange('shop', 'web', [pod('ready', { ready: true }), pod('unready', { ready: false, serving: false })]),
    sliceChange('shop', 'web', [pod('draining', { ready: false, serving: true }), pod('plain')], 'web-2'),
    sliceChange('shop', 'empty', null),
    { ...sliceChange('shop', 'other', [pod('other')]), alias: 'services' },
  ]);
  const addresses = 'ready,draining,plain';
  expect(await tableOf(index)).toEqual({ shop: addresses, 'shop/web': addresses, 'shop/empty': '' });
});

it('forgets what is deleted or no longer listed, and changes its version only then', async () => {
  let now = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => (now += 1_000));
  const index = new EndpointIndex('endpointslices');
  const slices = ['shop', 'shop-2', 'blog'].map((namespace) => sliceChange(namespace, 'web', [pod('a')]));
  index.changed(slices);
  const version = index.version();
  await index.packed();
  index.changed(slices);
  expect(index.version()).toBe(version);

  index.listed({ alias: 'endpointslices', namespace: 'shop' }, []);
  index.changed([{ ...slices[2], text: undefined }]);
  expect(index.version()).not.toBe(version);
  expect(await tableOf(index)).toEqual({ 'shop-2': 'a', 'shop-2/web': 'a' });
});
