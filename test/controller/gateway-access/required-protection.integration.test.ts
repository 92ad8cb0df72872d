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

/** The URL in the denial, or undefined if the change is admitted. */
async function exposedBy(cluster, object) {
  const { allowed, message } = await cluster.review(object);
  return allowed ? undefined : (/(\S+) (?:would|may) reach/.exec(message)?.[1] ?? message);
}

const withStored = (objects, test, settings = {}) =>
  withCheckedCluster([...base, ...objects], test, {
    ...SHARED_HOSTS,
    requiredProtection,
    configBackend: true,
    ...settings,
  });

describe('a new object', () => {
  const url = `http://${WIKI}/`;

  it('is denied with the URL and the fix', () =>
    withStored([], async (cluster) => {
      const { message } = await cluster.review(site('shop/wiki', WIKI));
      expect(message).toContain(`${url} would reach Ingress shop/wiki without an access rule`);
      expect(message).toMatch(/spec\.rules\[0\][^]*add an allow list/);
    }));

  it('is denied if a listed host has no rule that keeps it private', () =>
    withStored([], async (cluster) => {
      const cases = [
        [site('shop/wiki', WIKI, { 'deny-source-range': '192.0.2.0/24' }), url],
        [site('shop/wiki', WIKI, { 'deny-paths': '/admin' }), url],
        [site('shop/wiki', WIKI, { 'config-backend': 'http-request deny if { path /a }' }), url],
        ...['0.0.0.0/0, ::/0', '0.0.0.0/0', '0.0.0.0/1, 128.0.0.0/2, 192.0.0.0/2', '2000::/3'].map((list) => [
          site('shop/wiki', WIKI, { 'allow-source-range': list }),
          url,
        ]),
        [nginxSite({ satisfy: 'any', 'auth-secret': 'staff', 'whitelist-source-range': '0.0.0.0/0,::/0' }), url],
        [nginxSite({ 'configuration-snippet': 'deny 192.0.2.1;' }), url],
        [nginxSite({ 'configuration-snippet': 'allow all; deny all;' }), url],
        [site('shop/wiki', 'wiki.test', { 'server-alias': WIKI }), url],
        [site('shop/wiki', WIKI, {}, ['/oauth2', '/oauth22']), `${url}oauth22`],
        [site('shop/any', '*.test'), 'http://admin.test/'],
        [site('shop/any', undefined), 'http://any.internal.test/'],
        [ingress('shop', 'any', { defaultBackend: to('web') }), 'http://any.internal.test/'],
        [site('shop/vault', 'vault.public.internal.test'), 'http://vault.public.internal.test/'],
        [ingress('shop', 'wiki', { rules: [rule(WIKI, ['Prefix', '/', 'later'])] }), url],
        [wikiRoute(['office', 'public']), url],
        [wikiRoute(['public'], { rules: [prefixRule('/', 'later')] }), url],
        [
          wikiRoute(['public'], {
            rules: [{ backendRefs: [backendRef('web', { filters: [authFilter] }), backendRef('admin')] }],
          }),
          url,
        ],
        [wikiRoute(['public'], { rules: [challengeRule({ filters: [rewrite] })] }), `http://${WIKI}${CHALLENGE}`],
        [stream('TLSRoute', 'tls'), `https://${WIKI}/`],
      ];
      const found = [];
      for (const [object] of cases) found.push(await exposedBy(cluster, object));
      expect(found).toEqual(cases.map(([, expected]) => expected));
    }));

  it('is denied with a URL that no other route takes', () => {
    const exact = ingress('shop', 'start', { rules: [rule(WIKI, ['Exact', '/docs', 'admin'])] }, OFFICE);
    return withStored([exact], async (cluster) => {
      expect(await exposedBy(cluster, site('shop/wiki', WIKI, {}, ['/docs']))).toBe(`${url}docs/any`);
    });
  });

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
      for (const object of objects) found.push(await exposedBy(cluster, object));
      expect(found).toEqual(objects.map(() => undefined));
    }));

  it('is denied for the deeper names that the wildcard of an Ingress leaves to it', () =>
    withStored(
      [site('shop/all', '*.internal.test', OFFICE), site('shop/admin', 'admin.test', OFFICE)],
      async (cluster) => {
        expect(await exposedBy(cluster, site('blog/any', undefined))).toBe('http://any.any.internal.test/');
      },
    ));

  it("is denied if it takes a path from another tenant's protected route", () =>
    withStored([site('shop/wiki', WIKI, OFFICE)], async (cluster) => {
      expect(await exposedBy(cluster, site('blog/wiki', WIKI, {}, ['/blog']))).toBe(`${url}blog`);
    }));
});

