import { describe, expect, it } from '@jest/globals';
import { inlineRanges } from '../largest-objects.js';
import { problemsOf } from '../gateway-status.js';
import { backendRef, deleted, gateway, gatewayClass, whileStored } from '../gateway-support.js';
import { HTTP_LISTENER, httpRoute, openCluster, prefixRule, referenceGrant } from '../gateway-support.js';
import { service, tlsSecret } from '../../support/objects.js';
import { issue } from '../tls-objects.js';
import { passthroughListener, tcpListener, tcpRoute, terminatingListener, tlsRoute } from './objects.js';

interface Conditions {
  readonly conditions: readonly Record<'type' | 'status' | 'reason' | 'message', string>[];
}
interface ListenerStatus extends Conditions {
  readonly name: string;
  readonly attachedRoutes: number;
  readonly supportedKinds: readonly { readonly kind: string }[];
}

const LISTENERS = [
  HTTP_LISTENER,
  tcpListener('db', 5432),
  passthroughListener('pass', 443, '*.test'),
  terminatingListener('end', 443, '*.end.test'),
];
const edge = gateway('shop', 'edge', LISTENERS);
const [database] = service('shop', 'database') as [{ spec: { ports: object[] } }];
const BASE = [
  ...[gatewayClass, edge, tlsSecret('shop/tls', await issue('proxy', ['*.end.test']))],
  ...[...service('shop', 'a', 8001), ...service('shop', 'b', 8002), ...service('other', 'a', 8003)],
  { ...database, spec: { ports: [{ port: 80, appProtocol: 'postgresql' }] } },
];
const OFFICE = { 'rendergate.dev/allow-source-range': '10.0.0.0/8' };
const allowing = (count: number): Record<string, string> => ({
  'rendergate.dev/allow-source-range': Array.from({ length: count }, (_, index) => `::${index.toString(16)}`).join(),
});

const cluster = await openCluster(BASE);

const withStored = whileStored.bind(undefined, cluster);

const conditionsOf = (route: object): Conditions['conditions'] =>
  (cluster.status(route)?.deployed as unknown as { parents: Conditions[] }).parents[0]?.conditions ?? [];
const reasonsOf = (route: object): string =>
  conditionsOf(route)
    .map(({ reason }) => reason)
    .join(' ');
const listenersOf = (object: object): ListenerStatus[] =>
  (cluster.status(object)?.deployed as unknown as { listeners: ListenerStatus[] }).listeners;
const attachedRoutes = (): number[] => listenersOf(edge).map((listener) => listener.attachedRoutes);
const entries = async (): Promise<string[]> =>
  ((await cluster.files()).get('streams.map') ?? '').split('\n').filter(Boolean);
const oneLine = (texts: readonly string[]): string => texts.join(' ').replace(/\s+/g, ' ');
const warningsOf = async (object: object, operation?: 'DELETE'): Promise<string> =>
  oneLine((await cluster.review(object, operation)).warnings);

describe('listeners', () => {
  const other = (listeners: object[], spec = {}): object => gateway('shop', 'other', listeners, spec);
  const CONFLICT = (name: string, reason: string): string => `${name} Conflicted=True ${reason}`;

  it('each protocol takes its own kind', () => {
    expect(listenersOf(edge).map(({ supportedKinds }) => supportedKinds.map(({ kind }) => kind).join())).toEqual([
      expect.stringContaining('HTTPRoute'),
      'TCPRoute',
      'TLSRoute',
      'TLSRoute',
    ]);
  });

  it.each([
    ['TCP and TCP', [tcpListener('a', 1), tcpListener('b', 1)], 'ProtocolConflict'],
    ['TCP and TLS', [tcpListener('a', 1), passthroughListener('b', 1, 'b.test')], 'ProtocolConflict'],
    ['HTTP and TLS', [{ ...HTTP_LISTENER, name: 'a' }, passthroughListener('b', 80)], 'ProtocolConflict'],
    [
      'HTTPS and TLS for one name',
      [terminatingListener('a', 1, 'a.test', 'HTTPS'), passthroughListener('b', 1, 'a.test')],
      'HostnameConflict',
    ],
  ])('%s on one port conflict, and the port stays closed', (_, listeners, reason) =>
    withStored([other(listeners)], async () => {
      const conflicts = problemsOf(cluster, other([])).filter((problem) => problem.includes('Conflicted'));
      expect(conflicts).toEqual([CONFLICT('a', reason), CONFLICT('b', reason)]);
      expect((await cluster.files()).get('haproxy.cfg')).not.toContain('name shop_other');
    }),
  );

  it('UDP is out of scope, and leaves a TCP listener on its port alone', () =>
    withStored([other([{ name: 'udp', port: 53, protocol: 'UDP' }, tcpListener('tcp', 53)])], () => {
      expect(listenersOf(other([])).map(({ conditions }) => conditions[0])).toMatchObject([
        { reason: 'UnsupportedProtocol', message: expect.stringMatching(/UDPRoute is out of scope.*cannot carry UDP/) },
        { reason: 'Accepted' },
      ]);
    }));

  it('a terminating listener says that it verifies no client', async () => {
    const frontend = { default: { validation: { caCertificateRefs: [{ group: '', kind: 'Secret', name: 'tls' }] } } };
    const warnings = await warningsOf(other([terminatingListener('end', 443)], { tls: { frontend } }));
    expect(warnings).toContain('spec.tls.frontend applies to HTTPS only');
  });

  it('established connections get the tunnel timeout', async () => {
    const [profile] =
      /^defaults profile-stream\n( .*\n)+/m.exec((await cluster.files()).get('haproxy.cfg') ?? '') ?? [];
    expect(profile).toContain('timeout tunnel 1h');
  });
});

