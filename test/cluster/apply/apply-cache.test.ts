import { expect, it } from '@jest/globals';
import pino from 'pino';
import { ApplyCache } from '../../../src/cluster/apply/apply-cache.js';
import { ResourceApplier } from '../../../src/cluster/apply/resource-applier.js';
import { ApiError } from '../../../src/cluster/client/api-error.js';
import { AppliedObjectsApi } from './applied-objects-api.js';

const KIND = { apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' };
const pathOf = (name) => `/api/v1/namespaces/own/configmaps/${name}`;

/** Applies a and b once. Only a is watched. */
async function applied(resyncMs = 600_000) {
  const api = new AppliedObjectsApi();
  const cache = new ApplyCache({ watchedResources: [{ ...KIND, alias: 'maps' }], apply: { kinds: [KIND], resyncMs } });
  const log = pino({ enabled: false });
  const applier = new ResourceApplier({ client: api, namespace: 'own', conflicts: 'report', log, cache });
  const apply = async (value = 'one') => {
    const resources = ['a', 'b'].map((name) => {
      const text = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { value } });
      return { ...KIND, namespace: undefined, name, text, from: name, sensitive: false };
    });
    api.calls.length = 0;
    const result = await applier.apply(resources, new AbortController().signal);
    const patches = api.calls.filter((call) => call.startsWith('PATCH')).map((call) => call.split('/')[1]);
    return { ...result, patched: [...new Set(patches)].sort() };
  };
  const watch = () =>
    cache.changed([{ alias: 'maps', namespace: 'own', name: 'a', text: JSON.stringify(api.objects.get(pathOf('a'))) }]);
  await apply();
  watch();
  return { api, cache, apply, watch };
}

it('skips an unchanged object only if it is watched, and counts it as applied', async () => {
  const { apply } = await applied();
  expect(await apply()).toEqual({ applied: 2, pruned: 0, failures: [], patched: ['b'] });
});

it('applies a changed render, until the watch has confirmed it', async () => {
  const { apply, watch } = await applied();
  expect((await apply('two')).patched).toEqual(['a', 'b']);
  expect((await apply('two')).patched).toEqual(['a', 'b']);
  watch();
  expect((await apply('two')).patched).toEqual(['b']);
});

it.each([
  ['edited', (api, held) => api.make(pathOf('a'), held.metadata)],
  ['deleted', (api) => api.objects.delete(pathOf('a'))],
])('repairs an object that another client has %s', async (_, drift) => {
  const { api, apply, watch } = await applied();
  drift(api, api.objects.get(pathOf('a')));
  watch();
  expect((await apply()).failures).toEqual([]);
  expect(api.objects.get(pathOf('a')).data).toEqual({ value: 'one' });
});

it('applies an object that a new list lacks', async () => {
  const { cache, apply } = await applied();
  cache.listed({ alias: 'maps' }, []);
  expect((await apply()).patched).toEqual(['a', 'b']);
});

it('applies everything after the resync period', async () => {
  const { apply } = await applied(0);
  expect((await apply()).patched).toEqual(['a', 'b']);
});

it('reverts a write whose response was an error, before the watch shows it', async () => {
  const { api, apply } = await applied();
  api.after = (title) => {
    if (title === 'PATCH configmaps/a') throw new ApiError(400, 'lost');
  };
  expect((await apply('two')).failures).toHaveLength(1);
  api.after = () => undefined;
  await apply('one');
  expect(api.objects.get(pathOf('a')).data).toEqual({ value: 'one' });
});
