// Annotations that nothing reads: unknown ones under rendergate's prefix, and other controllers' access rules.
import { createServer } from 'node:http';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { listen } from '../../support/listen.js';
import { ingress, ingressClass, rule, service } from '../../support/objects.js';
import { type GatewayCluster, openCluster, whileStored } from '../cluster.js';
import { edge, ownListener, parent, route } from '../gateway-access/objects.js';
import { backendRef, gatewayClass, HTTP_LISTENER } from '../gateway-objects.js';
import { LiveSite } from '../live-site.js';
import { send } from '../site.js';
import { tcpListener } from '../streams/objects.js';
import { upgradeReports } from './upgrade.js';

type Annotations = Readonly<Record<string, string>>;

const ALB = 'alb.ingress.kubernetes.io';
const RULES: Annotations[] = [
  { 'rendergate.dev/allowed-subnets': '10.0.0.0/8' },
  { 'rendergate.dev/deny-sorce-range': '10.0.0.0/8' },
  { 'rendergate.dev/admin-password': 'staff' },
  { 'rendergate.dev/require-login': 'true' },
  { 'rendergate.io/auth-secret': 'staff' },
  { 'konghq.com/plugins': 'acl, cors', 'rendergate.dev/acknowledged-policies': 'cors' },
  { 'k8s.apisix.apache.org/blocklist-source-range': '10.0.0.0/8' },
  { 'k8s.apisix.apache.org/auth-uri': 'http://login.test/' },
  { [`${ALB}/inbound-cidrs`]: '10.0.0.0/8' },
  { [`${ALB}/scheme`]: 'internal' },
  { [`${ALB}/wafv2-acl-arn`]: 'arn:aws:wafv2:acl' },
  { [`${ALB}/mutual-authentication`]: '[{"port": 443, "mode": "verify"}]' },
  { 'appgw.ingress.kubernetes.io/use-private-ip': 'true' },
  { 'octavia.ingress.kubernetes.io/whitelist-source-range': '10.0.0.0/8' },
];
const HARMLESS: Annotations[] = [
  { 'konghq.com/strip-path': 'true', 'projectcontour.io/num-retries': '2', 'example.com/password-policy': 'long' },
  { 'konghq.com/plugins': 'cors', 'rendergate.dev/acknowledged-policies': 'cors' },
  { [`${ALB}/scheme`]: 'internet-facing', [`${ALB}/inbound-cidrs`]: '0.0.0.0/0', [`${ALB}/wafv2-acl-arn`]: 'none' },
  {
    [`${ALB}/auth-type`]: 'none',
    [`${ALB}/auth-scope`]: 'openid',
    [`${ALB}/mutual-authentication`]: '[{"mode": "off"}]',
  },
];
const UNKNOWN: Annotations[] = [{ 'rendergate.dev/team': 'shop' }, { 'rendergate.dev/require-login': 'false' }];

function annotated(object: object, annotations: Annotations): object {
  const { metadata } = object as { metadata: object };
  return { ...object, metadata: { ...metadata, annotations } };
}

const site = (name: string): object => ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] });
const forwarding = { rules: [{ backendRefs: [backendRef('web')] }] };
const KINDS: Record<string, object> = {
  Ingress: site('ingress'),
  HTTPRoute: route('shop/http', [parent('edge')]),
  GRPCRoute: { ...route('shop/grpc', [parent('edge')], {}, forwarding), kind: 'GRPCRoute' },
  TCPRoute: { ...route('shop/tcp', [parent('edge')], {}, { ...forwarding, hostnames: undefined }), kind: 'TCPRoute' },
  Gateway: edge('own', {}),
  ListenerSet: ownListener('shop/set', 'edge', {}),
};
const base = [
  ingressClass,
  gatewayClass,
  ...service('shop', 'web', await listen(createServer((_, response) => response.end()))),
];
const gateway = edge('edge', {}, [HTTP_LISTENER, tcpListener('db', 5432)]);