describe('routes', () => {
  const foreign = backendRef('a', { namespace: 'other' });

  it.each([
    ['a TCPRoute without sectionName', tcpRoute('r'), 'Accepted ResolvedRefs', [0, 1, 0, 0]],
    ['a TLSRoute for both modes', tlsRoute('r', ['*.end.test']), 'Accepted ResolvedRefs', [0, 0, 1, 1]],
    ['no hostnames, as in v1alpha2', tlsRoute('r', []), 'Accepted ResolvedRefs', [0, 0, 1, 1]],
    ['any appProtocol', tcpRoute('r', { to: ['database'] }), 'Accepted ResolvedRefs', [0, 1, 0, 0]],
    ['a missing Service', tcpRoute('r', { to: ['missing'] }), 'Accepted BackendNotFound', [0, 1, 0, 0]],
    ['another kind', tcpRoute('r', { to: [backendRef('a', { kind: 'X' })] }), 'Accepted InvalidKind', [0, 1, 0, 0]],
    ['no grant', tlsRoute('r', ['a.test'], { to: [foreign] }), 'Accepted RefNotPermitted', [0, 0, 1, 0]],
    ['a TCPRoute on TLS', tcpRoute('r', { on: ['pass'] }), 'NotAllowedByListeners ResolvedRefs', [0, 0, 0, 0]],
    [
      'a TLSRoute on HTTP',
      tlsRoute('r', ['a.test'], { on: ['http'] }),
      'NotAllowedByListeners ResolvedRefs',
      [0, 0, 0, 0],
    ],
    ['another hostname', tlsRoute('r', ['a.example']), 'NoMatchingListenerHostname ResolvedRefs', [0, 0, 0, 0]],
    [
      'no such listener',
      tcpRoute('r', { on: ['x'], to: ['missing'] }),
      'NoMatchingParent BackendNotFound',
      [0, 0, 0, 0],
    ],
    [
      'an HTTPRoute on TLS',
      httpRoute('shop', 'r', { parentRefs: [{ name: 'edge', port: 443 }], rules: [prefixRule('/', 'a')] }),
      'NotAllowedByListeners ResolvedRefs',
      [0, 0, 0, 0],
    ],
  ])('status of %s', (_, route, reasons, attached) =>
    withStored([route], () => expect([reasonsOf(route), attachedRoutes()]).toEqual([reasons, attached])),
  );

  it('a ReferenceGrant counts only for the kind that it names', async () => {
    const routes = [tcpRoute('r', { to: [foreign] }), tlsRoute('r', ['a.test'], { to: [foreign] })];
    const grant = referenceGrant('other', 'grant', { kind: 'TCPRoute', namespace: 'shop' }, { kind: 'Service' });
    await withStored([...routes, grant], async () => {
      expect(routes.map(reasonsOf)).toEqual(['Accepted ResolvedRefs', 'Accepted RefNotPermitted']);
      expect(conditionsOf(routes[1] ?? {})[1]?.message).toContain('(connections are rejected)');
      expect((await cluster.files()).get('haproxy.cfg')?.match(/^backend t\w+route:\S+/gm)).toEqual([
        'backend tcproute:shop_r_other_a_80',
      ]);
    });
  });

  it('the oldest route wins, the other is told, and takes over after it', async () => {
    const older = tcpRoute('z-older');
    const newer = tcpRoute('newer', { to: ['b'], age: 1 });
    const loss = 'shop/z-older (older) takes the connections of listener db';
    await withStored([older], async () => {
      expect(await warningsOf(newer)).toContain(loss);
      await withStored([newer], async () => {
        expect(conditionsOf(newer)[0]).toMatchObject({ status: 'True', message: expect.stringContaining(loss) });
        expect(attachedRoutes()).toEqual([0, 2, 0, 0]);
        expect(await entries()).toContain('@shop_edge_db tcproute:shop_z-older');
        await cluster.store(deleted(older));
        expect(await entries()).toContain('@shop_edge_db tcproute:shop_newer');
        expect(conditionsOf(newer)[0]?.message).toBe('The route is accepted');
      });
    });
  });

  const INJECTION = 'a.test x\n=b.test@shop_edge_pass %[env(HOME)]';
  it.each([
    ['spec.hostnames[1]', tlsRoute('r', ['a.test', INJECTION])],
    ['spec.hostnames[0]', tlsRoute('r', [{}])],
    ['spec.hostnames[0]', tlsRoute('r', ['*.1.2.3.4.5.6.7.8.9.10.test'])],
    ['spec.rules', tcpRoute('r', { spec: { rules: [] } })],
    ['spec.rules', tcpRoute('r', { spec: { rules: INJECTION } })],
    ['spec.rules[0].backendRefs', tcpRoute('r', { to: Array.from({ length: 17 }, () => 'a') })],
    ['spec.rules[0].backendRefs[0]', tcpRoute('r', { spec: { rules: [{ backendRefs: [7] }] } })],
    ['spec.rules[0].backendRefs[0].weight', tcpRoute('r', { to: [backendRef('a', { weight: INJECTION })] })],
  ])('an invalid %s is denied, and takes no connections if it is stored', async (field, route) => {
    expect(await cluster.review(route)).toMatchObject({ allowed: false, message: expect.stringContaining(field) });
    await withStored([route], async () => {
      expect([reasonsOf(route), await entries()]).toEqual(['UnsupportedValue ResolvedRefs', []]);
    });
  });

  it('only the first rule of an alpha version is served', async () => {
    const route = tcpRoute('r', { spec: { rules: ['a', 'b'].map((name) => ({ backendRefs: [backendRef(name)] })) } });
    expect((await cluster.review(route)).message).toContain('spec.rules[1]');
    await withStored([route], async () => {
      expect(conditionsOf(route)[2]).toMatchObject({ type: 'PartiallyInvalid', status: 'True' });
      expect(await entries()).toContain('tcproute:shop_r 1|0|tcproute:shop_r_a_80|1');
    });
  });

  it.each([
    ['an access rule that needs HTTP', { annotations: { 'rendergate.dev/auth-secret': 'staff' } }],
    ['an invalid source range', { annotations: { 'rendergate.dev/allow-source-range': INJECTION } }],
    ['too many source ranges', { annotations: allowing(10_001) }],
    ['source ranges and an invalid rule', { annotations: OFFICE, spec: { rules: [] } }],
  ])('a route with %s keeps its hostname and rejects its connections', async (_, options) => {
    const route = tlsRoute('r', ['a.test'], options);
    expect((await cluster.review(route)).allowed).toBe(false);
    await withStored([route], async () => {
      expect(reasonsOf(route)).toBe('Accepted AccessRuleNotEnforced');
      expect(await entries()).toEqual([
        'tlsroute:shop_r:passthrough 1|1',
        '=a.test@shop_edge_pass tlsroute:shop_r:passthrough',
      ]);
    });
  });

  it('the largest route is served, and new listeners cannot make it fail', async () => {
    const label = 'x'.repeat(60);
    const hostnames = Array.from({ length: 1024 }, (_, index) => `h${index}.${label}.${label}.${label}.test`);
    const to = Array.from({ length: 16 }, (_, index) => backendRef(index % 2 ? 'a' : 'b', { weight: 1_000_000 }));
    const route = tlsRoute('r', hostnames, { to, spec: { parentRefs: [{ name: 'wide' }] } });
    const wide = (count: number): object =>
      gateway(
        'shop',
        'wide',
        Array.from({ length: count }, (_, index) => passthroughListener(`l${index}`, 1000 + index)),
      );
    await withStored([wide(1), route], async () => {
      expect(await entries()).toHaveLength(1025);
      await cluster.store(wide(6));
      expect(cluster.world.runtime.coordinator.quarantined).toEqual([]);
      expect(conditionsOf(route)[0]?.message).toContain('too large to be served in full on listener l4');
    });
  }, 60_000);
});

