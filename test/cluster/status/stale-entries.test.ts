import { expect, it } from '@jest/globals';
import { withoutStaleEntries } from '../../../src/cluster/status/stale-entries.js';

const conditions = (...types) => types.map((type) => ({ type, status: 'True' }));
const keyed = (key, values, fields = {}) =>
  Object.fromEntries(values.map((one) => [`k:${JSON.stringify({ [key]: one })}`, fields]));

it('removes the conditions that we no longer want at any depth, and keeps those of others', () => {
  const status = (...types) => ({
    conditions: conditions(...types),
    ports: [{ port: 80, conditions: conditions(...types) }],
  });
  const ours = { 'f:conditions': keyed('type', ['Ready', 'Degraded']) };
  const owned = { ...ours, 'f:ports': keyed('port', [80], ours) };

  expect(withoutStaleEntries(status('Ready', 'Degraded', 'Audited'), status('Ready'), owned)).toEqual(
    status('Ready', 'Audited'),
  );
  expect(withoutStaleEntries(status('Ready', 'Audited'), status('Ready'), owned)).toBeUndefined();
});

it('removes every unwanted entry of another keyed list, and leaves lists without keys to the apply', () => {
  const live = { features: [{ name: 'a' }, { name: 'b' }, { name: 'theirs' }], addresses: [{ value: 'old' }] };
  const owned = { 'f:features': keyed('name', ['a', 'b']), 'f:addresses': {} };
  expect(withoutStaleEntries(live, { features: [{ name: 'a' }], addresses: [] }, owned)).toEqual({
    features: [{ name: 'a' }],
  });
});
