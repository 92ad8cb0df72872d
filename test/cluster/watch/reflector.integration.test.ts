import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import pino from 'pino';
import { ApiClient } from '../../../src/cluster/client/api-client.js';
import { KubeCluster } from '../../../src/cluster/watch/kube-cluster.js';
import type { WatchedResource } from '../../../src/config/render-config.js';
import type { ListedPart, ObjectChange } from '../../../src/render/protocol/objects.js';
import { event, FakeApiServer, list, object, refusal, watch, watchEnding } from '../fake-api-server.js';
import { until } from '../../support/until.js';

const INGRESSES: WatchedResource = {
  alias: 'ingresses',
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  resource: 'ingresses',
  indexBy: [],
  review: true,
  optional: false,
  ignoreFields: [],
};

let fake: FakeApiServer;
let cluster: KubeCluster;
let log: string[];
/** The objects as a store would have them by now. */
let held: Map<string, unknown>;
/** Every list that was told. */
let parts: ListedPart[];

beforeEach(async () => {
  fake = await FakeApiServer.start();
  held = new Map();
  log = [];
  parts = [];
});

afterEach(async () => {
  await cluster.close();
  await fake.stop();
});

async function follow(resource: Partial<WatchedResource> = {}, tuning = {}, answerMs?: number): Promise<void> {
  const client = new ApiClient({ kubeconfig: fake.kubeconfig, answerMs });
  cluster = new KubeCluster(client, [{ ...INGRESSES, ...resource }], { silenceMs: 600_000, absentMs: 1, ...tuning });
  const put = (changes: readonly ObjectChange[]): void => {
    for (const { name, text } of changes) {
      if (text === undefined) held.delete(name);
      else held.set(name, (JSON.parse(text) as { readonly n?: unknown }).n);
    }
  };
  const { synced } = await cluster.watch(pino({ level: 'debug' }, { write: (line: string) => void log.push(line) }), {
    listed: (part, changes) => {
      parts.push(part);
      if (part.namespace === undefined) held.clear();
      put(changes);
    },
    changed: put,
  });
  await synced;
}