describe('traffic', () => {
  const wildcard = tlsRoute('wildcard', ['*.test'], { on: ['pass'] });
  const admin = tlsRoute('admin', ['admin.test'], { to: ['b'], annotations: OFFICE });
  const trace = async (host: string, port: number) => {
    const request = { scheme: 'https', host, port, method: 'GET', target: '/', headers: [] } as const;
    return (await cluster.world.runtime.host.request('traceRequest', request))?.[0];
  };

  it('explain follows a connection to its Service', () =>
    withStored([admin, tcpRoute('db')], async () => {
      expect((await trace('admin.test', 443))?.answer).toMatchObject({
        backends: [{ service: 'shop/b:80' }],
        access: [{ type: 'allow list' }],
      });
      expect((await trace('any.test', 5432))?.answer?.object).toMatchObject({ kind: 'TCPRoute', name: 'db' });
      expect((await trace('other.test', 443))?.refusal).toEqual({
        cause: 'no route takes the connections for other.test',
      });
    }));

  it('a deletion warns if a restricted host falls to an open route', () =>
    withStored([wildcard, admin], async () => {
      expect(await warningsOf(admin, 'DELETE')).toMatch(/admin\.test.*allow list/);
    }));

  it('an update that breaks a working route by itself is denied', () =>
    withStored([tcpRoute('db')], async () => {
      const review = await cluster.review(tcpRoute('db', { to: [backendRef('a', { kind: 'Servcie' })] }));
      expect(review).toMatchObject({ allowed: false, message: expect.stringContaining('Servcie') });
    }));
});