describe('a request that falls through', () => {
  const guard = site('shop/admin', 'admin.test', OFFICE);
  const stored = [guard, site('blog/any', '*.test')];

  it('denies the edit that removes its route, and names the object that it would reach', () =>
    withStored(stored, async (cluster) => {
      const { allowed, message } = await cluster.review(site('shop/admin', 'other.test', OFFICE));
      expect(allowed).toBe(false);
      expect(message).toContain('http://admin.test/ would reach Ingress blog/any without an access rule');
    }));

  it('gets a warning for a deletion', () =>
    withStored(stored, async (cluster) => {
      const { allowed, warnings } = await cluster.review(guard, 'DELETE');
      expect([allowed, warnings.join(' ')]).toEqual([true, expect.stringContaining('http://admin.test/ would reach')]);
    }));

  it('is seen on the shared Gateway too', () => {
    const standby = route('blog/standby', [parent('public')], {}, { hostnames: ['admin.test'] });
    return withStored(
      [guard],
      async (cluster) => {
        await cluster.admit(standby);
        const moved = site('shop/admin', 'admin.test', { ...OFFICE, 'prefer-routes': 'true' });
        expect(await exposedBy(cluster, moved)).toBe('http://admin.test/');
      },
      { sharedGateway: 'infra/public' },
    );
  });
});

it("denies a Gateway's change that would expose the routes of other tenants", () =>
  withStored([wikiRoute(['office'])], async (cluster) => {
    expect(await exposedBy(cluster, edge('office', {}))).toBe(`http://${WIKI}/`);
    expect(await exposedBy(cluster, edge('office', { ...OFFICE, 'access-exempt-namespaces': 'shop' }))).toBe(
      `http://${WIKI}/`,
    );
    expect(await exposedBy(cluster, edge('office', { ...OFFICE, 'access-exempt-namespaces': 'auth' }))).toBeUndefined();
  }));

describe('an exposure that exists', () => {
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
      for (const edit of edits) expect(await exposedBy(cluster, edit)).toBeUndefined();
    }));

  it('does not excuse another application', () =>
    withStored([site('blog/any', undefined)], async (cluster) => {
      expect(await exposedBy(cluster, open)).toBe(`http://${WIKI}/`);
    }));

  it('changes no traffic', async () => {
    const filesWith = (settings) => withStored([open], (cluster) => cluster.files(), settings);
    expect(await filesWith({})).toEqual(await filesWith({ requiredProtection: {} }));
  });
});

describe('a host whose routes take too many steps to compare', () => {
  const numbered = (length, start) => Array.from({ length }, (_, at) => `${start}${at}`);
  const ruleFor = (type, paths, backend = 'web') => ({
    matches: paths.map((value) => ({ path: { type, value } })),
    backendRefs: [backendRef(backend)],
  });
  const onWiki = (title, rules, annotations) =>
    route(title, [parent('public')], annotations, { hostnames: [WIKI], rules });
  const longPaths = numbered(60, `/${'x'.repeat(400)}`);
  const costly = onWiki('blog/costly', [ruleFor('RegularExpression', numbered(16, '/.*x.*y'))], OFFICE);
  const large = (backend, ...more) =>
    onWiki('shop/large', [ruleFor('PathPrefix', longPaths, backend), ...more], OFFICE);
  const filtered = { ...ruleFor('PathPrefix', longPaths), filters: [authFilter] };

  it('blocks no change that has a rule, and says what it could not see', () =>
    withStored([costly, large('web')], async (cluster) => {
      const { allowed, warnings } = await cluster.review(large('admin'));
      expect([allowed, warnings.join(' ')]).toEqual([true, expect.stringContaining('hosts of requiredProtection')]);
    }));

  it('hides no open route of the same change', () =>
    withStored([costly], async (cluster) => {
      const { message } = await cluster.review(onWiki('shop/padded', [filtered, prefixRule('/cart', 'web')]));
      expect(message).toContain(`http://${WIKI}/cart may reach HTTPRoute shop/padded`);
    }));
});
