import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { declarationOf } from '../../../src/render/traffic/declaration.js';
import { type Requests, type Route, Router } from '../../../src/render/traffic/router.js';
import { NO_TRAFFIC, scan, TrafficDraft, type TrafficIndex } from '../../../src/render/traffic/traffic-index.js';

const SITE = { entryPoint: 'web', host: 'a.test', path: '/', pathType: 'prefix' } as const;
const expression = (prefix: string, rest: string, isWhole?: boolean) => ({
  pathType: 'regex',
  regex: { source: prefix + rest, prefix, ...(isWhole && { isWhole }) },
});

/** Each match belongs to an object of its own. */
function indexOf(matches: readonly object[]): TrafficIndex {
  const draft = new TrafficDraft(NO_TRAFFIC);
  const declare = (match: object, at: number) =>
    declarationOf('route', `paths\0routes\0shop\0web${at}`, { ...SITE, backends: [], ...match });
  draft.install([], matches.map(declare));
  return draft.toIndex();
}

it.each([
  ['a header', (at: number) => ({ headers: [{ name: 'x-preview', value: `p${at}` }] })],
  [
    'a second header',
    (at: number) => ({
      headers: [
        { name: 'a', value: 'on' },
        { name: 'b', value: `p${at}` },
      ],
    }),
  ],
  ['a parameter', (at: number) => ({ query: [{ name: 'preview', value: `p${at}` }] })],
  ['an expression', (at: number) => expression(`/app${at}/v1`, '(/|$)(.*)')],
])('resolves ten times as many routes that differ in %s with at most eleven times the steps', (_, matchOf) => {
  const stepsFor = (size: number): number => {
    const index = indexOf(Array.from({ length: size }, (__, at) => matchOf(at)));
    let steps = 0;
    const router = new Router(index, (spent) => (steps += spent));
    for (const route of scan(index, 'route', ['web'])) expect(router.resolve(route.record).route).toBe(route);
    return steps;
  };

  expect(stepsFor(1_000) / stepsFor(100)).toBeLessThan(11);
});

class RouterWithoutSieves extends Router {
  override onPath(requests: Requests, table: string, host: string): Route[] {
    return super.onPath(requests, table, host);
  }
}

const conditions = fc.uniqueArray(
  fc.record({ name: fc.constantFrom('a', 'b'), value: fc.constantFrom('1', '2', '3', '.'), isRegex: fc.boolean() }),
  { selector: ({ name }) => name },
);
const starts = fc.constantFrom('/', '/a', '/A', '/ab', '/a b', '/a%20b', '/a%0A', '/a?', '/b/');
const expressions = fc.tuple(starts, fc.constantFrom('', '.*', '[a-z]'), fc.boolean()).map((all) => expression(...all));
const matches = (paths: fc.Arbitrary<object>) =>
  fc.tuple(paths, conditions, conditions).map(([path, headers, query]) => ({ ...path, headers, query }));

it('finds the same route among many as a router that tries each', async () => {
  const routes = fc.array(matches(fc.oneof(fc.constant({}), expressions)), { minLength: 100, maxLength: 120 });
  const singles = fc.array(matches(starts.map((path) => ({ path, pathType: 'exact' }))), { minLength: 20 });

  await fc.assert(
    fc.property(routes, singles, (declared, sent) => {
      const index = indexOf(declared);
      const router = new Router(index);
      const plain = new RouterWithoutSieves(index);
      for (const match of [...declared, ...sent]) {
        const requests = { ...SITE, ...match } as Requests;
        expect(router.resolve(requests).route).toBe(plain.resolve(requests).route);
      }
    }),
    { numRuns: 20 },
  );
});
