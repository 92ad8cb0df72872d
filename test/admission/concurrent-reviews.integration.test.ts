import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { ConcurrentReviews } from '../../src/admission/concurrent-reviews.js';
import { loadConfig } from '../../src/config/load-config.js';
import { gateway, gatewayClass, httpRoute, openCluster, prefixRule, stored } from '../controller/gateway-support.js';
import { at, site } from '../controller/host-ownership/objects.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { component, renderConfig } from '../support/render-config.js';
import { openRooted, type World } from '../support/runtime-world.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';
import { until } from '../support/until.js';
import { post, type Posted, postRequest } from './posting.js';

describe('concurrent creates of Ingresses', () => {
  let world: World;
  let created = 0;

  beforeAll(async () => {
    const objects = [
      { alias: 'ingressclasses', namespace: '', name: 'haproxy', text: JSON.stringify(ingressClass) },
      ...['alpha', 'beta'].map((namespace) => ({
        alias: 'services',
        namespace,
        name: 'web',
        text: JSON.stringify(service(namespace, 'web')[0]),
      })),
      // The first hosts of a namespace in a domain compete for its claim, and are rendered twice.
      stored(site('alpha/first', 0, ['first.test'])),
      // So are the reviews that are open while a Service gets its 17th Ingress, because the backends are shared from then on.
      ...Array.from({ length: 17 }, (_, at) =>
        stored(ingress('alpha', `old-${at}`, { rules: [rule(`old-${at}.test`, ['Prefix', '/', 'web'])] })),
      ),
    ];
    world = await openRooted({
      config: loadConfig(SHIPPED_CONFIG),
      objects,
      checker: new ScriptedChecker(() => PASSED),
    });
  });
  afterAll(() => world.close());

  function send(namespace: string, host: string, dryRun = false): Promise<Posted> {
    const name = `web-${++created}`;
    const object = ingress(namespace, name, { rules: [rule(host, ['Prefix', '/', 'web'])] });
    const kind = { group: 'networking.k8s.io', version: 'v1', kind: 'Ingress' };
    return postRequest(world, { kind, namespace, name, operation: 'CREATE', dryRun, object });
  }

  async function create(namespace: string, host: string, dryRun = false): Promise<Posted['warnings']> {
    const reply = await send(namespace, host, dryRun);
    expect(reply).toMatchObject({ allowed: true, checkerRuns: 1 });
    return reply.warnings;
  }

  it.each([
    ['alpha', 'a.test', 'beta', 'a.test'],
    ['beta', 'b.test', 'alpha', 'b.test'],
    ['alpha', '*.c.test', 'beta', 'www.c.test'],
    ['beta', 'www.d.test', 'alpha', '*.d.test'],
  ])('of %s %s and %s %s admit only one of them', async (one, oneHost, other, otherHost) => {
    const replies = await Promise.all([send(one, oneHost), send(other, otherHost)]);
    const messages = replies.map(({ message }) => message).sort();
    expect(messages).toEqual(['', expect.stringContaining('clashes with a change that was admitted')]);
  });

  it('warn all but one of many authors of one host', async () => {
    const warnings = await Promise.all(Array.from({ length: 8 }, () => create('alpha', 'many.test')));
    expect(warnings.filter((lines) => lines.join().includes('many.test'))).toHaveLength(7);
  });

  it('do not clash with a dry run', async () => {
    expect(await Promise.all([create('alpha', 'dry.test', true), create('beta', 'dry.test')])).toEqual([[], []]);
  });

  it('render once each if their hosts differ', async () => {
    const review = jest.spyOn(world.runtime.host, 'review');
    const warnings = await Promise.all(Array.from({ length: 20 }, (_, i) => create('alpha', `host-${i}.test`)));
    expect(warnings.flat()).toEqual([]);
    expect(review).toHaveBeenCalledTimes(20);
  });

  it("render once each if they have waited in the queue until a namespace's first claim was admitted", async () => {
    const { host } = world.runtime;
    const review = jest.spyOn(host, 'review').mockClear();
    const admitted = Promise.withResolvers<void>();
    const beforeRender = jest.spyOn(host, 'checksPrepared').mockResolvedValueOnce().mockReturnValue(admitted.promise);
    const creates = Array.from({ length: 10 }, (_, i) => create('beta', `host-${i}.unclaimed`));
    await Promise.race(creates).finally(() => admitted.resolve());
    await Promise.all(creates);
    beforeRender.mockRestore();
    expect(review).toHaveBeenCalledTimes(10);
  });
});

it('renders concurrent routes of one Gateway once each and shares their checks, although its status counts them', async () => {
  let gate = Promise.resolve();
  const check = jest.fn(() => gate.then(() => PASSED));
  const owner = httpRoute('shop', 'owner', { hostnames: ['shop.test'], rules: [prefixRule('/', 'web')] }, at(0));
  const objects = [gatewayClass, gateway('shop', 'edge'), ...service('shop', 'web'), owner];
  const { world } = await openCluster(objects, {}, new ScriptedChecker(check));
  const review = jest.spyOn(world.runtime.host, 'review');
  const kind = { group: 'gateway.networking.k8s.io', version: 'v1', kind: 'HTTPRoute' };
  const create = (name: string): Promise<Posted> => {
    const object = httpRoute('shop', name, { hostnames: ['shop.test'], rules: [prefixRule(`/${name}`, 'web')] });
    return postRequest(world, { kind, namespace: 'shop', name, operation: 'CREATE', object });
  };
  await create('first');
  gate = until(() => review.mock.calls.length === 21).then(() => undefined);
  const replies = await Promise.all(Array.from({ length: 20 }, (_, i) => create(`web-${i}`))).finally(() =>
    world.close(),
  );
  expect(replies.filter(({ reason }) => reason !== 'passed')).toEqual([]);
  expect(review).toHaveBeenCalledTimes(21);
  expect(check.mock.calls.length).toBeLessThan(8);
});

it('admits only one of two concurrent changes that a template rejects together', async () => {
  const template = `<% if (resources.sites.list().length > 1) fail('spec.line', 'is taken'); %><%= item.spec.line %>\n`;
  const world = await openRooted({ config: renderConfig({ components: [component('site', template)] }) });
  const replies = await Promise.all(['a', 'b'].map((name) => post(world, name, { line: name }))).finally(() =>
    world.close(),
  );
  expect(replies).toMatchObject([{ allowed: true }, { allowed: false, code: 503, reason: 'ledger' }]);
});

it.each([
  [{ reads: [], writes: ['a'] }, { reads: ['a'], writes: [] }, true],
  [{ reads: ['a'], writes: [] }, { reads: [], writes: ['a'] }, true],
  [{ reads: ['a'], writes: ['b'] }, { reads: ['a'], writes: ['c'] }, false],
  [undefined, { reads: [], writes: [] }, true],
  [{ reads: [], writes: [] }, undefined, true],
])('after %j is admitted, an earlier render of %j is stale: %s', (admitted, access, isStale) => {
  const reviews = new ConcurrentReviews();
  const first = reviews.open();
  const second = reviews.open();
  reviews.admit(admitted);
  reviews.close(first);
  expect(reviews.isStale(access, second.start)).toBe(isStale);
  expect(reviews.isStale(access, reviews.open().start)).toBe(false);
});
