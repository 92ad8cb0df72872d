import { beforeAll, describe, expect, it } from '@jest/globals';
import { loadModule } from '../../scripts/generate/load-module.js';
import { REPLACEABLE_WATCHES } from '../../src/config/shipped-contract.js';
import { webhookOf } from '../../src/install/webhook-rules.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { byLine, ScriptedChecker } from '../support/scripted-checker.js';
import { ACKNOWLEDGED, API_VERSIONS, login, policy, target } from './foreign-policy-objects.js';
import {
  backendRef,
  deleted,
  gateway,
  GATEWAY_GROUP,
  gatewayClass,
  type GatewayCluster,
  HTTP_LISTENER,
  httpRoute,
  openCluster,
  openGatewaySite,
  prefixRule,
  referenceGrant,
  shippedWith,
  whileStored,
} from './gateway-support.js';
import { http, listenerSet, setRoute, sharedGateway } from './listener-set-objects.js';
import { startOrigin } from './origin.js';
import { send } from './site.js';
import { tcpListener, tcpRoute } from './streams/objects.js';

const MIDDLEWARES = 'traefik.ingress.kubernetes.io/router.middlewares';
const ON_ROUTE = { targetRefs: [target('HTTPRoute', 'admin')] };
const ON_SERVICE = { targetRefs: [target('Service', 'web')] };
const BY_LABEL = { kind: 'HTTPRoute', matchLabels: { access: 'staff' } };

const admin = (): object =>
  httpRoute(
    'shop',
    'admin',
    { rules: [prefixRule('/admin', 'web', { name: 'all' })] },
    { labels: { access: 'staff' } },
  );
const site = (annotations = {}): object =>
  ingress('shop', 'site', { rules: [rule('site.test', ['Prefix', '/', 'web'])] }, annotations);
const acknowledging = (value: string) => ({ annotations: { [ACKNOWLEDGED]: value } });
const base = [ingressClass, gatewayClass, gateway('shop', 'edge'), ...service('shop', 'web', 8001)];

async function closed(cluster: GatewayCluster, ...objects: object[]): Promise<string[]> {
  const start = cluster.events.length;
  await whileStored(cluster, objects, () => undefined);
  const events = cluster.events.slice(start).filter(({ reason }) => reason === 'AccessRuleNotEnforced');
  return [...new Set(events.map(({ name }) => name))].sort();
}

it('watches each kind of the table, and lets no outage block it', () => {
  const { POLICY_KINDS } = loadModule<{ POLICY_KINDS: Record<string, { kind: string }> }>('foreign-policies/kinds');
  const { watchedResources, components } = shippedWith();
  const aliases = Object.keys(POLICY_KINDS);
  const watches = watchedResources.filter(({ alias }) => aliases.includes(alias));
  expect(components.find(({ name }) => name === 'foreign-policy')?.sources).toEqual(aliases);
  expect(Object.fromEntries(watches.map(({ kind, apiVersion }) => [kind, apiVersion]))).toEqual(API_VERSIONS);
  for (const { alias, apiVersion, resource, ...watch } of watches) {
    expect(watch).toMatchObject({ kind: POLICY_KINDS[alias].kind, optional: true, absentIfForbidden: {} });
    expect(REPLACEABLE_WATCHES).toContain(alias);
    const request = { group: apiVersion.split('/')[0], resource, operation: 'CREATE', namespace: 'shop' };
    expect(webhookOf(request, 'gate', {}, watchedResources)).toBe('best-effort.rendergate.dev');
  }
});