let cluster: GatewayCluster;
beforeAll(async () => {
  cluster = await openCluster([...base, gateway]);
});

describe.each(Object.entries(KINDS))('a %s', (_kind, object) => {
  it('is denied for each unread rule and unknown name, and for no other annotation', async () => {
    for (const annotations of [...RULES, ...UNKNOWN, ...HARMLESS]) {
      const { allowed } = await cluster.review(annotated(object, annotations));
      expect({ annotations, allowed }).toEqual({ annotations, allowed: HARMLESS.includes(annotations) });
    }
  });

  it('that is stored with an unknown name is served as without it, and blocks no change', async () => {
    await whileStored(cluster, [object], async () => {
      const files = await cluster.files();
      await cluster.store(annotated(object, { 'rendergate.dev/team': 'shop' }));
      expect(await cluster.files()).toEqual(files);
      const edited = annotated(object, { 'rendergate.dev/team': 'billing', 'example.com/owner': 'ann' });
      for (const change of [edited, site('neighbour'), annotated(gateway, { 'example.com/owner': 'ann' })])
        expect((await cluster.review(change)).allowed).toBe(true);
    });
  });
});

it('denies an annotation on an IngressClass that has no effect there', async () => {
  const { allowed, message } = await cluster.review(
    annotated(ingressClass, { 'rendergate.dev/compatability': 'ingress-nginx' }),
  );
  expect([allowed, message]).toEqual([false, expect.stringContaining('rename it to rendergate.dev/compatibility')]);
});

it('closes stored objects with an unread rule, and no others', async () => {
  const all = [...RULES, ...HARMLESS, ...UNKNOWN];
  const live = await LiveSite.create();
  const objects = all.flatMap((annotations, at) =>
    [site(`ingress-${at}`), route(`shop/route-${at}`, [parent('edge')])].map((one) => annotated(one, annotations)),
  );
  await live.start(await live.render([...base, edge('edge', {}), ...objects], { sharedGateway: 'infra/edge' }));
  for (const [at, annotations] of all.entries()) {
    for (const host of [`ingress-${at}.test`, `route-${at}.test`]) {
      const { status } = await send({ host }, live.ports.http);
      expect({ host, annotations, status }).toEqual({
        host,
        annotations,
        status: RULES.includes(annotations) ? 403 : 200,
      });
    }
  }
}, 60_000);

it.each(RULES.slice(0, 6))('serves no open revision in place of a quarantined one with %j', async (annotations) => {
  const own = await openCluster([...base, site('web')]);
  const rules = [rule('web.test', ['Prefix', '/', 'web']), rule('not a host', ['Prefix', '/', 'web'])];
  await own.store(annotated(ingress('shop', 'web', { rules }), annotations));
  expect(own.world.runtime.coordinator.quarantined).toHaveLength(1);
  expect((await own.files()).get('haproxy.cfg')).not.toMatch(/backend shop_web_web/);
  await own.close();
});

it.each([
  [{ 'konghq.com/plugins': 'acl' }, 'Closed'],
  [{ 'rendergate.dev/allowed-subnets': '10.0.0.0/8' }, 'Closed'],
  [{ 'rendergate.io/allow-source-range': '10.0.0.0/8' }, 'Closed'],
  [{ 'rendergate.dev/team': 'shop' }, 'Changed'],
  [{ 'konghq.com/plugins': 'acl', 'haproxy.org/allow-list': '10.0.0.0/8' }, undefined],
  [{ 'konghq.com/plugins': 'cors', 'rendergate.dev/acknowledged-policies': 'cors' }, undefined],
])('tells the upgrade check about every kind with %j: %s', async (annotations, report) => {
  const objects = Object.values(KINDS).map((object) => annotated(object, annotations));
  const names = report ? ['ingress', 'http', 'grpc', 'tcp', 'own', 'set'] : [];
  expect(await upgradeReports([...base, gateway, ...objects])).toEqual(
    Object.fromEntries(names.map((name) => [name, report])),
  );
});
