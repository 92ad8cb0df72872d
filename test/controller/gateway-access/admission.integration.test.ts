// What a review says about the access rules of Gateways and ListenerSets, and what a stored fault closes.
import { describe, expect, it } from '@jest/globals';
import { ingress, ingressClass, rule, service } from '../../support/objects.js';
import { withCheckedCluster } from '../checked-cluster.js';
import { gatewayClass, HTTP_LISTENER, prefixRule } from '../gateway-objects.js';
import { OWN_KEYS } from '../jwt/tokens.js';
import { LiveSite } from '../live-site.js';
import { startOrigin } from '../origin.js';
import { send } from '../site.js';
import { tcpListener } from '../streams/objects.js';
import { edge, ownListener, parent, password, route, users } from './objects.js';

const OFFICE = { 'allow-source-range': '192.0.2.0/24' };
const PASSWORD = { 'auth-secret': 'staff' };
const base = [gatewayClass, ingressClass, ...service('shop', 'web', 8000), users('infra/staff', 'alice')];
const web = route('shop/web', [parent('edge')]);

const textOf = ({ message, warnings }) => [message, ...warnings].join(' ').replace(/\s+/g, ' ');
const conditionsOf = (holder) => Object.fromEntries(holder.conditions.map(({ type, status }) => [type, status]));

describe('an invalid rule', () => {
  const manyRanges = Array.from({ length: 9000 }, (_, at) => `10.${at >> 8}.${at & 255}.0/24`).join();

  it.each([
    [{ 'allow-source-range': 'the office' }, /allow-source-range.*invalid IP address/],
    [{ 'allow-source-range': manyRanges }, /too large.*merge source ranges/],
    [{ 'auth-url': 'https://$host/check' }, /a route could choose the service/],
    [{ 'auth-url': 'http://127.0.0.1/' }, /loopback/],
    [{ 'auth-secret': 'shop/staff' }, /another namespace/],
    [{ 'jwt-secret': 'keys' }, /needs jwt-issuer/],
    [{ ...OFFICE, 'access-exempt-hosts': 'https://login.test' }, /access-exempt-hosts.*invalid entry/],
    [{ 'auth-tls-secret': 'ca' }, /not enforced on Gateways/],
    [{ 'allow-source-rnage': '192.0.2.0/24' }, /rename it to rendergate.dev\/allow-source-range/],
  ])('is denied: %#', (annotations, cause) =>
    withCheckedCluster([...base, edge('edge', {}), web], async (cluster) => {
      const answer = await cluster.review(edge('edge', annotations));
      expect([answer.allowed, textOf(answer)]).toEqual([false, expect.stringMatching(cause)]);
    }),
  );

  it('closes the ports of its own Gateway once it is stored, and no others', () =>
    withCheckedCluster([...base, edge('edge', {}), edge('other', {}), web], async (cluster) => {
      await cluster.store(edge('edge', { 'allow-source-range': 'the office' }));
      const sockets = new Set((await cluster.file('haproxy.cfg')).match(/name infra_\w+/g));
      expect([...sockets]).toEqual(['name infra_other_80']);
      expect(conditionsOf(cluster.status(edge('edge', {})).deployed)).toMatchObject({ Accepted: 'False' });
    }));

  it('takes the exemptions of the stored revision while a Gateway is quarantined', () =>
    withCheckedCluster(
      [...base, edge('edge', { ...OFFICE, 'access-exempt-namespaces': 'shop' }), web],
      async (cluster) => {
        expect(await cluster.file('haproxy.cfg')).not.toContain('192.0.2.0/24');
        await cluster.store(edge('edge', OFFICE, []));
        expect(cluster.world.runtime.coordinator.quarantined).toHaveLength(1);
        expect((await cluster.files()).get('haproxy.cfg')).toContain('192.0.2.0/24');
      },
    ));
});

it('admits a Gateway before its Secret, with a warning', () =>
  withCheckedCluster(base, async ({ admit }) => {
    expect(await admit(edge('edge', { 'auth-secret': 'later' }))).toContain('Secret later of auth-secret is missing');
  }));

it('does not serve a TCP listener behind a password, and says why', () =>
  withCheckedCluster(base, async (cluster) => {
    const gateway = edge('edge', PASSWORD, [HTTP_LISTENER, tcpListener('db', 5432)]);
    expect(await cluster.admit(gateway)).toContain('listener db: a TLS or TCP listener cannot enforce a password');
    const set = ownListener('shop/cache', 'edge', {}, { protocol: 'TCP', port: 6379, hostname: undefined });
    expect(await cluster.admit(set)).toContain('the Gateway requires authentication');
    expect(cluster.status(gateway).deployed.listeners.map(conditionsOf)).toMatchObject([
      { Programmed: 'True' },
      { Programmed: 'False' },
    ]);
    expect(await cluster.file('haproxy.cfg')).not.toContain('frontend streams');
  }));