it("a route has to opt out of the operator's global authentication", async () => {
  const guarded = await openCluster(BASE, { externalAuth: { global: { url: 'http://auth.test/check' } } });
  expect((await guarded.review(tcpRoute('db'))).message).toContain('enable-global-auth');
  const annotations = { 'rendergate.dev/enable-global-auth': 'false' };
  expect(await guarded.review(tcpRoute('db', { annotations }))).toMatchObject({ allowed: true, warnings: [] });
}, 60_000);

it('a quarantined route with source ranges keeps its listener and rejects its connections', async () => {
  const objects = [...BASE, tcpRoute('r'), tcpRoute('open', { age: 1 })];
  const small = await openCluster(objects, {}, undefined, undefined, { render: { maxInstanceBytes: 75_000 } });
  await small.store(tcpRoute('r', { annotations: { 'rendergate.dev/allow-source-range': inlineRanges(6000) } }));
  expect(small.world.runtime.coordinator.quarantined).toHaveLength(1);
  expect((await small.files()).get('streams.map')).toContain('tcproute:shop_r 1|1\n@shop_edge_db tcproute:shop_r\n');
}, 60_000);

it('a change executes as many instances with 200 routes as with 6, and keeps the check scoped', async () => {
  const pair = (index: number, to = 'a'): object[] => [
    tlsRoute(`r${index}`, [`r${index}.test`], { to: [to], age: 1 }),
    tcpRoute(`r${index}`, { to: [to], age: index === 0 ? 0 : 1 }),
  ];
  const pairs = (count: number): object[] => Array.from({ length: count }, (_, index) => pair(index)).flat();
  const measure = async (): Promise<number[]> => {
    const counts: number[] = [];
    for (const object of [...pair(0, 'b'), ...pair(9999)]) {
      counts.push((await cluster.review(object)).executed);
      expect(cluster.world.records.at(-1)).toMatchObject({ message: '', checkScope: 'change' });
    }
    return counts;
  };
  await withStored(pairs(3), async () => {
    const small = await measure();
    // An added route also updates attachedRoutes.
    expect(small).toEqual([6, 6, 7, 7]);
    await withStored(pairs(100), async () => expect(await measure()).toEqual(small));
  });
}, 60_000);
