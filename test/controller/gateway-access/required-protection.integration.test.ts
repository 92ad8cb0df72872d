// The setting requiredProtection, as the author of a change meets it.
import { describe, expect, it } from '@jest/globals';
import {
  compatibleClassNamed,
  ingress,
  ingressClass,
  nginxAnnotations,
  rule,
  service,
  to,
} from '../../support/objects.js';
import { withCheckedCluster } from '../checked-cluster.js';
import { backendRef, gatewayClass, HTTP_LISTENER, prefixRule } from '../gateway-objects.js';
import { SHARED_HOSTS } from '../host-ownership/objects.js';
import { upgradeReports } from '../safe-defaults/upgrade.js';
import { passthroughListener, tcpListener } from '../streams/objects.js';
import { edge, own, parent, route, users } from './objects.js';

const WIKI = 'wiki.internal.test';
const OFFICE = { 'allow-source-range': '192.0.2.0/24' };
const CHALLENGE = '/.well-known/acme-challenge/t0ken';
const requiredProtection = {
  hosts: ['*.internal.test', 'admin.test', 'vault.public.internal.test'],
  except: ['login.internal.test', '*.public.internal.test', '*.internal.test/oauth2'],
};
const base = [
  ...[ingressClass, compatibleClassNamed('nginx'), gatewayClass, users('shop/staff', 'alice')],
  ...['shop', 'blog'].flatMap((namespace) => ['web', 'admin'].flatMap((name) => service(namespace, name, 8000))),
  edge('public', {}, [HTTP_LISTENER, passthroughListener('tls', 443), tcpListener('tcp', 5432)]),
  edge('office', OFFICE),
];

function site(title, host, annotations = {}, paths = ['/']) {
  const rules = [rule(host, ...paths.map((path) => ['Prefix', path, 'web']))];
  return ingress(...title.split('/'), { rules }, annotations);
}

const nginxSite = (annotations) =>
  ingress(
    'shop',
    'wiki',
    { ingressClassName: 'nginx', rules: [rule(WIKI, ['Prefix', '/', 'web'])] },
    nginxAnnotations(annotations),
  );
const wikiRoute = (parents, spec = {}, annotations = {}) =>
  route('shop/wiki', parents.map(parent), annotations, { hostnames: [WIKI], ...spec });
const stream = (kind, sectionName, annotations = {}) => ({
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind,
  metadata: { namespace: 'shop', name: 'wiki', annotations: own(annotations) },
  spec: {
    parentRefs: [{ ...parent('public'), sectionName }],
    ...(kind === 'TLSRoute' && { hostnames: [WIKI] }),
    rules: [{ backendRefs: [backendRef('web')] }],
  },
});
const authFilter = {
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: backendRef('admin'), http: {} },
};
const challengeRule = (more) => ({
  ...prefixRule('/', 'web', more),
  matches: [{ path: { type: 'Exact', value: CHALLENGE } }],
});
const rewrite = { type: 'URLRewrite', urlRewrite: { path: { type: 'ReplaceFullPath', replaceFullPath: '/' } } };

/** The host in the denial, or undefined if the change is admitted. */
async function deniedFor(cluster, object) {
  const { allowed, message } = await cluster.review(object);
  return allowed ? undefined : (/requiredProtection lists (\S+),/.exec(message)?.[1] ?? message);
}

const withStored = (objects, test, settings = {}) =>
  withCheckedCluster([...base, ...objects], test, {
    ...SHARED_HOSTS,
    requiredProtection,
    configBackend: true,
    ...settings,
  });

