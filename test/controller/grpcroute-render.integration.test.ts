import { describe, expect, it } from '@jest/globals';
import { planBetween } from '../../src/dataplane/runtime/plan-update.js';
import { RenderThread } from '../../src/render/host/render-thread.js';
import { closeAtEnd } from '../support/cleanup.js';
import { renderedBy } from '../support/render-config.js';
import {
  backendRef,
  deleted,
  gateway,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
  openCluster,
  prefixRule,
  referenceGrant,
  shippedWith,
  stored,
} from './gateway-support.js';
import { grpcRoute, methodRule } from './grpc-support.js';
import { service } from '../support/objects.js';

type Condition = Readonly<Record<'type' | 'status' | 'reason', string>>;

const httpOnly = { ...HTTP_LISTENER, allowedRoutes: { kinds: [{ kind: 'HTTPRoute' }] } };
const BASE = [
  gatewayClass,
  gateway('a', 'edge'),
  gateway('a', 'http-only', [httpOnly]),
  ...['web', 'next'].flatMap((name) => service('a', name, 8001)),
  ...['http', 'grpc'].flatMap((name) => service(name, 'api', 8002)),
  referenceGrant('http', 'grant', { kind: 'HTTPRoute', namespace: 'a' }, { kind: 'Service' }),
  referenceGrant('grpc', 'grant', { kind: 'GRPCRoute', namespace: 'a' }, { kind: 'Service' }),
];

const route = (spec: object): object => grpcRoute('a', 'r', { rules: [methodRule({ service: 'A' }, 'web')], ...spec });
const matching = (method: unknown, headers?: object[]): object => ({
  rules: [methodRule(method as object, 'web', headers)],
});
const expressions = [...'abcdefghijklmnop'].map((name) => ({ type: 'RegularExpression', name, value: 'a' }));
const into = (namespace: string): object => ({ rules: [{ backendRefs: [backendRef('api', { namespace })] }] });

const cluster = await openCluster(BASE);

function problemsOf(object: object): string[] {
  const parents = cluster.status(object)?.deployed?.['parents'] as { conditions: Condition[] }[];
  const conditions = parents.flatMap((parent) => parent.conditions);
  return conditions.filter(({ status }) => status === 'False').map(({ type, reason }) => `${type}/${reason}`);
}

describe('a GRPCRoute', () => {
  it.each<[string, object, string?, string?]>([
    ['a grant for its kind', into('grpc')],
    ['a grant for HTTPRoutes', into('http'), '(UNAVAILABLE); add a ReferenceGrant', 'ResolvedRefs/RefNotPermitted'],
    [
      'its own match of the content type',
      matching(undefined, [{ name: 'Content-Type', value: 'application/grpc+json' }]),
    ],
    ['no backend', { rules: [{}] }, 'no backend (UNAVAILABLE)'],
    [
      'a listener for HTTPRoutes',
      { parentRefs: [{ name: 'http-only' }] },
      'takes no GRPCRoutes',
      'Accepted/NotAllowedByListeners',
    ],
    ['an unknown match type', matching({ type: 'Glob', service: '*' }), 'method.type', 'Accepted/UnsupportedValue'],
  ])('with %s is admitted, and its warnings agree with its status', async (_name, spec, ...[warning, problem]) => {
    const object = route(spec);
    await cluster.store(deleted(object));
    const { message, warnings } = await cluster.review(object);
    expect({ message, warnings }).toEqual({ message: '', warnings: warning ? [expect.stringContaining(warning)] : [] });
    await cluster.store(object);
    expect(problemsOf(object)).toEqual(problem ? [problem] : []);
  });

  it.each<[string, object]>([
    ['matches[0].method: is not a mapping', matching('A/B')],
    ['matches[0].method: has neither a service nor a method', matching({})],
    ['method.service: is not the name of a gRPC service', matching({ service: 'a b|c\n' })],
    ['method.service: is not the name of a gRPC service', matching({ service: 7 })],
    ['method.method: is not the name of a gRPC method', matching({ service: 'A', method: '../B' })],
    ['matches[0].method: is too long', matching({ service: 'A'.repeat(1024), method: 'B'.repeat(1024) })],
    ['method.service: has a syntax error', matching({ type: 'RegularExpression', service: 'a)|(b', method: 'B' })],
    ['method.method: is empty or not a string', matching({ type: 'RegularExpression', method: [] })],
    [
      'takes the route past 128 regular expressions',
      { rules: [{ matches: Array<object>(9).fill({ headers: expressions }) }] },
    ],
    ['headers[0].value: contains a line break', matching(undefined, [{ name: 'a', value: 'b\nc' }])],
  ])('is denied, and serves nothing if stored: %s', async (cause, spec) => {
    const object = route(spec);
    await cluster.store(deleted(object));
    expect((await cluster.review(object)).message).toContain(cause);
    await cluster.store(object);
    expect(problemsOf(object)).toEqual(['Accepted/UnsupportedValue']);
    expect((await cluster.files()).get('httproutes.map')).not.toContain('grpc:');
  });

  it('needs no reload on HAProxy 3.4, also if it is the first or has no valid backend', async () => {
    await cluster.store(deleted(route({})));
    const before = await cluster.files();
    await cluster.store(route({ rules: [methodRule({ service: 'A' }, 'web'), methodRule(undefined, 'missing')] }));
    const after = await cluster.files();
    expect(planBetween(before, after, '3.4.0').reload).toBeUndefined();
    expect(planBetween(after, before, '3.4.0').reload).toBeUndefined();
    expect(planBetween(before, after, '3.0.0').reload).toBeDefined();
  });

  it('executes as many instances among 200 routes as among 20, and keeps the check scoped', async () => {
    const pair = (index: number, backend = 'web'): object[] =>
      [`own${index}`, 'shared'].map((host) => {
        const rules = [
          methodRule({ service: `S${index}`, method: 'Get' }, backend),
          methodRule(undefined, backend, [{ name: 'tenant', value: `${index}` }]),
        ];
        return grpcRoute('a', `${host}-${index}`, { hostnames: [`${host}.test`], rules });
      });
    const executedAmong = async (pairs: number): Promise<number[]> => {
      await cluster.store(...Array.from({ length: pairs }, (_, index) => pair(index)).flat());
      const counts: number[] = [];
      for (const object of [...pair(0, 'next'), ...pair(999)]) {
        counts.push((await cluster.review(object)).executed);
        expect(cluster.world.records.at(-1)).toMatchObject({ message: '', checkScope: 'change' });
      }
      return counts;
    };
    const few = await executedAmong(10);
    expect(await executedAmong(100)).toEqual(few);
    expect(Math.max(...few)).toBeLessThanOrEqual(8);
  }, 60_000);
});

it.each([
  ['grpcroutes', 'route:a_r_web_80'],
  ['httproutes', 'grpc:a_r_web_80'],
])('serves the other kind while the cluster has no %s', async (alias, backend) => {
  const routes = [route({}), httpRoute('a', 'r', { rules: [prefixRule('/', 'web')] })];
  const objects = [...BASE, ...routes].map(stored).filter((object) => object.alias !== alias);
  const thread = new RenderThread(shippedWith());
  closeAtEnd(() => thread.terminate());
  await thread.request('store', { changes: [], relist: { alias, isAbsent: true } });
  expect(JSON.stringify(await renderedBy(thread, objects))).toContain(`backend ${backend}`);
});
