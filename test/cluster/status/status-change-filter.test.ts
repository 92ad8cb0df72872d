import { expect, it } from '@jest/globals';
import { StatusChangeFilter } from '../../../src/cluster/status/status-change-filter.js';
import type { ObjectChange } from '../../../src/render/protocol/objects.js';

function site(version: number, spec = 'first'): ObjectChange {
  const metadata = { resourceVersion: String(version), managedFields: [version] };
  return {
    alias: 'sites',
    namespace: 'shop',
    name: 'a',
    text: JSON.stringify({ metadata, spec, status: { version } }),
  };
}

function listedFilter(ignored: string): StatusChangeFilter {
  const filter = new StatusChangeFilter([{ alias: 'sites', ignoreFields: [ignored] }]);
  filter.listed({ alias: 'sites' }, [site(1)]);
  return filter;
}

it('drops only changes of the status', () => {
  const relevant = [site(3, 'second'), site(4), { ...site(5), text: undefined }, site(6)];
  expect(listedFilter('$.status').filter([site(2), ...relevant, site(7)])).toEqual(relevant);
});

it('passes a status that templates can read', () => {
  expect(listedFilter('$.status.conditions').filter([site(2)])).toEqual([site(2)]);
});

it('passes an object that the last list did not have', () => {
  const filter = listedFilter('$.status');
  filter.listed({ alias: 'sites', namespace: 'shop' }, []);
  expect(filter.filter([site(2)])).toEqual([site(2)]);
});