describe('a new object', () => {
  it('is denied with the host and the fix', () =>
    withStored([], async (cluster) => {
      const { message } = await cluster.review(site('shop/wiki', WIKI));
      expect(message).toContain(`requiredProtection lists ${WIKI}, and its route has no access rule`);
      expect(message).toMatch(/spec\.rules[^]*add an allow list/);
    }));

  it('is denied if a listed host has no rule that keeps it private', () =>
    withStored([], async (cluster) => {
      const cases = [
        [site('shop/wiki', WIKI, { 'deny-source-range': '192.0.2.0/24' }), WIKI],
        [site('shop/wiki', WIKI, { 'deny-paths': '/admin' }), WIKI],
        [site('shop/wiki', WIKI, { 'config-backend': 'http-request deny if { path /a }' }), WIKI],
        ...['0.0.0.0/0, ::/0', '0.0.0.0/0', '0.0.0.0/1, 128.0.0.0/2, 192.0.0.0/2', '2000::/3'].map((list) => [
          site('shop/wiki', WIKI, { 'allow-source-range': list }),
          WIKI,
        ]),
        [nginxSite({ satisfy: 'any', 'auth-secret': 'staff', 'whitelist-source-range': '0.0.0.0/0,::/0' }), WIKI],
        [nginxSite({ 'configuration-snippet': 'deny 192.0.2.1;' }), WIKI],
        [nginxSite({ 'configuration-snippet': 'allow all; deny all;' }), WIKI],
        [site('shop/wiki', 'wiki.test', { 'server-alias': WIKI }), WIKI],
        [site('shop/wiki', WIKI, {}, ['/oauth2', '/oauth22']), WIKI],
        [site('shop/all', '*.internal.test'), '*.internal.test'],
        [site('shop/all', '*.team.internal.test'), '*.team.internal.test'],
        [ingress('shop', 'wiki', { rules: [{ host: WIKI }], defaultBackend: to('web') }), WIKI],
        [site('shop/vault', 'vault.public.internal.test'), 'vault.public.internal.test'],
        [ingress('shop', 'wiki', { rules: [rule(WIKI, ['Prefix', '/', 'later'])] }), WIKI],
        [wikiRoute(['office', 'public']), WIKI],
        [wikiRoute(['public'], { rules: [prefixRule('/', 'later')] }), WIKI],
        [
          wikiRoute(['public'], {
            rules: [{ backendRefs: [backendRef('web', { filters: [authFilter] }), backendRef('admin')] }],
          }),
          WIKI,
        ],
        [wikiRoute(['public'], { rules: [challengeRule({ filters: [rewrite] })] }), WIKI],
        [stream('TLSRoute', 'tls'), WIKI],
      ];
      const found = [];
      for (const [object] of cases) found.push(await deniedFor(cluster, object));
      expect(found).toEqual(cases.map(([, expected]) => expected));
    }));

  it('is denied although an older object hides it', () =>
    withStored([site('shop/wiki', WIKI, OFFICE)], async (cluster) => {
      expect(await deniedFor(cluster, site('shop/renamed', WIKI))).toBe(WIKI);
    }));

  it('is admitted with an Event if it names no listed host', () =>
    withStored([edge('zone', {}, [{ ...HTTP_LISTENER, hostname: '*.internal.test' }])], async (cluster) => {
      const cases = [
        [site('shop/wide', '*.test'), ['ListedHostsRefused']],
        [site('shop/hostless', undefined), ['ListedHostsRefused']],
        [ingress('shop', 'default', { defaultBackend: to('web') }), ['ListedHostsRefused']],
        [route('shop/previews', [parent('public')], {}, { hostnames: ['*.test'] }), ['ListedHostsRefused']],
        [route('shop/inherits', [parent('zone')], {}, { hostnames: [] }), ['HostUnprotected']],
        [site('shop/guarded', '*.public.internal.test', OFFICE), []],
        [site('shop/elsewhere', '*.shop.test'), []],
      ];
      for (const [object] of cases) await cluster.admit(object);
      await cluster.files();
      const reasonsOf = ({ metadata: { name } }) =>
        cluster.events.filter(
          ({ message }) => message.startsWith(`shop/${name}: `) && message.includes('requiredProtection'),
        );
      expect(cases.map(([object]) => reasonsOf(object).map(({ reason }) => reason))).toEqual(
        cases.map(([, reasons]) => reasons),
      );
    }));

  it('is admitted if it exposes nothing', () =>
    withStored([], async (cluster) => {
      const objects = [
        site('shop/wiki', WIKI, OFFICE),
        site('shop/wiki', WIKI, { 'auth-secret': 'staff' }),
        site('shop/wiki', WIKI, { 'auth-secret': 'later' }),
        site('shop/wiki', WIKI, { 'auth-url': 'http://login.auth.svc/' }),
        site('shop/wiki', WIKI, { 'deny-source-range': '0.0.0.0/0, ::/0' }),
        site('shop/wiki', WIKI, { 'permanent-redirect': 'https://example.com/' }),
        site('shop/wiki', WIKI, {}, ['/oauth2']),
        site('shop/wiki', WIKI, {}, [CHALLENGE]),
        nginxSite({ satisfy: 'any', 'auth-secret': 'staff', 'whitelist-source-range': '192.0.2.0/24' }),
        nginxSite({ 'configuration-snippet': 'allow 192.0.2.0/24; deny all;' }),
        site('shop/login', 'login.internal.test'),
        site('shop/docs', 'docs.public.internal.test'),
        site('shop/web', 'internal.test'),
        site('shop/web', '*.shop.test'),
        wikiRoute(['office']),
        wikiRoute(['absent']),
        wikiRoute(['public'], {}, OFFICE),
        wikiRoute(['public'], { rules: [prefixRule('/', 'web', { filters: [authFilter] })] }),
        wikiRoute(['public'], { rules: [challengeRule()] }),
        wikiRoute(['public'], { rules: [{ matches: [{ path: { value: '/' } }] }] }),
        stream('TLSRoute', 'tls', OFFICE),
        stream('TCPRoute', 'tcp'),
      ];
      const found = [];
      for (const object of objects) found.push(await deniedFor(cluster, object));
      expect(found).toEqual(objects.map(() => undefined));
    }));

  it("is denied if it takes a path from another tenant's protected route", () =>
    withStored([site('shop/wiki', WIKI, OFFICE)], async (cluster) => {
      expect(await deniedFor(cluster, site('blog/wiki', WIKI, {}, ['/blog']))).toBe(WIKI);
    }));
});

