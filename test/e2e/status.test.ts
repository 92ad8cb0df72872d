import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { isStaleWrite } from '../../src/cluster/client/api-error.js';
import { copyConfig } from '../cases/config-copy.js';
import { gatewayCrdDirectory } from '../conformance/gateway/go-module.js';
import {
  CONTROLLER,
  gateway,
  GATEWAY_GROUP,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
} from '../controller/gateway-objects.js';
import { largestGateway, largestRoute, longName, NAMESPACE } from '../controller/largest-objects.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { eventually, until } from '../support/until.js';
import { accountKubeconfig } from './setup/account.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { poll } from './setup/poll.js';
import { badIngress, ingress } from './shop.js';

const ADDRESS = '203.0.113.7';

interface EventSeen {
  readonly reason: string;
  readonly note: string;
  readonly type: string;
  readonly reportingController: string;
  readonly reportingInstance: string;
  readonly series?: { readonly count: number };
  readonly regarding: { readonly name: string; readonly uid: string };
}

interface ParentStatus {
  readonly controllerName: string;
  readonly parentRef: { readonly sectionName?: string };
  readonly conditions: readonly object[];
}

interface GatewayObject {
  readonly metadata: { readonly resourceVersion: string };
  readonly status?: {
    readonly parents?: readonly ParentStatus[];
    readonly listeners?: readonly { readonly name: string; readonly attachedRoutes: number }[];
  };
}

/** The entry of another controller. A YAML parser would change or reject its message. */
function foreignParent(name: string): ParentStatus {
  const condition = {
    type: 'Accepted',
    status: 'True',
    reason: 'Accepted',
    lastTransitionTime: '2020-01-01T00:00:00Z',
  };
  const conditions = [{ ...condition, message: 'a \u0085 b \u2028 \u007f <\u{1f600}>' }];
  const parentRef = { group: GATEWAY_GROUP, kind: 'Gateway', name, sectionName: 'http' };
  return { controllerName: 'example.com/other', parentRef, conditions };
}

