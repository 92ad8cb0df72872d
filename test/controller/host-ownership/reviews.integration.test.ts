import { describe, expect, it } from '@jest/globals';
import { checkConfig } from '../../../src/app/check-config.js';
import { compatibleClassNamed, ingress, to, tlsSecret } from '../../support/objects.js';
import { deleted, type GatewayCluster, openCluster, shippedWith, whileStored } from '../cluster.js';
import { backendRef, gateway } from '../gateway-objects.js';
import { methodRule } from '../grpc-support.js';
import { http, listenerSet, sharedGateway } from '../listener-set-objects.js';
import { tcpListener } from '../streams/objects.js';
import { issue } from '../tls-objects.js';
import { at, delegating, FIRST, LISTENERS, ofKind, PLATFORM, route, SHOP, site } from './objects.js';

const CHALLENGE = '/.well-known/acme-challenge/token';
const stream = { rules: [{ backendRefs: [backendRef('web')] }] };
const certificate = tlsSecret('blog/tls', await issue('blog', [SHOP, '*.example.com']));
const owner = site('shop/web', 10, [SHOP]);
const cluster = await openCluster([...PLATFORM, compatibleClassNamed('nginx'), certificate, owner], FIRST);

async function denial(object: object, where: GatewayCluster = cluster): Promise<string> {
  const { allowed, message } = await where.review(object);
  return allowed ? '' : message.replace(/\s+/g, ' ');
}

/** Each takes the whole host, or /login. */
const INTRUDERS: [string, object][] = [
  ['a path', site('blog/x', 20, [`${SHOP}/login`])],
  ['a host in upper case', site('blog/x', 20, ['SHOP.example.com/login'])],
  ['a default backend', site('blog/x', 20, [`${SHOP}/blog`], {}, { defaultBackend: to('web') })],
  ['an alias', site('blog/x', 20, ['blog.test'], { 'server-alias': SHOP })],
  ['an alias of it', site('blog/x', 20, [`${SHOP}/blog`], { 'server-alias': 'blog.test' })],
  ['a redirect from www', site('blog/x', 20, [`www.${SHOP}`], { 'from-to-www-redirect': 'true' })],
  ['passthrough', site('blog/x', 20, [`${SHOP}/blog`], { 'ssl-passthrough': 'true' })],
  ['a certificate', site('blog/x', 20, ['blog.test'], {}, { tls: [{ hosts: [SHOP], secretName: 'tls' }] })],
  ['an expression', site('blog/x', 20, [`${SHOP}/blog/a|/login`], { 'use-regex': 'true' })],
  ['a longer name by an expression', site('blog/x', 20, [`${SHOP}/blog`], { 'use-regex': 'true' })],
  ['a solver', site('blog/x', 20, [SHOP + CHALLENGE])],
  ['a wildcard', site('blog/x', 20, ['*.example.com/login'])],
  ['an HTTPRoute', route('blog/x', 20, [SHOP], '/login')],
  ['a route for a wider wildcard', route('blog/x', 20, ['*.com'], '/login')],
  ['a GRPCRoute', ofKind('GRPCRoute', route('blog/x', 20, [SHOP], '/', { rules: [methodRule(undefined, 'web')] }))],
  ['a TLSRoute', ofKind('TLSRoute', route('blog/x', 20, [SHOP], '/', stream))],
  ['a ListenerSet', listenerSet('blog/x', [http('shop', SHOP)], 20)],
];

