import { expect, it } from '@jest/globals';
import { compareServedTraffic, compareTraffic } from '../../../src/render/traffic/compare.js';
import { declarationOf } from '../../../src/render/traffic/declaration.js';
import { NO_TRAFFIC, TrafficDraft } from '../../../src/render/traffic/traffic-index.js';

const KINDS = { watchedResources: [] };
const declare = (kind, record) => declarationOf(kind, 'paths\0ingresses\0shop\0web', record);
const route = (path, more) =>
  declare('route', { entryPoint: 'web', host: 'a.test', path, pathType: 'prefix', backends: [{ name: 'b' }], ...more });

/** The indexes before and after the backend of these routes moves to another Service. */
function move(routes) {
  const draft = new TrafficDraft(NO_TRAFFIC);
  const [old, next] = ['shop/old:80', 'shop/next:80'].map((service) => [declare('backend', { name: 'b', service })]);
  draft.install([], [...routes, ...old]);
  const before = draft.toIndex();
  draft.install(old, next);
  return [before, draft.toIndex()];
}

const paths = (count) => Array.from({ length: count }, (_, at) => route(`/${'a'.repeat(24)}${at}/`));

it('compares thousands of ordinary routes in a review', () => {
  expect(compareServedTraffic(KINDS, ...move(paths(3000)))).toHaveLength(3000);
});

it('stops a review early among costly regular expressions, but not a full comparison', () => {
  const costly = Array.from({ length: 10 }, (_, at) =>
    route('/', { pathType: 'regex', regex: { source: `/(.*)*(.*)*z${at}`, prefix: '/' }, backends: [] }),
  );
  const indexes = move([...costly, ...paths(60)]);
  expect(compareServedTraffic(KINDS, ...indexes).length).toBeLessThan(40);
  expect(compareTraffic(KINDS, ...indexes)).toHaveLength(60);
});

it('finds a removed route in a review that also adds more routes to a new entry point than it has steps', () => {
  const draft = new TrafficDraft(NO_TRAFFIC);
  const removed = route('/removed');
  draft.install([], [removed]);
  const before = draft.toIndex();
  const added = Array.from({ length: 100_000 }, (_, at) => ({
    ...removed,
    record: { ...removed.record, entryPoint: 'zone', path: `/${at}`, backends: [] },
  }));
  draft.install([removed], added);

  const changes = compareServedTraffic(KINDS, before, draft.toIndex());
  expect(changes).toMatchObject([{ requests: { entryPoint: 'web', path: '/removed' }, types: ['removed'] }]);
});