describe('a list', () => {
  it('comes in pages, and says kind and apiVersion of each object', async () => {
    fake.lists.push(list(5, [object('a', 1, { n: 1 })], 'more'), list(5, [object('b', 2, { n: 2 })]));
    fake.watches.push(watch());
    await follow();
    expect([...held]).toEqual([
      ['a', 1],
      ['b', 2],
    ]);
    fake.lists.push(list(5, [object('a', 1)]));
    const [text] = (await cluster.objects()).map((change) => change.text ?? '');
    expect(JSON.parse(text ?? '')).toMatchObject({ apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' });
  });

  it('that is refused keeps the cluster unsynced, names what to grant, and is tried again', async () => {
    fake.lists.push(refusal(403), refusal(403), list(5, [object('a', 1, { n: 1 })]));
    fake.watches.push(watch());
    const synced = follow();
    await until(() => cluster.problems.some((problem) => problem.includes('refused with 403')));
    await synced;
    await until(() => held.has('a'));
    expect(log.join()).toContain('give the service account get, list and watch on ingresses');
    expect(log.join()).not.toContain('secret-token');
    expect(cluster.problems).toEqual([]);
  });

  it('of an optional resource comes when the server knows it, and is gone when it does not any more', async () => {
    const groups = [{ versions: [{ groupVersion: INGRESSES.apiVersion }] }];
    fake.discovery = (response) => response.end(JSON.stringify({ groups }));
    fake.lists.push(refusal(404), refusal(404), list(5, [object('a', 1)]), refusal(404));
    fake.watches.push(watchEnding('end', event('DELETED', object('a', 6))), refusal(404));
    await follow({ optional: true });
    expect(cluster.absent).toEqual(['ingresses']);
    await until(() => parts.length === 3);
    expect(parts.map(({ isAbsent = false }) => isAbsent)).toEqual([true, false, true]);
    expect([[...held], cluster.absent, cluster.problems]).toEqual([[], ['ingresses'], []]);
    expect(await cluster.objects()).toEqual([]);
  });
});

it('a resource of a few namespaces is followed in each, and narrowed by the server', async () => {
  const of = (namespace: string): object => ({ metadata: { namespace, name: namespace, resourceVersion: '1' } });
  fake.lists.push((response, query, request) => {
    paths.add(
      `${request.url?.split('?')[0] ?? ''} ${query.get('labelSelector') ?? ''} ${query.get('fieldSelector') ?? ''}`,
    );
    const [, namespace = ''] = /namespaces\/(\w+)/.exec(request.url ?? '') ?? [];
    list(5, lists++ < 2 ? [of(namespace)] : [])(response, query, request);
  });
  const paths = new Set<string>();
  let lists = 0;
  fake.watches.push(watch());
  await follow({ namespaces: ['shop', 'blog'], labelSelector: 'edge', fieldSelector: 'metadata.name!=x' });
  expect([...paths].sort()).toEqual([
    '/apis/networking.k8s.io/v1/namespaces/blog/ingresses edge metadata.name!=x',
    '/apis/networking.k8s.io/v1/namespaces/shop/ingresses edge metadata.name!=x',
  ]);
  // A list of one says nothing about the other.
  expect([...held.keys()].sort()).toEqual(['blog', 'shop']);
});

describe('a watch', () => {
  beforeEach(() => {
    fake.lists.push(list(5, [object('a', 1, { n: 1 })]));
  });

  it('brings objects, and goes on from its last revision when it ends', async () => {
    fake.watches.push(
      watchEnding('end', event('ADDED', object('b', 6, { n: 2 })), event('BOOKMARK', object('', 9))),
      watch(event('DELETED', object('a', 10))),
    );
    await follow();
    await until(() => !held.has('a'));
    expect([...held]).toEqual([['b', 2]]);
    expect(fake.calls).toEqual(['list', 'watch 5', 'watch 9']);
  });

  it('that breaks inside an event goes on from the last whole one', async () => {
    const whole = event('MODIFIED', object('a', 7, { n: 7 }));
    fake.watches.push(watchEnding('end', event('ADDED', object('b', 6, { n: 2 })), whole.slice(0, 40)), watch(whole));
    await follow();
    await until(() => held.get('a') === 7);
    expect(fake.calls).toEqual(['list', 'watch 5', 'watch 6']);
  });

  it('whose connection is reset is opened anew', async () => {
    fake.watches.push(watchEnding('reset'), watch(event('MODIFIED', object('a', 7, { n: 7 }))));
    await follow();
    await until(() => held.get('a') === 7);
    expect(fake.calls).toEqual(['list', 'watch 5', 'watch 5']);
  });

  it('that falls silent has failed, and costs a probe and no list', async () => {
    const probes: string[] = [];
    fake.probe = (response, query, request) => {
      probes.push(decodeURIComponent(query.toString()));
      list(6, [])(response, query, request);
    };
    fake.watches.push(
      watch(event('ADDED', object('b', 6))),
      watch(),
      watch(event('MODIFIED', object('a', 7, { n: 7 }))),
    );
    await follow({ labelSelector: 'edge', fieldSelector: 'type=x,metadata.name=a' }, { silenceMs: 300 });
    await until(() => held.get('a') === 7);
    expect(fake.calls).toEqual(['list', 'watch 5', 'watch 6', 'watch 6']);
    expect(probes).toEqual(Array(2).fill('limit=1&fieldSelector=metadata.name=a'));
    expect(log.join('')).toContain('the connection to the API server was silent');
  });

  it('that ends on time stays live, and is reopened without a probe', async () => {
    const liveness: boolean[] = [];
    fake.probe = refusal(500);
    fake.watches.push((response, query) => {
      liveness.push(cluster.isLive('ingresses'));
      response.flushHeaders();
      setTimeout(() => response.end(), Number(query.get('timeoutSeconds')) * 1_000 + 10);
    });
    await follow({}, {}, 1_000);
    await until(() => liveness.length === 3);
    expect(liveness).toEqual([true, true, true]);
    expect(log.join('')).not.toContain('watch interrupted');
  });

  it('that stays open ends a failure without any event', async () => {
    fake.watches.push(refusal(500), watch());
    await follow();
    await until(() => log.join('').includes('refused with 500'));
    expect(cluster.isLive('ingresses')).toBe(false);
    await until(() => cluster.problems.length === 0);
    expect(cluster.isLive('ingresses')).toBe(true);
    expect(fake.calls).toEqual(['list', 'watch 5', 'watch 5']);
  });

  it.each([
    ['was restored to an earlier revision', list(3, [])],
    ['forbids the probe', refusal(403)],
  ])('gives way to a list where the server %s', async (_, probe) => {
    fake.probe = probe;
    fake.lists.push(list(3, [object('z', 2, { n: 26 })]));
    fake.watches.push(watchEnding('reset', event('ADDED', object('b', 9, { n: 2 }))), watch());
    await follow();
    await until(() => fake.calls.at(-1) === 'watch 3');
    expect([...held]).toEqual([['z', 26]]);
    expect(fake.calls).toEqual(['list', 'watch 5', 'list', 'watch 3']);
  });

  it.each([
    ['an answer of 410', refusal(410)],
    ['an event of 410', watch(event('ERROR', { code: 410, message: 'too old' }))],
    ['a line that is not JSON', watch('{"type":\n')],
    ['revisions that go back', watch(event('ADDED', object('b', 8)), event('ADDED', object('c', 6)))],
  ])('is followed by a new list after %s', async (_, first) => {
    fake.lists.push(list(20, [object('z', 15, { n: 26 })]));
    fake.watches.push(first, watch());
    await follow();
    await until(() => held.has('z'));
    expect([...held]).toEqual([['z', 26]]);
    await until(() => fake.calls.at(-1) === 'watch 20');
  });

  it('takes an event that comes twice once', async () => {
    const twice = event('MODIFIED', object('a', 7, { n: 7 }));
    fake.watches.push(watch(twice, twice, event('ADDED', object('b', 8, { n: 8 }))));
    await follow();
    await until(() => held.has('b'));
    expect(fake.calls).toEqual(['list', 'watch 5']);
  });

  it('waits as long as the server asks', async () => {
    fake.watches.push(refusal(429, { 'retry-after': '2' }), watch(event('ADDED', object('b', 8, { n: 8 }))));
    await follow();
    await until(() => held.has('b'));
    const [wait] = log.map((line) => JSON.parse(line) as { retryMs?: number }).filter(({ retryMs }) => retryMs);
    expect(wait?.retryMs).toBeGreaterThanOrEqual(2_000);
  });
});

describe('the back-off of an outage', () => {
  const waits = () => log.map((line) => JSON.parse(line).retryMs).filter((ms) => ms !== undefined);
  const relisted = list(20, [object('z', 15)]);

  beforeEach(() => {
    fake.lists.push(list(5, []));
  });

  it('ends with the 410 of the restarted server', async () => {
    fake.watches.push(refusal(500), refusal(410), watch());
    fake.lists.push(refusal(503), relisted);
    await follow();
    await until(() => held.has('z'));
    const [, afterGone, afterList] = waits();
    expect(afterGone).toBe(0);
    expect(afterList).toBeLessThanOrEqual(1_600);
  });

  it('goes on while the lists themselves get a 410', async () => {
    fake.watches.push(refusal(410), watch());
    fake.lists.push(refusal(410), relisted);
    await follow();
    await until(() => held.has('z'));
    expect(waits().map(Math.sign)).toEqual([0, 1]);
  });

  it('starts anew at a reconnect', async () => {
    fake.watches.push(refusal(429, { 'retry-after': '600' }), refusal(503), watch());
    await follow();
    await until(() => waits().length === 1);
    cluster.reconnect();
    await until(() => waits().length === 2);
    expect(waits()[1]).toBeLessThanOrEqual(1_600);
  });

  it('ends at a reconnect also before a list', async () => {
    fake.watches.push(refusal(410), watch());
    fake.lists.push(refusal(429, { 'retry-after': '600' }), relisted);
    await follow();
    await until(() => waits().length === 2);
    cluster.reconnect();
    await until(() => held.has('z'));
    expect(fake.calls.filter((call) => call === 'list')).toHaveLength(3);
  });
});