/** No webhook is registered: whatever is applied is stored. */
describe('statuses and Events on a real kube-apiserver', () => {
  const scratch = makeScratch('rg-status-');
  let plane: ControlPlane;
  let config: string;
  /** Of the service account, with no right but those that are printed. */
  let kubeconfig: string;
  let leader: ServeProcess;

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    plane.mustKubectl(['apply', '--server-side', '-f', gatewayCrdDirectory()]);
    createShop(plane);
    const addresses = [['extraContext', 'publishedAddresses'], [{ ip: ADDRESS }]] as const;
    config = copyConfig(scratch.folder('config'), { values: [addresses] }).path;
    kubeconfig = await accountKubeconfig(plane, scratch.path);
    leader = await serve('first');
  });

  afterAll(async () => {
    await leader?.stop();
    await plane?.stop();
    scratch.remove();
  });

  const serve = (name: string): Promise<ServeProcess> =>
    startServe({
      config,
      output: join(scratch.path, name),
      env: { POD_NAME: name },
      args: [
        ...['--kubeconfig', kubeconfig, '--namespace', 'rendergate'],
        ...['--leader-elect', '--lease-duration', '6'],
      ],
    });
  const apply = (object: object): void => void plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(object));
  const field = (name: string, path: string): string =>
    plane.mustKubectl(['get', 'ingress', name, '-n', 'shop', '-o', `jsonpath={${path}}`]);
  const address = (name: string): string => field(name, '.status.loadBalancer.ingress[*].ip');
  const version = (name: string): string => field(name, '.metadata.resourceVersion');
  const events = (name: string, reason: string): EventSeen[] => {
    const { items } = JSON.parse(plane.mustKubectl(['get', 'events.events.k8s.io', '-n', 'shop', '-o', 'json'])) as {
      items: EventSeen[];
    };
    return items.filter((event) => event.regarding.name === name && event.reason === reason);
  };
  const writes = async (what: string, result: string): Promise<number> => {
    const { text } = await leader.get('/metrics');
    const line = new RegExp(`^rendergate_cluster_writes_total\\{what="${what}",result="${result}"\\} (\\d+)`, 'm');
    return Number(line.exec(text)?.[1] ?? 0);
  };

  it('give an Ingress that is served its address, as kubectl shows it', async () => {
    await poll(() => address('stored') === ADDRESS);
    expect(plane.mustKubectl(['get', 'ingress', 'stored', '-n', 'shop'])).toMatch(
      /haproxy\s+stored\.example\.com\s+203\.0\.113\.7/,
    );
    await eventually(async () => expect(await writes('status', 'written')).toBe(1));
  });

  it('start no render for what they have written', async () => {
    const from = leader.revision();
    apply(ingress('fresh'));
    await poll(() => address('fresh') === ADDRESS);
    const published = await leader.reconciledAfter(from);
    // The watch delivers this change after the status write, so every change that reached the stores is counted.
    apply(ingress('fresh', { annotations: { 'rendergate.dev/timeout-server': '6s' } }));
    const next = await leader.reconciledAfter(Number(published['revision']));
    expect(next).toMatchObject({ msg: 'published', revision: Number(published['revision']) + 1 });
    expect(Number(published['executed'])).toBeGreaterThan(0);
  });

  it('write nothing that stands already, in another cycle or another process', async () => {
    const versions = ['stored', 'fresh'].map(version);
    const written = await writes('status', 'written');
    const from = leader.revision();
    apply(ingress('fresh', { annotations: { 'rendergate.dev/timeout-server': '7s' } }));
    const changed = version('fresh');
    await leader.reconciledAfter(from);
    await leader.stop('SIGTERM');
    leader = await serve('second');
    await leader.published();
    // Whatever the new leader has to write comes after this one.
    apply(ingress('later'));
    await poll(() => address('later') === ADDRESS);
    expect([version('stored'), version('fresh')]).toEqual([versions[0], changed]);
    await eventually(async () => expect([written, await writes('status', 'written')]).toEqual([2, 1]));
  });

  it('put back what another made of it, and say so', async () => {
    const other = { loadBalancer: { ingress: [{ ip: '198.51.100.1' }] } };
    plane.mustKubectl([
      ...['patch', 'ingress', 'stored', '-n', 'shop', '--subresource=status', '--type=merge'],
      ...['-p', JSON.stringify({ status: other })],
    ]);
    await poll(() => address('stored') === ADDRESS);
    await poll(() => events('stored', 'StatusConflict').length === 1);
    await eventually(async () => expect(await writes('status', 'forced')).toBe(1));
  });

  it('put an address back at once if the other controller removes it, but take none from it again', async () => {
    const write = (ingress: object[] | null): string =>
      plane.mustKubectl([
        ...['patch', 'ingress', 'stored', '-n', 'shop', '--subresource=status', '--type=merge'],
        ...['-p', JSON.stringify({ status: { loadBalancer: { ingress } } })],
      ]);
    write([{ ip: '198.51.100.2' }]);
    apply(ingress('marker'));
    await poll(() => address('marker') === ADDRESS);
    expect(address('stored')).toBe('198.51.100.2');
    write(null);
    await until(() => address('stored') === ADDRESS, 20_000);
    expect(await writes('status', 'forced')).toBe(1);
    plane.mustKubectl(['delete', 'ingress', 'marker', '-n', 'shop']);
  });

  it('take the address away from an Ingress that is no longer ours', async () => {
    apply(ingress('later', { spec: { ingressClassName: 'another' } }));
    await poll(() => address('later') === '');
    expect(field('later', '.metadata.managedFields[*].manager')).not.toContain('rendergate');
  });

  it('tell of an object in quarantine by one Event, which counts', async () => {
    apply(badIngress('odd'));
    await poll(() => events('odd', 'Quarantined').length === 1);
    expect(events('odd', 'Quarantined')).toEqual([
      expect.objectContaining({
        type: 'Warning',
        note: expect.stringMatching(
          /^quarantined; its last accepted revision is served, if there is one: metadata\.annotations\["rendergate\.dev\/timeout-server"\]: /,
        ),
        reportingController: 'rendergate.dev/rendergate',
        reportingInstance: 'second',
      }),
    ]);
    expect(events('odd', 'Quarantined')[0]).not.toHaveProperty('series');
    expect(plane.mustKubectl(['describe', 'ingress', 'odd', '-n', 'shop'])).toMatch(/Warning\s+Quarantined/);
    expect(address('odd')).toBe('');

    apply(ingress('odd'));
    await poll(() => address('odd') === ADDRESS);
    apply(badIngress('odd'));
    await poll(() => events('odd', 'Quarantined')[0]?.series?.count === 2);
    expect(events('odd', 'Quarantined')).toHaveLength(1);
    expect(plane.mustKubectl(['describe', 'ingress', 'odd', '-n', 'shop'])).toMatch(/x2 over/);
    // It is served at its last accepted revision, so its address stays.
    expect(address('odd')).toBe(ADDRESS);
  });

  it('write the Events that templates record', async () => {
    apply(
      ingress('without-secret', { service: 'web', spec: { tls: [{ secretName: 'gone', hosts: ['a.example.com'] }] } }),
    );
    await poll(() => events('without-secret', 'SecretMissing').length === 1);
    expect(events('without-secret', 'SecretMissing')[0]?.note).toBe(
      'shop/without-secret: Secret shop/gone of type kubernetes.io/tls is missing, no TLS for a.example.com',
    );
  });

  it('go on when the leader is killed: its follower writes, and what it has seen as one', async () => {
    const first = leader;
    const follower = await serve('third');
    await until(async () => (await follower.get('/readyz')).status === 200);
    process.kill(first.pid, 'SIGSTOP');
    const from = follower.revision();
    apply(badIngress('unseen'));
    await until(() =>
      follower.log.lines.some(({ msg, object }) => msg === 'object quarantined' && String(object).includes('unseen')),
    );
    expect(follower.revision()).toBeGreaterThanOrEqual(from);
    expect(events('unseen', 'Quarantined')).toEqual([]);
    await first.stop('SIGKILL');
    leader = follower;
    await poll(() => events('unseen', 'Quarantined').length === 1);
    expect(events('unseen', 'Quarantined')[0]).toMatchObject({ reportingInstance: 'third' });
    apply(ingress('next'));
    await poll(() => address('next') === ADDRESS);
    // What the dead one told is not told again.
    expect(events('odd', 'Quarantined').map(({ series }) => series?.count)).toEqual([2]);
    expect(events('without-secret', 'SecretMissing')).toHaveLength(1);
  });

  it('name no object in metrics', async () => {
    const { text } = await leader.get('/metrics');
    expect(text).toContain('rendergate_cluster_writes_total{what="event",result="written"}');
    expect(text).not.toMatch(/unseen|shop/);
  });

  describe('of Gateway API objects', () => {
    const ROOT = `/apis/${GATEWAY_GROUP}/v1/namespaces/shop`;
    const SECOND = { ...HTTP_LISTENER, name: 'second', port: 81 };
    let client: ApiClient;

    const read = (path: string): Promise<GatewayObject> => client.json({ path: `${ROOT}/${path}` });
    const parents = async (name: string) => (await read(`httproutes/${name}`)).status?.parents ?? [];
    const listeners = async () => (await read('gateways/edge')).status?.listeners ?? [];
    const isOurs = ({ controllerName }: ParentStatus): boolean => controllerName === CONTROLLER;
    const attach = (name: string, ...sections: string[]): void => {
      const parentRefs = [{ name: 'theirs' }, ...sections.map((sectionName) => ({ name: 'edge', sectionName }))];
      apply(httpRoute('shop', name, { parentRefs }));
    };
    const reported = (name: string, ...sections: string[]): Promise<void> =>
      until(async () => {
        const own = (await parents(name)).filter(isOurs);
        return own.map(({ parentRef }) => parentRef.sectionName).join() === sections.join();
      }, 20_000);
    const counted = (...counts: number[]): Promise<void> =>
      until(async () => (await listeners()).map((one) => one.attachedRoutes).join() === counts.join(), 20_000);

    /** Reads, changes and updates the list, as a controller built on client-go does. */
    async function update(name: string, change: (list: readonly ParentStatus[]) => ParentStatus[]): Promise<void> {
      const route = await read(`httproutes/${name}`);
      const body = { ...route, status: { parents: change(route.status?.parents ?? []) } };
      const path = `${ROOT}/httproutes/${name}/status`;
      try {
        await client.json({ method: 'PUT', path, query: { fieldManager: 'other' }, body });
      } catch (error) {
        if (!isStaleWrite(error)) throw error;
        await update(name, change);
      }
    }

    beforeAll(() => void (client = new ApiClient({ kubeconfig: plane.kubeconfig })));
    afterAll(() => client.close());

    it("replace the CRDs' default conditions without a conflict", async () => {
      plane.mustKubectl(['create', '-f', '-'], JSON.stringify(gatewayClass));
      apply(gateway('shop', 'edge', [HTTP_LISTENER, SECOND]));
      await counted(0, 0);
      plane.mustKubectl(['wait', '--for=condition=Accepted', 'gatewayclass/haproxy']);
      expect(await writes('status', 'forced')).toBe(0);
    });

    it('keep the entries that another controller adds at the same time', async () => {
      const theirs = Array.from({ length: 20 }, (_, at) => foreignParent(`gateway-${at}`));
      attach('shared', 'http');
      for (const entry of theirs) await update('shared', (list) => [...list, entry]);
      attach('shared', 'http', 'second');
      await reported('shared', 'http', 'second');
      expect((await parents('shared')).filter((entry) => !isOurs(entry))).toEqual(theirs);
    });

    it('restore entries that another controller drops, without a conflict', async () => {
      await update('shared', () => [foreignParent('theirs')]);
      await reported('shared', 'http', 'second');
      expect([await writes('status', 'forced'), events('shared', 'StatusConflict')]).toEqual([0, []]);
    });

    it('write only what became stale during a restart', async () => {
      attach('foreign');
      attach('leaving', 'missing');
      await reported('leaving', 'missing');
      await counted(1, 1);
      await update('shared', (list) => list.toReversed());
      await update('leaving', (list) => [foreignParent('theirs'), ...list]);
      const untouched = () => Promise.all(['gateways/edge', 'httproutes/shared', 'httproutes/foreign'].map(read));
      const before = await untouched();
      await leader.stop('SIGTERM');
      attach('leaving');
      leader = await serve('fourth');
      await reported('leaving');
      apply(ingress('last'));
      await poll(() => address('last') === ADDRESS);
      expect(await parents('leaving')).toEqual([foreignParent('theirs')]);
      await eventually(async () => expect([await untouched(), await writes('status', 'written')]).toEqual([before, 2]));
      expect(before[2]).not.toHaveProperty('status');
    });

    it('leave an empty list when the last entry goes', async () => {
      await update('shared', (list) => list.filter(isOurs));
      attach('shared');
      await reported('shared');
      await counted(0, 0);
      expect((await read('httproutes/shared')).status).toEqual({ parents: [] });
    });

    it('release a Gateway that moves to another class', async () => {
      apply(gateway('shop', 'edge', [HTTP_LISTENER], { gatewayClassName: 'other' }));
      await counted();
      expect(await writes('status', 'failed')).toBe(0);
    });

    it('remove the entries of keyed lists that a previous controller owns, in part or as a whole', async () => {
      const THIRD = { ...HTTP_LISTENER, name: 'third', port: 82, protocol: 'UDP' };
      const inherited = (listeners: object[], more = {}) => apply(gateway('shop', 'inherited', listeners, more));
      const statusOf = async () => (await read('gateways/inherited')).status?.listeners ?? [];
      const has = (...names: string[]) =>
        until(async () => (await statusOf()).map(({ name }) => name).join() === names.join(), 20_000);
      const condition = (type: string) => ({ ...foreignParent('any').conditions[0], type });
      const conditions = ['Accepted', 'Conflicted', 'example.com/Audited'].map(condition);
      const listeners = ['http', 'second', 'third', 'gone'].map((name) => ({
        name,
        attachedRoutes: 3,
        supportedKinds: [],
        conditions,
      }));
      inherited([HTTP_LISTENER, SECOND, THIRD], { gatewayClassName: 'other' });
      await client.json({
        method: 'PATCH',
        path: `${ROOT}/gateways/inherited/status`,
        query: { fieldManager: 'previous' },
        contentType: 'application/merge-patch+json',
        body: { status: { listeners } },
      });

      inherited([HTTP_LISTENER, SECOND, THIRD]);
      await has('http', 'second', 'third');
      inherited([SECOND]);
      await has('second');
      expect((await statusOf())[0]).toMatchObject({
        attachedRoutes: 0,
        conditions: expect.arrayContaining([conditions[2]]),
      });
      expect(await writes('status', 'failed')).toBe(0);
    });

    it('are accepted for the largest Gateway and route, with every reference broken', async () => {
      plane.mustKubectl(['create', 'namespace', NAMESPACE]);
      for (const object of [largestGateway(8), largestRoute(8)])
        plane.mustKubectl(['create', '-f', '-'], JSON.stringify(object));
      const statusOf = async (plural: string, name: string) => {
        const path = `/apis/${GATEWAY_GROUP}/v1/namespaces/${NAMESPACE}/${plural}/${longName(name)}`;
        return (await client.json<GatewayObject>({ path })).status;
      };
      await until(async () => (await statusOf('gateways', 'gateway'))?.listeners?.length === 64, 30_000);
      await until(async () => (await statusOf('httproutes', 'route'))?.parents?.length === 32, 30_000);
      expect(JSON.stringify(await statusOf('gateways', 'gateway')).length).toBeGreaterThan(120_000);
      expect(await writes('status', 'failed')).toBe(0);
    });
  });
});