describe('the shipped templates', () => {
  let cluster: GatewayCluster;
  beforeAll(async () => {
    cluster = await openCluster([...base, admin(), site()]);
  });
  const istio = (spec: object, metadata = {}) => policy('AuthorizationPolicy', spec, metadata);
  const onGateway = { targetRef: target('Gateway', 'edge') };
  const everywhere = { targetSelectors: [{ ...BY_LABEL, namespaces: { from: 'All' } }] };
  const grant = (to: object = {}) =>
    referenceGrant(
      'shop',
      'policies',
      { group: 'gateway.envoyproxy.io', kind: 'SecurityPolicy', namespace: 'security' },
      { group: GATEWAY_GROUP, kind: 'HTTPRoute', ...to },
    );

  it.each<[string, string[], ...object[]]>([
    ['a password', ['admin'], login(ON_ROUTE)],
    ['client certificates', ['edge'], policy('ClientTrafficPolicy', { ...onGateway, tls: { clientValidation: {} } })],
    ['an extension', ['admin'], policy('EnvoyExtensionPolicy', { ...ON_ROUTE, wasm: [{ name: 'waf' }] })],
    ['an Istio policy without rules', ['edge'], istio(onGateway)],
    ['a policy of kgateway', ['admin'], policy('TrafficPolicy', { ...ON_ROUTE, extAuth: { extensionRef: {} } })],
    ["Kuadrant's defaults", ['edge'], policy('AuthPolicy', { ...onGateway, defaults: { rules: {} } })],
    ['an OIDC login', ['edge'], policy('OIDCPolicy', onGateway)],
    ['a snippet', ['edge'], policy('SnippetsPolicy', { ...onGateway, snippets: [{ value: 'deny all;' }] })],
    ['a firewall', ['admin'], policy('WAFPolicy', ON_ROUTE)],
    ['a rule', ['admin'], login({ targetRef: target('HTTPRoute', 'admin', { sectionName: 'all' }) })],
    ['a selector', ['admin'], login({ targetSelectors: [BY_LABEL] })],
    ['a selector with a grant', ['admin'], login(everywhere, { namespace: 'security' }), grant()],
    ['a Service', ['admin', 'site'], istio(ON_SERVICE)],
    ['a class', ['edge'], istio({ targetRefs: [target('GatewayClass', 'haproxy')] })],
    ["a Gateway's Pods", ['edge'], istio({ selector: { matchLabels: { [`${GATEWAY_GROUP}/gateway-name`]: 'edge' } } })],
    ['their older label', ['edge'], istio({ selector: { matchLabels: { 'istio.io/gateway-name': 'edge' } } })],
    ['a whole namespace', ['edge'], istio({})],
    ['an empty selector', ['edge'], istio({ selector: {} })],
    [
      "the labels of a Gateway's Pods",
      ['public'],
      gateway('shop', 'public', undefined, { infrastructure: { labels: { zone: 'public' } } }),
      istio({ selector: { matchLabels: { zone: 'public' } } }),
    ],
  ])('%s closes %j', async (_, names, ...objects) => {
    expect(await closed(cluster, ...objects)).toEqual(names);
  });

  it.each<[string, ...object[]]>([
    ['only CORS', policy('SecurityPolicy', { ...ON_ROUTE, cors: { allowOrigins: ['*'] } })],
    ['a disabled feature', policy('TrafficPolicy', { ...ON_ROUTE, extAuth: { disable: {} } })],
    ['an audit', istio({ ...ON_SERVICE, action: 'AUDIT' })],
    ['a dry run', istio(ON_SERVICE, { annotations: { 'istio.io/dry-run': 'true' } })],
    ["an application's Pods", istio({ selector: { matchLabels: { app: 'web' } } })],
    ['the whole of another namespace', istio({}, { namespace: 'b' })],
    ['another kind', login({ targetRef: target('GRPCRoute', 'admin') })],
    ['another group', istio({ targetRef: target('Gateway', 'edge', { group: 'networking.istio.io' }) })],
    ['a missing rule', login({ targetRef: target('HTTPRoute', 'admin', { sectionName: 'other' }) })],
    ['other labels', login({ targetSelectors: [{ ...BY_LABEL, matchLabels: { access: 'all' } }] })],
    [
      'another namespace',
      login({ targetRef: target('HTTPRoute', 'admin', { namespace: 'shop' }) }, { namespace: 'b' }),
    ],
    ['a selector without a grant', login(everywhere, { namespace: 'b' }), grant()],
    ['a grant for another route', login(everywhere, { namespace: 'security' }), grant({ name: 'other' })],
    ['a class, from elsewhere', istio({ targetRef: target('GatewayClass', 'haproxy') }, { namespace: 'b' })],
    ['malformed targets', login({ targetRef: 7, targetRefs: [null, { kind: {} }], targetSelectors: 'all' })],
    ['no spec', policy('WAFPolicy', null)],
    [
      "another controller's objects",
      gateway('shop', 'theirs', undefined, { gatewayClassName: 'envoy' }),
      httpRoute('shop', 'theirs', { parentRefs: [{ name: 'theirs' }] }),
      login({ targetRefs: [target('Gateway', 'theirs'), target('HTTPRoute', 'theirs')] }),
    ],
  ])('%s changes nothing', async (_, ...objects) => {
    const files = await cluster.files();
    await whileStored(cluster, objects, async () => expect(await cluster.files()).toEqual(files));
  });

  it('warns that a policy for the whole mesh closes no Gateway elsewhere', async () => {
    const { warnings } = await cluster.review(istio({}, { namespace: 'istio-system' }));
    expect(warnings.join(' ')).toContain('the Gateways in other namespaces are served without this policy');
  });

  it("denies Traefik's TLS options until they are acknowledged", async () => {
    const options = { 'traefik.ingress.kubernetes.io/router.tls.options': 'shop-mtls@kubernetescrd' };
    expect((await cluster.review(site(options))).message.replace(/\s+/g, ' ')).toContain('replace each TLS option');
    const acknowledged = { ...options, 'rendergate.dev/acknowledged-policies': 'shop-mtls@kubernetescrd' };
    expect((await cluster.review(site(acknowledged))).allowed).toBe(true);
  });

  it('admits the policy with a warning, and denies a new target until it acknowledges the policy', async () => {
    const cors = policy('SecurityPolicy', { ...ON_ROUTE, cors: {} });
    await whileStored(cluster, [cors], async () => {
      const { allowed, warnings } = await cluster.review(login(ON_ROUTE));
      expect([allowed, warnings.join(' ')]).toEqual([true, expect.stringMatching(/403.*SecurityPolicy\/staff/)]);
    });
    const route = (metadata: object = {}) => httpRoute('shop', 'new', { rules: [prefixRule('/new', 'web')] }, metadata);
    await whileStored(cluster, [login({ targetRef: target('HTTPRoute', 'new') })], async () => {
      const { allowed, message } = await cluster.review(route(acknowledging('AuthPolicy/staff')));
      expect([allowed, message]).toEqual([false, expect.stringContaining(`${ACKNOWLEDGED}: SecurityPolicy/staff`)]);
      expect(message).toContain('restrict access with rendergate.dev/auth-secret');
      const acknowledged = await cluster.review(route(acknowledging('AuthPolicy/a, SecurityPolicy/staff')));
      expect(acknowledged).toMatchObject({ allowed: true, warnings: [] });
    });
  });

  it("denies Traefik's middlewares until each is acknowledged", async () => {
    const review = (names: string) =>
      cluster.review(site({ [MIDDLEWARES]: 'shop-https@kubernetescrd,login@file', [ACKNOWLEDGED]: names }));
    expect(await review('login@file')).toMatchObject({
      allowed: false,
      message: expect.stringContaining(ACKNOWLEDGED),
    });
    expect(await review('login@file, shop-https@kubernetescrd')).toMatchObject({ allowed: true, warnings: [] });
  });

  it('keeps clients out, and leaves their requests to no broader route or listener', async () => {
    const { port } = await startOrigin();
    const [web, slices] = service('shop', 'known', port) as [{ metadata: object }, object];
    const to = (path: string, name = path.slice(1)) => ({ rules: [prefixRule(path, name)] });
    const served = await openGatewaySite([
      ...[ingressClass, gatewayClass, ...['web', 'open'].flatMap((name) => service('shop', name, port))],
      ...[{ ...web, metadata: { ...web.metadata, ...acknowledging('AuthorizationPolicy/staff') } }, slices],
      gateway('shop', 'edge', [HTTP_LISTENER, http('inner', 'inner.test')]),
      ...[httpRoute('shop', 'all', to('/', 'open')), httpRoute('shop', 'admin', to('/admin', 'open'))],
      httpRoute('shop', 'done', to('/done', 'open'), acknowledging('SecurityPolicy/staff')),
      ...[httpRoute('shop', 'web', to('/web')), httpRoute('shop', 'known', to('/known')), site()],
      login({
        targetRefs: [
          ...['admin', 'done'].map((name) => target('HTTPRoute', name)),
          target('Gateway', 'edge', { sectionName: 'inner' }),
        ],
      }),
      istio({ targetRefs: [target('Service', 'web'), target('Service', 'known')] }),
    ]);
    const statuses: Record<string, number> = {};
    for (const path of ['/', '/admin', '/done', '/web', '/known'])
      statuses[path] = (await served.ask('shop/edge', { host: 'a.test', path })).status;
    statuses['inner'] = (await served.ask('shop/edge', { host: 'inner.test', path: '/' })).status;
    statuses['site'] = (await send({ host: 'site.test', path: '/' }, served.ingressPort)).status;
    expect(statuses).toEqual({
      '/': 200,
      '/admin': 403,
      '/done': 200,
      '/web': 403,
      '/known': 200,
      inner: 404,
      site: 403,
    });
  });
});

