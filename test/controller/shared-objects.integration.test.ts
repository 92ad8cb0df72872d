// Counts the instances that an edit of an object with many readers executes.
import { beforeAll, describe, expect, it } from '@jest/globals';

import { compatibleClassNamed, ingress, ingressClass, rule, service, tlsSecret } from '../support/objects.js';
import { assertNoneQuarantined, type GatewayCluster, openCluster } from './cluster.js';
import {
  backendRef,
  GATEWAY_GROUP,
  gatewayClass,
  httpRoute,
  namespaceObject,
  referenceGrant,
} from './gateway-objects.js';
import { http, https, listenerSet, sharedGateway } from './listener-set-objects.js';
import { issue } from './tls-objects.js';

const KINDS = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute'];
const ALL = { namespaces: { from: 'All' } };

const allowing = (listener: object, allowedRoutes: object = ALL): object => ({ ...listener, allowedRoutes });
const selecting = (selector: object): object => ({ namespaces: { from: 'Selector', selector } });
const tcp = (name: string, port: number): object => ({ name, port, protocol: 'TCP' });
const tls = (name: string, hostname: string | undefined, port: number): object => ({
  ...http(name, hostname, port),
  protocol: 'TLS',
  tls: { mode: 'Passthrough' },
});

/** Each parent has its own range of ports. */
function listenersFrom(port: number, secret = 'tls'): object[] {
  const web = [http('http', undefined, port), https('https', '*.shop.test', secret, port + 1)];
  return [...web, tls('tls', undefined, port + 2), tcp('tcp', port + 3)].map((one) => allowing(one));
}

const PARENTS = [
  { kind: 'Gateway', port: 1000, make: (listeners: object[]) => sharedGateway(listeners) },
  { kind: 'ListenerSet', port: 2000, make: (listeners: object[]) => listenerSet('infra/edge', listeners) },
];

function withMetadata(object: object, metadata: object): object {
  return { ...object, metadata: { ...(object as { metadata: object }).metadata, ...metadata } };
}

function route(kind: string, name: string, parentRef: object): object {
  const spec = {
    parentRefs: [{ namespace: 'infra', name: 'edge', ...parentRef }],
    ...(kind !== 'TCPRoute' && { hostnames: [`${name}.${kind.toLowerCase()}.shop.test`] }),
    rules: [{ backendRefs: [backendRef('web', { namespace: 'infra' })] }],
  };
  return { ...httpRoute('shop', name, spec), kind };
}

const defaultClass = (annotations: object = {}): object =>
  withMetadata(ingressClass, {
    annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true', ...annotations },
  });

const grant = (kind: string, namespace = 'shop'): object =>
  referenceGrant('infra', `${kind.toLowerCase()}-${namespace}`, { kind, namespace }, { kind: 'Service' });

function repeatingGrant(): object {
  const from = { group: GATEWAY_GROUP, kind: 'HTTPRoute', namespace: 'shop' };
  return { ...grant('HTTPRoute', 'again'), spec: { from: [from, from], to: [{ group: '', kind: 'Service' }] } };
}