describe('a change that closes the route of another object', () => {
  const guard = site('shop/admin', 'admin.test', OFFICE);

  it('is admitted, and says that the requests fall through to a refusal', () =>
    withStored([guard, site('blog/any', '*.test')], async (cluster) => {
      const answers = [
        await cluster.review(site('shop/admin', 'other.test', OFFICE)),
        await cluster.review(guard, 'DELETE'),
      ];
      for (const { allowed, warnings } of answers) {
        expect([allowed, warnings.join(' ')]).toEqual([true, expect.not.stringContaining('allow list 192')]);
      }
    }));

  it("is admitted for a Gateway, with a warning about the tenant's route", () =>
    withStored([wikiRoute(['office'])], async (cluster) => {
      expect(await cluster.admit(edge('office', { ...OFFICE, 'access-exempt-namespaces': 'auth' }))).not.toContain(
        WIKI,
      );
      expect(await cluster.admit(edge('office', {}))).toContain(WIKI);
    }));
});

describe('a route that is closed already', () => {
  const open = site('shop/wiki', WIKI);

  it('blocks no other edit, and no repair', () =>
    withStored([open, wikiRoute(['public'])], async (cluster) => {
      const edits = [
        site('shop/wiki', WIKI, { 'timeout-server': '5s' }, ['/', '/more']),
        ingress('shop', 'wiki', { rules: [rule(WIKI, ['Prefix', '/', 'admin'])] }),
        site('shop/wiki', WIKI, OFFICE),
        site('blog/closed', WIKI, OFFICE, ['/blog']),
        edge('public', {}, [{ ...HTTP_LISTENER, name: 'renamed' }]),
        service('shop', 'web', 8001)[0],
      ];
      for (const edit of edits) expect(await deniedFor(cluster, edit)).toBeUndefined();
    }));

  it('does not excuse another host', () =>
    withStored([open], async (cluster) => {
      const rules = [WIKI, 'admin.test'].map((host) => rule(host, ['Prefix', '/', 'web']));
      expect(await deniedFor(cluster, ingress('shop', 'wiki', { rules }))).toBe('admin.test');
    }));
});

it('the upgrade check names the routes that were open', async () => {
  const objects = [
    site('shop/named', WIKI),
    site('shop/hostless', undefined),
    site('shop/guarded', 'admin.test', OFFICE),
    site('shop/public', 'shop.test'),
    route('shop/routed', [parent('public')], {}, { hostnames: ['team.internal.test'] }),
    route('shop/inherits', [parent('office')], {}, { hostnames: ['team.internal.test'] }),
    stream('TLSRoute', 'tls'),
  ];
  expect(await upgradeReports([...base, ...objects], { requiredProtection })).toEqual({
    named: 'Closed',
    hostless: 'Changed',
    routed: 'Closed',
    wiki: 'Closed',
  });
});

it("an Ingress with many aliases adds no work to another namespace's Ingress of its host", () => {
  const numbered = (length, make) => Array.from({ length }, (_, at) => make(at));
  const aliases = numbered(1000, (at) => `alias-${at}.internal.test`).join();
  return withStored(
    [
      site(
        'shop/web',
        'shop.test',
        {},
        numbered(500, (at) => `/${at}`),
      ),
    ],
    async (cluster) => {
      await cluster.admit(site('blog/web', 'shop.test', { ...OFFICE, 'server-alias': aliases }, ['/blog']));
      await cluster.files();
      expect(cluster.events.filter(({ reason }) => reason === 'HostUnprotected')).toEqual([]);
    },
  );
});