describe('the mode first', () => {
  it.each(INTRUDERS)('denies %s, and names the owner and the fix', async (_, object) => {
    const message = await denial(object);
    expect(message).toContain('belongs to the namespace shop, whose Ingress shop/web came first');
    expect(message).toMatch(/delegate-hosts: "shop.example.com=blog"|ask the operator/);
  });

  it.each([
    ['a second object of the owner', route('shop/api', 20, [SHOP], '/api')],
    ['a wildcard of the owner', site('shop/any', 20, ['*.example.com'])],
    ['a sibling host', site('blog/x', 20, ['blog.example.com'])],
    ['a host below the host', site('blog/x', 20, [`blog.${SHOP}`])],
    ["the owner's solver", site('shop/solver', 20, [SHOP + CHALLENGE])],
    ['a solver for a host without an owner', site('blog/solver', 20, [`new.test${CHALLENGE}`])],
    ["a solver in the Gateway's namespace", route('infra/solver', 20, [SHOP], CHALLENGE)],
    ["a catch-all route in the Gateway's namespace", route('infra/rest', 20, [])],
    ["a redirect in the Gateway's namespace", route('infra/https', 20, [SHOP], '/', { rules: [{}] })],
    ["a ListenerSet in the Gateway's namespace", listenerSet('infra/more', [http('shop', SHOP)], 20)],
    ["another controller's Ingress", site('blog/x', 20, [SHOP], {}, { ingressClassName: 'other' })],
  ])('admits %s', async (_, object) => {
    expect(await denial(object)).toBe('');
  });

  it.each([
    ['a route for a wildcard', route('blog/solver', 20, ['*.example.com'], CHALLENGE)],
    ['an Ingress for a wildcard', site('blog/solver', 20, [`*.example.com${CHALLENGE}`])],
    ['an Ingress without a host', site('blog/solver', 20, [CHALLENGE])],
  ])("keeps a solver in %s from answering for another namespace's host", async (_, solver) => {
    expect(await denial(solver)).toMatch(/name the host of the certificate|name your own hosts/);
    await whileStored(cluster, [solver], async () => {
      const maps = [...(await cluster.files())].filter(([name]) => name.endsWith('.map'));
      expect(maps.filter(([, text]) => text.includes(CHALLENGE))).toEqual([]);
    });
  });

  it('admits a solver for a wildcard that its namespace owns', () =>
    whileStored(cluster, [site('apps/any', 20, ['*.apps.test'])], async () => {
      expect(await denial(route('apps/solver', 30, ['*.apps.test'], CHALLENGE))).toBe('');
    }));

  it.each([
    ['an HTTPRoute', route('blog/x', 20, [], '/login')],
    ['a TCPRoute', ofKind('TCPRoute', route('blog/x', 20, [], '/', { ...stream, hostnames: undefined }))],
    ['a listener', listenerSet('blog/x', [tcpListener('all', 8443)], 20)],
  ])("lets %s take every host only if the Gateway's namespace delegates that", async (_, object) => {
    expect(await denial(object)).toContain('takes every host of a listener in the namespace infra');
    await cluster.store(delegating(sharedGateway(LISTENERS), '*=blog'));
    expect(await denial(object)).toBe('');
    await cluster.store(sharedGateway(LISTENERS));
  });

  it.each([
    ['HTTPRoute', route('blog/x', 20, ['blog.test'])],
    ['TLSRoute', ofKind('TLSRoute', route('blog/x', 20, ['blog.test'], '/', stream))],
    ['ListenerSet', listenerSet('blog/x', [http('blog', 'blog.test')], 20)],
  ])('lets a %s own a host', (kind, object) =>
    whileStored(cluster, [object], async () => {
      expect(await denial(site('shop/x', 30, ['blog.test']))).toContain(`whose ${kind} blog/x came first`);
    }),
  );

  it.each([
    ['a solver', site('blog/x', 20, [`new.test${CHALLENGE}`])],
    ['a canary', site('blog/x', 20, ['new.test'], { canary: 'true' })],
    [
      'a route that its Gateway does not accept',
      route('blog/x', 20, ['new.test'], '/', { parentRefs: [{ name: 'no' }] }),
    ],
    [
      'a wildcard certificate',
      site('blog/x', 20, ['blog.test'], {}, { tls: [{ hosts: ['*.test'], secretName: 'tls' }] }),
    ],
  ])('gives no host to %s', (_, object) =>
    whileStored(cluster, [object], async () => expect(await denial(site('shop/x', 30, ['new.test']))).toBe('')),
  );

  it('gives the hosts below a wildcard to its owner, until it opens them', async () => {
    const wildcard = site('apps/any', 20, ['*.apps.test']);
    const tenant = site('blog/x', 30, ['blog.eu.apps.test']);
    await whileStored(cluster, [wildcard], async () => {
      expect(await denial(tenant)).toContain('is part of *.apps.test, which belongs to the namespace apps');
    });
    await whileStored(cluster, [delegating(wildcard, '*.apps.test=*'), tenant], async () => {
      expect(await denial(site('shop/x', 40, ['shop.apps.test']))).toBe('');
      expect(await denial(site('shop/x', 40, ['blog.eu.apps.test/login']))).toContain('the namespace blog');
      expect(await denial(site('shop/x', 40, ['*.apps.test/login']))).toContain('the namespace apps');
    });
  });

  it('lets a stored violation block neither the owner nor other hosts, and lets its author edit it', () =>
    whileStored(cluster, [site('blog/x', 20, ['*.example.com', SHOP])], async () => {
      expect(await denial(site('shop/web', 10, [SHOP, 'www.example.com']))).toBe('');
      expect(await denial(site('news/x', 30, ['news.example.com']))).toBe('');
      expect(await denial(site('blog/x', 20, ['*.example.com', SHOP], { 'timeout-server': '5s' }))).toBe('');
      expect((await cluster.review(owner, 'DELETE')).allowed).toBe(true);
    }));
});

