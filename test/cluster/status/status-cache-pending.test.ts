import { expect, it } from '@jest/globals';
import { StatusCache } from '../../../src/cluster/status/status-cache.js';
import { refKey } from '../../../src/render/protocol/keys.js';

it('marks as deployed only the acceptances that the proxies have reached', () => {
  const cache = new StatusCache();
  const patch = JSON.stringify({ deployed: { ready: true } });
  const keys = ['a', 'b'].flatMap((name) => {
    const statuses = [{ alias: 'sites', namespace: 'shop', name, patch }];
    return cache.accepted({ whole: false, statuses, events: [] }, [], false);
  });
  cache.deployed(1);
  expect(keys.map((key) => cache.wanted(key))).toEqual([{ ready: true }, 'leave']);
  cache.deployed();
  expect(keys.map((key) => cache.wanted(key))).toEqual([{ ready: true }, { ready: true }]);
});

const GATEWAY = { alias: 'gateways', namespace: 'shop', name: 'edge' };

/** Accepts a render that gives the Gateway this number of routes. */
function accept(cache: StatusCache, routes: number, awaitsResources = false): void {
  const patch = JSON.stringify({ rendered: { pending: true }, deployed: { routes }, deployFailed: { failed: true } });
  cache.accepted({ whole: false, statuses: [{ ...GATEWAY, patch }], events: [] }, [], awaitsResources);
}

it('goes back to the rendered variant only for a new generation', () => {
  let generation = 1;
  const cache = new StatusCache(() => generation);
  accept(cache, 0);
  cache.deployed();
  accept(cache, 1);
  expect(cache.wanted(refKey(GATEWAY))).toEqual({ routes: 0 });
  generation++;
  accept(cache, 2);
  expect(cache.wanted(refKey(GATEWAY))).toEqual({ pending: true });
});

it('advances a status that every render changes while the proxies stay behind', () => {
  const cache = new StatusCache(() => 1);
  accept(cache, 0, true);
  cache.deployed();
  for (let routes = 1; routes < 5; routes++) {
    accept(cache, routes, true);
    cache.deployed(1);
    expect(cache.wanted(refKey(GATEWAY))).toEqual({ routes: routes - 1 });
  }
});

it('gives deployFailed while a resource of the object is not applied', () => {
  const cache = new StatusCache();
  accept(cache, 0, true);
  cache.notApplied([GATEWAY]);
  cache.deployed();
  expect(cache.wanted(refKey(GATEWAY))).toEqual({ failed: true });
  expect(cache.notApplied([]).map((key) => cache.wanted(key))).toEqual([{ routes: 0 }]);
});

it('fills in the generation that failed where the template asks for it', () => {
  const cache = new StatusCache(() => 7);
  const patch = JSON.stringify({
    renderFailed: { conditions: [{ observedGeneration: 6 }, { observedGeneration: null }] },
  });
  cache.accepted({ whole: false, statuses: [{ ...GATEWAY, patch }], events: [] }, [GATEWAY], false);
  cache.deployed();
  expect(cache.wanted(refKey(GATEWAY))).toEqual({ conditions: [{ observedGeneration: 6 }, { observedGeneration: 7 }] });
});
