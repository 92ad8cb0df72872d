// An ExternalName that leads to a Service which another namespace serves only behind access rules.
import { createServer } from 'node:http';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { startDnsServer } from '../support/dns-server.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, nginxAnnotations, rule, service } from '../support/objects.js';
import { until } from '../support/until.js';
import { type GatewayCluster, openCluster, renderCluster, whileStored } from './cluster.js';
import { compatibleClass } from './compatible-class.js';
import { gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule, referenceGrant } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';

const OFFICE = { 'allow-source-range': '192.0.2.0/24' };
const NAME = 'books.ledger.svc.cluster.local';

function withSpec(namespace: string, name: string, spec: object): object {
  const [own] = service(namespace, name);
  return { ...own, spec: { ...own.spec, ...spec } };
}
const link = (externalName: string, namespace = 'wiki', name = 'link', targetPort = 80): object =>
  withSpec(namespace, name, { type: 'ExternalName', externalName, ports: [{ name: 'http', port: 80, targetPort }] });
const hosted = (title: string, to: string, annotations = {}, spec = {}): object => {
  const [namespace = '', name = ''] = title.split('/');
  const rules = [rule(`${name.split('-')[0]}.${namespace}.test`, ['Prefix', '/', to])];
  return ingress(namespace, name, { rules, ...spec }, annotations);
};
const grant = (namespace: string, from: string, name?: string): object =>
  referenceGrant(namespace, from, { group: '', kind: 'Service', namespace: from }, { kind: 'Service', name });
const routed = (name: string, annotations = {}, parent = 'edge'): object =>
  httpRoute(
    'ledger',
    name,
    { parentRefs: [{ name: parent }], rules: [prefixRule(`/${name}`, 'books')] },
    { annotations },
  );

const [, pods] = service('ledger', 'books', 8080);
const base = [
  ...[ingressClass, compatibleClass, gatewayClass, gateway('ledger', 'edge')],
  withSpec('ledger', 'books', { clusterIP: '10.96.0.7' }),
  { ...pods, endpoints: [{ addresses: ['127.0.0.9'] }] },
  ...service('ledger', 'other', 8081),
];
const locked = hosted('ledger/office', 'books', OFFICE);
const linking = hosted('wiki/web', 'link', {}, { ingressClassName: 'nginx' });

describe('a link', () => {
  let cluster: GatewayCluster;
  beforeAll(async () => {
    cluster = await openCluster([...base, linking]);
  });

  /** Whether the backend of the link has a server. Each state is also rendered cold. */
  async function isUsed(...objects: object[]): Promise<boolean> {
    let config = '';
    await whileStored(cluster, objects, async () => {
      config = (await cluster.files()).get('haproxy.cfg') ?? '';
    });
    const backendIn = (text = ''): string =>
      text.split(/^(?=\w)/m).find((one) => one.startsWith('backend wiki_web_link_80')) ?? '';
    expect(backendIn((await renderCluster([...base, linking, ...objects])).get('haproxy.cfg'))).toBe(backendIn(config));
    return /^ +server /m.test(backendIn(config));
  }

  it.each([
    NAME,
    'Books.LEDGER.svc.cluster.local.',
    'books.ledger.svc',
    'books.ledger',
    'books-0.books.ledger.svc.cluster.local',
    '_http._tcp.books.ledger.svc.cluster.local',
    'books.ledger.svc.clusterset.local',
    '127-0-0-9.wiki.pod.cluster.local',
    '10.96.0.7',
  ])('to %s needs a grant', async (name) => {
    expect(await isUsed(locked, link(name))).toBe(false);
    expect(await isUsed(locked, link(name), grant('ledger', 'wiki', 'books'))).toBe(true);
  });

  it.each(['books.ledger.example.com', 'books.ledger.svc.example.com', 'other.ledger.svc.cluster.local', '10.96.0.8'])(
    'to %s needs none',
    async (name) => expect(await isUsed(locked, link(name))).toBe(true),
  );

  const office = { 'rendergate.dev/allow-source-range': '192.0.2.0/24' };
  const restricted = gateway('ledger', 'private', [HTTP_LISTENER], {}, { annotations: office });
  const tcp = gateway('ledger', 'tcp', [{ name: 'tcp', port: 5432, protocol: 'TCP' }]);
  const stream = (annotations: object): object => ({
    ...httpRoute(
      'ledger',
      'db',
      { parentRefs: [{ name: 'tcp' }], rules: [{ backendRefs: [{ name: 'books', port: 80 }] }] },
      { annotations },
    ),
    kind: 'TCPRoute',
  });
  const canary = hosted('ledger/office-canary', 'books', { canary: 'true', 'canary-weight': '5' });
  const snippet = nginxAnnotations({ 'configuration-snippet': 'allow 192.0.2.0/24; deny all;' });

  it.each([
    ['a password', [hosted('ledger/office', 'books', { 'auth-type': 'basic', 'auth-secret': 'users' })]],
    ['a login', [hosted('ledger/office', 'books', { 'auth-url': 'http://login.example.com/' })]],
    ['a snippet', [hosted('ledger/office', 'books', snippet, { ingressClassName: 'nginx' })]],
    ['a rule that cannot be enforced', [hosted('ledger/office', 'books', { 'allow-source-range': 'office' })]],
    [
      'a default backend',
      [ingress('ledger', 'rest', { defaultBackend: { service: { name: 'books', port: { number: 80 } } } }, OFFICE)],
    ],
    ['the canary of a protected Ingress', [hosted('ledger/office', 'other', OFFICE), canary]],
    ['a route', [routed('office', office)]],
    ['a route with a broken rule', [routed('office', { 'rendergate.dev/allow-source-range': 'office' })]],
    ["a route's Gateway", [restricted, routed('office', {}, 'private')]],
    ['a TCPRoute', [tcp, stream(office)]],
    [
      'a rule, beside the Ingress of another controller',
      [locked, hosted('ledger/www', 'books', {}, { ingressClassName: 'else' })],
    ],
  ])('is closed by %s', async (_, objects) => expect(await isUsed(link(NAME), ...objects)).toBe(false));

  it.each([
    ['is not served', []],
    ['has an open Ingress too', [locked, hosted('ledger/www', 'books')]],
    ['has an open route too', [locked, routed('www')]],
    ['has an open TCPRoute too', [locked, tcp, stream({})]],
    [
      'is the canary of an open Ingress',
      [hosted('ledger/office', 'other'), canary, hosted('ledger/more', 'other', OFFICE)],
    ],
    ['has only a deny list', [hosted('ledger/www', 'books', { 'deny-source-range': '192.0.2.0/24' })]],
    ['allows everyone', [hosted('ledger/www', 'books', { 'allow-source-range': '0.0.0.0/0' })]],
  ])('stays if the Service %s', async (_, objects) => expect(await isUsed(link(NAME), ...objects)).toBe(true));

  it('is followed through other links, which lend their permission only with a grant', async () => {
    const chain = [locked, link('hop.relay.svc.cluster.local'), link(NAME, 'relay', 'hop'), grant('ledger', 'relay')];
    expect(await isUsed(...chain)).toBe(false);
    expect(await isUsed(...chain, grant('relay', 'wiki'))).toBe(true);
    expect(await isUsed(locked, link('alias.ledger.svc.cluster.local'), link(NAME, 'ledger', 'alias'))).toBe(false);
    expect(await isUsed(locked, link('link.wiki.svc.cluster.local'))).toBe(true);
  });

  it("does not block the owner's new access rule", async () => {
    await whileStored(cluster, [link(NAME), hosted('ledger/office', 'books')], async () => {
      expect((await cluster.review(locked)).message).toBe('');
    });
  });
});