describe('delegation', () => {
  it('of a path admits only what stays below it', async () => {
    await cluster.store(delegating(owner, `${SHOP}/blog=blog`));
    for (const [what, object] of INTRUDERS)
      expect([what, await denial(object)]).toEqual([what, expect.stringContaining('shop')]);
    expect(await denial(site('blog/x', 20, [`${SHOP}/blogger`]))).toContain('the path /blogger/ is outside it');
    expect(await denial(site('news/x', 20, [`${SHOP}/blog`]))).toContain('the namespace shop');
    expect(await cluster.review(site('blog/x', 20, [`${SHOP}/blog`]))).toMatchObject({ allowed: true });
    expect(await denial(site('blog/x', 20, [`${SHOP}/blog(/|$)(.*)`], { 'rewrite-target': '/$2' }))).toBe('');
    expect(await denial(route('blog/x', 20, [SHOP], '/blog/2026'))).toBe('');
    await cluster.store(owner);
  });

  it('of a host admits all kinds, and can be withdrawn', async () => {
    await cluster.store(delegating(owner, `other.test=news,\n${SHOP}=blog`));
    for (const [what, object] of INTRUDERS.filter(([name]) => !name.includes('wildcard'))) {
      expect([what, await denial(object)]).toEqual([what, '']);
    }
    await whileStored(cluster, [site('blog/x', 20, [`${SHOP}/blog`])], async () => {
      expect(await denial(owner)).toBe('');
      await cluster.store(owner);
      expect((await cluster.files()).get('paths.map')).not.toContain('/blog');
    });
  });

  it('has no effect from a namespace that does not own the host', async () => {
    const pretender = delegating(site('news/x', 5, ['news.test']), `${SHOP}=blog`);
    expect((await cluster.review(pretender)).warnings.join(' ')).toContain('this namespace does not own it');
    await whileStored(cluster, [pretender], async () => {
      expect(await denial(site('blog/x', 20, [SHOP]))).toContain('the namespace shop');
    });
  });

  it.each([owner, route('shop/api', 20, [SHOP])])('is denied with an invalid entry', async (object) => {
    expect(await denial(delegating(object, 'blog'))).toContain('has an entry that is not valid: "blog"');
  });
});

describe('an object that is older than the owner', () => {
  const old = site('blog/old', 1, ['blog.test']);

  it.each([SHOP, '*.example.com'])('cannot take %s by an edit, even if that is stored', async (host) => {
    await cluster.store(old);
    const edited = site('blog/old', 1, ['blog.test', `${host}/login`]);
    expect(await denial(edited)).toContain(`would take ${SHOP} from the namespace shop`);
    await cluster.store(edited);
    const paths = (await cluster.files()).get('paths.map');
    expect(paths).toMatch(/^shop.example.com\/ shop_/m);
    expect(paths).toMatch(/^blog.test\/ blog_/m);
    expect(paths).not.toContain('/login');
    await cluster.store(deleted(owner));
    expect((await cluster.files()).get('paths.map')).toContain('/login');
    await cluster.store(deleted(old), owner);
  });

  it('cannot take a wildcard by adding a host below it', () =>
    whileStored(cluster, [old, site('apps/any', 20, ['*.apps.test'])], async () => {
      const edited = site('blog/old', 1, ['blog.test', 'x.apps.test']);
      expect(await denial(edited)).toContain('would take *.apps.test from the namespace apps');
    }));

  it('cannot take the host through its Gateway', () =>
    whileStored(cluster, [route('blog/old', 1, [SHOP], '/', { parentRefs: [{ name: 'own' }] })], async () => {
      expect(await denial(gateway('blog', 'own'))).toContain(`would take ${SHOP} from the namespace shop`);
    }));
});