describe('with the current templates', () => {
  let cluster: GatewayCluster;
  beforeAll(async () => {
    cluster = await openCluster([...base, admin()], {}, new ScriptedChecker(byLine));
  });

  it('closes ListenerSets, GRPCRoutes and TCPRoutes', async () => {
    const objects = [
      ...[sharedGateway(), listenerSet('shop/set', [http('a', 'set.test')]), setRoute('shop/set')],
      { ...httpRoute('shop', 'grpc', { rules: [{ backendRefs: [backendRef('web')] }] }), kind: 'GRPCRoute' },
      gateway('shop', 'streams', [tcpListener('db', 5432)]),
      tcpRoute('db', { to: ['web'], spec: { parentRefs: [{ name: 'streams' }] } }),
      login({ targetRefs: [target('ListenerSet', 'set'), target('GRPCRoute', 'grpc'), target('TCPRoute', 'db')] }),
    ];
    expect(await closed(cluster, ...objects)).toEqual(['db', 'grpc', 'set']);
  });

  it('tells a route of the policy on a Service in another namespace only with a grant', async () => {
    const rules = [{ backendRefs: [backendRef('web', { namespace: 'other' })] }];
    const objects = [
      ...[...service('other', 'web', 8002), httpRoute('shop', 'far', { rules })],
      policy('AuthorizationPolicy', ON_SERVICE, { namespace: 'other' }),
    ];
    const grant = referenceGrant('other', 'shop', { kind: 'HTTPRoute', namespace: 'shop' }, { kind: 'Service' });
    expect(await closed(cluster, ...objects)).toEqual([]);
    expect(await closed(cluster, ...objects, grant)).toEqual(['far']);
  });

  it("warns that a policy on the class does not cover other namespaces' Gateways", async () => {
    const root = policy('AuthorizationPolicy', { targetRef: target('GatewayClass', 'haproxy') }, { namespace: 'root' });
    expect((await cluster.review(root)).warnings.join(' ')).toContain('are served without this policy');
  });

  const labels = BY_LABEL.matchLabels;
  it.each([
    ['adds a selected label', {}],
    ['withdraws the acknowledgement', { labels, ...acknowledging('SecurityPolicy/staff') }],
  ])('does not keep an open revision in service if a quarantined one %s', async (_, metadata) => {
    const isServed = async () => (await cluster.files()).get('haproxy.cfg')?.includes('name shop_edge_80');
    await cluster.store(
      login({ targetSelectors: [{ ...BY_LABEL, kind: 'Gateway' }] }),
      gateway('shop', 'edge', undefined, {}, metadata),
    );
    expect(await isServed()).toBe(true);
    await cluster.store(gateway('shop', 'edge', [HTTP_LISTENER, HTTP_LISTENER], {}, { labels }));
    expect([cluster.world.runtime.coordinator.quarantined.length, await isServed()]).toEqual([1, false]);
    await cluster.store(deleted(login({})), gateway('shop', 'edge'));
  });

  it('serves the route with a warning under unsupportedAccessRules: warn', async () => {
    const lenient = await openCluster([...base, admin(), login(ON_ROUTE)], { unsupportedAccessRules: 'warn' });
    expect(lenient.events.map(({ reason }) => reason)).toEqual(['AccessRuleIgnored']);
    expect((await lenient.files()).get('haproxy.cfg')).toContain(':8001');
  });
});