it('names the rule and its source when a route loses it', () =>
  withCheckedCluster([...base, edge('edge', OFFICE), edge('public', {}), web], async (cluster) => {
    const loss = 'HTTPRoute shop/web: web.test/ will no longer have the allow list of Gateway infra/edge';
    expect(textOf(await cluster.review(edge('edge', {})))).toContain(loss);
    expect(textOf(await cluster.review(edge('edge', { ...OFFICE, 'access-exempt-hosts': 'web.test' })))).toContain(
      loss,
    );
    expect((await cluster.review(edge('edge', { 'allow-source-range': '198.51.100.0/24' }))).warnings).toEqual([]);
  }));

it("warns about a route that loses its own list, although the Gateway's stays", () => {
  const narrow = route('shop/web', [parent('edge')], { 'allow-source-range': '192.0.2.1' });
  return withCheckedCluster([...base, edge('edge', OFFICE), narrow], async (cluster) => {
    expect(textOf(await cluster.review(web))).toMatch(/will no longer have the allow list$/);
  });
});

it('warns about a token behind a password', () =>
  withCheckedCluster([...base, edge('edge', PASSWORD)], async ({ admit }) => {
    expect(await admit(route('shop/api', [parent('edge')], OWN_KEYS))).toContain(
      'Gateway infra/edge needs a password and this route a bearer token',
    );
  }));

it('shares a userlist with an Ingress, whichever goes first', () =>
  withCheckedCluster([...base, edge('edge', PASSWORD), web], async (cluster) => {
    const site = ingress('infra', 'edge', { rules: [rule('wiki.test', ['Prefix', '/', 'web'])] }, PASSWORD);
    const userlists = async () => (await cluster.file('haproxy.cfg')).match(/^userlist /gm);
    await cluster.admit(site);
    expect(await userlists()).toHaveLength(1);
    await cluster.admit(edge('edge', {}));
    expect(await userlists()).toHaveLength(1);
  }));

// A route that shares its backend also runs its claims and its map entries, which name the rules.
it.each([
  [15, 2],
  [20, 4],
])(
  "runs only the backends of the Gateway's %i routes for a new value, and no more for a new route",
  async (length, each) => {
    const routes = Array.from({ length }, (_, at) => route(`shop/r${at}`, [parent('edge')]));
    const executed = (annotations, change) =>
      withCheckedCluster(
        [...base, edge('edge', annotations), ...routes],
        async (cluster) => (await cluster.review(change)).executed,
      );
    expect(await executed(OFFICE, web)).toBe(await executed({}, web));
    expect(await executed(OFFICE, edge('edge', { 'allow-source-range': '198.51.100.0/24' }))).toBeLessThan(
      each * routes.length,
    );
  },
);

it('serves a route with many backends behind the longest list', () => {
  const ranges = Array.from({ length: 7000 }, (_, at) => `10.${at >> 8}.${at & 255}.0/24`).join();
  const names = Array.from({ length: 16 }, (_, at) => `web${at}`);
  const services = names.flatMap((name) => service('shop', name, 8000));
  const large = route('shop/web', [parent('edge')], {}, { rules: names.map((name) => prefixRule(`/${name}`, name)) });
  return withCheckedCluster([...base, ...services, edge('edge', {}), large], async (cluster) => {
    expect(await cluster.admit(edge('edge', { 'allow-source-range': ranges }))).toBe('');
    expect((await cluster.file('haproxy.cfg')).match(/ -f networks\//g)).toHaveLength(1);
  });
});

it('adds a route behind a password without a reload, if the proxy can add backends', async () => {
  const site = await LiveSite.create();
  const origin = await startOrigin('web');
  const listeners = [{ ...HTTP_LISTENER, port: site.ports.gateway }];
  const objects = (annotations, ...routes) => [
    ...[gatewayClass, users('infra/staff', 'alice'), ...service('shop', 'web', origin.port)],
    ...[edge('edge', annotations, listeners), web, ...routes],
  ];
  await site.start(await site.render(objects(PASSWORD)));
  const next = await site.render(objects(PASSWORD, route('shop/new', [parent('edge')])));
  const canAddBackends = (await site.ask('@1 help')).includes('add backend');
  expect(await site.publish(next)).toBe(!canAddBackends);
  await site.deploy(next);
  const statusOf = async (headers) => (await send({ host: 'new.test', headers }, site.ports.gateway)).status;
  expect([await statusOf({}), await statusOf(password('alice'))]).toEqual([401, 200]);
});

describe('while defaultAnnotations restricts access', () => {
  const settings = {
    sharedGateway: 'infra/edge',
    defaultAnnotations: { 'rendergate.dev/allow-source-range': '10.0.0.0/8' },
  };

  it('admits the shared Gateway and its routes without a warning', () =>
    withCheckedCluster(
      base,
      async ({ admit }) => expect([await admit(edge('edge', {})), await admit(web)]).toEqual(['', '']),
      settings,
    ));
});