describe('the mode grants', () => {
  const grants = { [SHOP]: ['shop'], '*.example.com': ['web'], '*.apps.test': ['*'], 'api.test': ['*'], '*': ['web'] };
  const settings = { hostOwnership: { mode: 'grants', grants, solverNamespaces: ['certificates'] } };

  it('follows the most specific grant, whatever the age', async () => {
    const granted = await openCluster(
      [...PLATFORM, site('web/old', 1, [SHOP]), site('blog/x', 2, ['blog.apps.test'])],
      settings,
    );
    for (const [object, expected] of [
      [site('shop/web', 10, [SHOP]), ''],
      [site('web/x', 10, ['www.eu.example.com', '*.example.com', '/']), ''],
      [site('news/x', 10, ['news.apps.test', 'api.test/news']), ''],
      [site('certificates/solver', 10, [SHOP + CHALLENGE]), ''],
      [site('web/x', 10, [SHOP]), 'is granted to the namespace shop'],
      [site('news/x', 10, ['blog.apps.test']), 'belongs to the namespace blog'],
      [site('news/x', 10, ['*.apps.test']), 'is granted to no namespace'],
      [site('news/x', 10, ['news.test']), 'extraContext.hostOwnership.grants: {"news.test": ["news"]}'],
      [site('news/x', 10, [`news.test${CHALLENGE}`]), 'solverNamespaces'],
      [
        ingress('news', 'x', { defaultBackend: to('web') }, {}, at(10)),
        'a rule without a host is granted to the namespace web',
      ],
    ] as const) {
      expect(await denial(object, granted)).toEqual(expected && expect.stringContaining(expected));
    }
  });

  it.each([
    [{ mode: false }, 'use one of adopt, first, grants, none'],
    [{ mode: 'first', grants: { 'Shop.test': ['shop'] } }, 'use a host in lower case'],
    [{ mode: 'first', grants: { [SHOP]: 'shop' } }, 'give a list of namespaces'],
  ])('refuses the setting %j', (hostOwnership, fix) => {
    expect(() => shippedWith({ hostOwnership })).toThrow(fix);
  });

  it('refuses grants without a mode', async () => {
    const verdict = await checkConfig(
      shippedWith({ hostOwnership: { mode: null, grants } }),
      new AbortController().signal,
    );
    expect(verdict).toMatchObject({ kind: 'refused', message: expect.stringContaining('set adopt, first or grants') });
  });
});

it('executes as many instances for a review among few and many owners', async () => {
  const counts: number[][] = [];
  for (const size of [3, 200]) {
    const tenants = Array.from({ length: size }, (_, n) => site(`team-${n}/web`, 20, [`team-${n}.apps.test`]));
    const wildcard = delegating(site('apps/any', 1, ['*.apps.test']), '*.apps.test=*');
    await whileStored(cluster, [wildcard, ...tenants], async () => {
      const reviewed = [
        site('new/x', 30, ['new.apps.test']),
        site('new/x', 30, ['*.test']),
        route('new/x', 30, [SHOP]),
      ];
      const executed = [];
      for (const object of reviewed) executed.push((await cluster.review(object)).executed);
      counts.push(executed);
    });
  }
  expect(counts[1]).toEqual(counts[0]);
});

it('can be turned off, and says so to an owner that delegates', async () => {
  const open = await openCluster([...PLATFORM, owner], { hostOwnership: { mode: 'none' } });
  expect(await denial(site('blog/x', 20, [`${SHOP}/login`]), open)).toBe('');
  expect((await open.review(delegating(owner, `${SHOP}=blog`))).warnings.join(' ')).toContain('host ownership is off');
});