describe.each([{}, { hostOwnership: { mode: 'first' } }])('with the settings %j', (settings) => {
  /** Opens a cluster with few readers and one with many. Returns how many more instances a review executes in the latter. */
  function compare(readers: (index: number) => object[]): (edited: object) => Promise<number> {
    let few: GatewayCluster;
    let many: GatewayCluster;
    beforeAll(async () => {
      const pair = await issue('shop', ['*.shop.test']);
      const objects = [
        gatewayClass,
        defaultClass(),
        ...PARENTS.map(({ port, make }) => make(listenersFrom(port))),
        ...KINDS.map((kind) => grant(kind)),
        ...['infra', 'shop'].flatMap((name) => [namespaceObject(name, { team: name }), ...service(name, 'web', 8001)]),
        ...['infra/tls', 'infra/next'].map((title) => tlsSecret(title, pair)),
      ];
      const gateway = { staticAddresses: ['192.0.2.0/24'], service: { selector: { app: 'haproxy' } } };
      const open = (length: number) =>
        openCluster([...objects, ...Array.from({ length }, (_, index) => readers(index)).flat()], {
          ...settings,
          gateway,
        });
      few = await open(2);
      many = await open(6);
      assertNoneQuarantined(many);
    });
    return async (edited) => {
      const small = await few.review(edited);
      const large = await many.review(edited);
      expect([small, large]).toMatchObject([{ allowed: true }, { allowed: true }]);
      return large.executed - small.executed;
    };
  }

  describe.each(PARENTS)('the routes of a $kind', ({ kind: parentKind, port, make }) => {
    const listeners = listenersFrom(port);
    const onNewPort = http('new', undefined, 81);

    describe('that select no listener', () => {
      const growth = compare((index) => KINDS.map((kind) => route(kind, `r${index}`, { kind: parentKind })));
      const byName = { key: 'kubernetes.io/metadata.name', operator: 'In', values: ['infra', 'other'] };

      it.each([
        ['another hostname', allowing(https('new', 'new.shop.test', 'tls', port + 1))],
        ['another wildcard', allowing(http('new', '*.other.test', port))],
        ['another server name', allowing(tls('new', 'new.shop.test', port + 2))],
        ['an unsupported protocol', allowing({ ...onNewPort, protocol: 'UDP' })],
        ['its own namespace', onNewPort],
        ['TCP in its own namespace', tcp('new', 81)],
        ['namespaces with another label', allowing(onNewPort, selecting({ matchLabels: { team: 'infra' } }))],
        ['namespaces with other names', allowing(onNewPort, selecting({ matchExpressions: [byName] }))],
      ])('do not run for a listener for %s', async (_, added) => {
        expect(await growth(make([...listeners, added]))).toBe(0);
        expect(await growth(make([added, ...listeners]))).toBe(0);
      });

      it.each([
        ['labels', withMetadata(make(listeners), { labels: { a: 'b' } })],
        ['annotations', withMetadata(make(listeners), { annotations: { a: 'b' } })],
        ['certificates', make(listenersFrom(port, 'next'))],
        ['the order of listeners', make(listeners.toReversed())],
        ['addresses', sharedGateway(listenersFrom(1000), { addresses: [{ value: '192.0.2.7' }] })],
        ['their ReferenceGrant', withMetadata(grant('HTTPRoute'), { labels: { a: 'b' } })],
        ['a grant that repeats their permission', repeatingGrant()],
        ['the grants for another namespace', grant('HTTPRoute', 'other')],
        ['the GatewayClass', withMetadata(gatewayClass, { annotations: { a: 'b' } })],
      ])('do not run for an edit of %s', async (_, edited) => {
        expect(await growth(edited)).toBe(0);
      });

      it('do not run for a renewal', async () => {
        expect(await growth(tlsSecret('infra/tls', await issue('renewed', ['*.shop.test'])))).toBe(0);
      });

      it.each([ALL, selecting({ matchLabels: { team: 'shop' } })])(
        'run for a listener that allows %j',
        async (allowed) => {
          expect(await growth(make([...listeners, allowing(onNewPort, allowed)]))).toBeGreaterThan(0);
        },
      );
    });

    describe('that get a new port', () => {
      const growth = compare((index) => [route('HTTPRoute', `r${index}`, { kind: parentKind })]);

      it('do not run their backends', async () => {
        const moreRoutes = 4;
        const templatesPerRoute = 4;
        expect(await growth(make([...listeners, allowing(onNewPort)]))).toBe(templatesPerRoute * moreRoutes);
      });
    });

    describe('that select a listener or are of another kind', () => {
      const growth = compare((index) => [
        route('HTTPRoute', `all${index}`, { kind: parentKind }),
        ...KINDS.flatMap((kind, at) => [
          route(kind, `name${index}`, { kind: parentKind, sectionName: ['http', 'https', 'tls', 'tcp'][at] }),
          route(kind, `port${index}`, { kind: parentKind, port: port + at }),
        ]),
      ]);

      it.each([
        ['GRPCRoutes', allowing(onNewPort, { ...ALL, kinds: [{ kind: 'GRPCRoute' }] })],
        ['TLSRoutes', allowing(tls('new', undefined, 81))],
        ['TCPRoutes', allowing(tcp('new', 81))],
      ])('do not run for a new port for all %s', async (_, added) => {
        expect(await growth(make([added, ...listeners]))).toBe(0);
      });
    });
  });

  describe('Ingresses', () => {
    const growth = compare((index) =>
      ['haproxy', undefined].map((ingressClassName, at) => {
        const name = `i${index}-${at}`;
        return ingress('shop', name, { ingressClassName, rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] });
      }),
    );

    it('run only for the annotations of their class that they use', async () => {
      expect(await growth(defaultClass({ note: 'x' }))).toBe(0);
      expect(await growth(compatibleClassNamed('other'))).toBe(0);
      expect(await growth(defaultClass({ 'rendergate.dev/compatibility': 'ingress-nginx' }))).toBeGreaterThan(0);
    });
  });

  describe('ListenerSets', () => {
    const growth = compare((index) => [listenerSet(`shop/s${index}`, [http('web', `s${index}.test`, 1000)])]);

    it('do not run for a new listener of their Gateway', async () => {
      expect(await growth(sharedGateway([...listenersFrom(1000), http('new', 'new.test', 1000)]))).toBe(0);
    });
  });
});