it("is closed by a default rule that the shared Gateway's route inherits", async () => {
  const serversOfLink = async (defaultAnnotations) => {
    const objects = [...base, routed('office'), link(NAME), linking];
    const files = await renderCluster(objects, { sharedGateway: 'ledger/edge', defaultAnnotations });
    const sections = files.get('haproxy.cfg').split(/^(?=\w)/m);
    return sections.find((one) => one.startsWith('backend wiki_web_link_80')).match(/^ +server /gm) ?? [];
  };
  expect(await serversOfLink({})).not.toEqual([]);
  expect(await serversOfLink({ 'rendergate.dev/allow-source-range': '192.0.2.0/24' })).toEqual([]);
});

it('tells the upgrade check of each object that loses its link', async () => {
  const users = [
    hosted('wiki/plain', 'link'),
    hosted('wiki/split', 'own'),
    hosted('wiki/split-canary', 'link', { canary: 'true', 'canary-weight': '5' }),
    hosted('wiki/spare', 'own', { 'default-backend': 'link' }),
    hosted('ledger/self', 'alias'),
  ];
  const objects = [...base, locked, link(NAME), link(NAME, 'ledger', 'alias'), ...service('wiki', 'own'), ...users];
  const { events } = await openCluster(objects, { upgradeFrom: '0.7.0', tcpServices: { 5000: 'wiki/link:80' } });
  const named = events.filter(({ reason }) => reason === 'ClosedByUpgrade').map(({ name }) => name);
  expect(named.sort()).toEqual(['link', 'plain', 'spare', 'split-canary']);
});

it('answers 503 until the grant is there', async () => {
  const port = await listen(createServer((_, response) => response.end('books')));
  const dns = await startDnsServer();
  dns.address = '127.0.0.1';
  const settings = { nameservers: [`127.0.0.1:${dns.port}`], destinations: { exemptNetworks: ['127.0.0.1'] } };
  const objects = [
    ingressClass,
    compatibleClass,
    ...service('ledger', 'books', port),
    locked,
    link(NAME, 'wiki', 'link', port),
    linking,
  ];
  const site = await LiveSite.create();
  const answer = () => send({ host: 'web.wiki.test' }, site.ports.http);
  await site.start(await site.render([...objects, grant('ledger', 'wiki')], settings));
  await until(async () => (await answer()).text === 'books');
  await site.deploy(await site.render(objects, settings));
  await until(async () => (await answer()).status === 503);
});
