import { expect, it } from '@jest/globals';
import { indirectRequests } from '../../../src/render/traffic/affected-requests.js';
import { compareServedTraffic, compareTraffic } from '../../../src/render/traffic/compare.js';
import { declarationOf } from '../../../src/render/traffic/declaration.js';
import { reportOf } from '../../../src/render/traffic/impact.js';
import { Router } from '../../../src/render/traffic/router.js';
import { traceRequest } from '../../../src/render/traffic/trace-request.js';
import { diffOf, NO_TRAFFIC, TrafficDraft } from '../../../src/render/traffic/traffic-index.js';
import { runToEnd } from '../../../src/util/pausable.js';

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

const compareInReview = (was, is) => runToEnd(compareServedTraffic(KINDS, diffOf(was, is)));
const paths = (count) => Array.from({ length: count }, (_, at) => route(`/${'a'.repeat(24)}${at}/`));

it('compares thousands of ordinary routes in a review', () => {
  const { found, isComplete } = compareInReview(...move(paths(3000)));
  expect(found).toHaveLength(3000);
  expect(isComplete).toBe(true);
});

it('stops a review early among costly regular expressions, but not a full comparison', () => {
  const costly = Array.from({ length: 10 }, (_, at) =>
    route('/', { pathType: 'regex', regex: { source: `/(.*)*(.*)*z${at}`, prefix: '/' }, backends: [] }),
  );
  const indexes = move([...costly, ...paths(60)]);
  const { found, isComplete } = compareInReview(...indexes);
  expect(found.length).toBeLessThan(40);
  expect(isComplete).toBe(false);
  expect(compareTraffic(KINDS, diffOf(...indexes))).toHaveLength(60);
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

  const changes = compareInReview(before, draft.toIndex()).found;
  expect(changes).toMatchObject([{ requests: { entryPoint: 'web', path: '/removed' }, types: ['removed'] }]);
});

function changesBetween(old: ReturnType<typeof route>[], next: ReturnType<typeof route>[]): unknown[] {
  const draft = new TrafficDraft(NO_TRAFFIC);
  draft.install([], old);
  const before = draft.toIndex();
  draft.install(old, next);
  const { impacts } = reportOf(compareTraffic(KINDS, diffOf(before, draft.toIndex())), true);
  return impacts.map((impact) => `${impact.sign} ${impact.route}`).sort();
}

it.each([
  ['a header', {}, { headers: [{ name: 'x', value: '1' }] }, ['+ a.test/ with x', '- a.test/']],
  ['a query', {}, { query: [{ name: 'q', value: '1' }] }, ['+ a.test/ with q', '- a.test/']],
  ['a method', {}, { method: 'GET' }, ['+ GET a.test/', '- a.test/']],
  ['a host', { host: '*.test' }, {}, ['+ a.test/', '- *.test/']],
])('removes only the requests that a route loses when it is narrowed to %s', (_name, old, next, expected) => {
  expect(changesBetween([route('/', old)], [route('/', next)])).toEqual(expected);
});

it('still removes a route whose requests fall through to a broader new one', () => {
  expect(changesBetween([route('/', {})], [route('/', { host: '*.test' })])).toEqual(['+ *.test/', '- a.test/']);
});

it('counts a default route and the prefix / of its host once', () => {
  const routes = [route('/', {}), route('/', { pathType: 'default' })];
  expect(changesBetween(routes, [])).toEqual(['- a.test/']);
  expect(changesBetween([], routes)).toEqual(['+ a.test/']);
});

/** Each object has a path of one host, and declares the host's listener and certificate, and a canary. */
function oneHost(size: number) {
  const draft = new TrafficDraft(NO_TRAFFIC);
  for (let at = 0; at < size; at++) {
    const site = { entryPoint: 'web', host: 'a.test' };
    const match = { ...site, path: `/${at}/`, pathType: 'prefix' };
    const records = {
      listener: { ...site, table: 'a.test' },
      certificate: { ...site, secret: 'shop/tls' },
      route: { ...match, backends: [{ name: `b${at}` }] },
      canary: { ...match, service: 'shop/canary:80', when: '10%' },
    };
    const owner = `paths\0ingresses\0shop\0web${at}`;
    draft.install(
      [],
      Object.entries(records).map(([kind, record]) => declarationOf(kind, owner, record)),
    );
  }
  return draft.toIndex();
}

it('lists the routes of a host a few times, however many of its objects are new', () => {
  const index = oneHost(300);
  const { differences } = diffOf(NO_TRAFFIC, index);

  const requests = [...indirectRequests(differences, new Router(NO_TRAFFIC), new Router(index))];

  expect(new Set(requests.map(({ path }) => path)).size).toBe(300);
  expect(requests.length).toBeLessThanOrEqual(3 * 300);
});

it('traces a request without visiting the other objects of its host, unless it looks for the nearest rule', () => {
  const request = { scheme: 'https', host: 'a.test', port: 443, target: '/', method: 'GET', headers: [] } as const;
  const visits = (size: number, findsNearest: boolean): number => {
    let count = 0;
    const get = (target: object, field: PropertyKey): unknown => {
      count++;
      return Reflect.get(target, field);
    };
    const counting = oneHost(size).mapValues((declaration) => new Proxy(declaration, { get }));
    expect(traceRequest(KINDS, counting, request, findsNearest)).toMatchObject([{ refusal: { status: 404 } }]);
    return count;
  };

  expect(visits(300, false)).toBe(visits(30, false));
  expect(visits(300, true)).toBeGreaterThan(visits(30, true));
});
