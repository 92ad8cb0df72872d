import { execFileSync } from 'node:child_process';
import { describe, expect, it } from '@jest/globals';
import { load } from 'js-yaml';
import { ingressClass, service, tlsSecret } from '../../support/objects.js';
import { deleted, openCluster } from '../cluster.js';
import { gateway } from '../gateway-objects.js';
import { http, https, sharedGateway } from '../listener-set-objects.js';
import { issue } from '../tls-objects.js';
import { delegating, EDGE, PLATFORM, route, SHOP, site } from './objects.js';

const CHALLENGE = '/.well-known/acme-challenge/token';
const SERVICES = ['shop', 'login', 'third', 'platform', 'certs'].flatMap((namespace) => service(namespace, 'web'));
const web = site('shop/web', 1, [SHOP]);
const login = site('login/oauth2', 2, [`${SHOP}/oauth2`]);

/** A cluster with default settings, whose list of adopted hosts is stored. */
async function adopted(objects, settings = {}) {
  const cluster = await openCluster([...PLATFORM, ...SERVICES, ...objects], settings);
  await cluster.readBack();
  return cluster;
}

const listOf = async (cluster) => load((await cluster.files()).get('host-delegates.yaml').split('---').at(-1));
const servedIn = async (cluster) =>
  [...(await cluster.files()).get('paths.map').matchAll(/^([^!#\s]+) ([a-z]+)_/gm)]
    .map(([, key, owner]) => `${key} ${owner}`)
    .sort();
const verdictOn = async (cluster, object) => (await cluster.review(object)).message;
const marker = (uid) => ({
  alias: 'controller.hostDelegates',
  namespace: 'rendergate',
  name: 'rendergate-hosts',
  text: JSON.stringify({ metadata: { namespace: 'rendergate', name: 'rendergate-hosts', uid } }),
});

describe('hosts that are shared at the first start', () => {
  it('stay shared, and only other namespaces are kept off', async () => {
    const cluster = await adopted([
      web,
      login,
      route('third/api', 3, ['api.test']),
      route('shop/api', 4, ['api.test'], '/v2'),
    ]);
    expect((await listOf(cluster)).data).toEqual({ [SHOP]: 'login shop', 'api.test': 'shop third' });
    expect(await servedIn(cluster)).toEqual([`${SHOP}/ shop`, `${SHOP}/oauth2/ login`]);
    expect(await verdictOn(cluster, site('login/more', 9, [`${SHOP}/sso`]))).toBe('');
    expect(await verdictOn(cluster, site('third/x', 9, [`${SHOP}/x`]))).toContain(
      'belongs to the namespaces login, shop',
    );
    expect(await verdictOn(cluster, route('login/x', 9, ['api.test'], '/x'))).toContain('namespaces shop, third');
  });

  it('are not joined by an object that is stored without a review, however old it is', async () => {
    const old = site('third/old', 0, ['third.test']);
    const cluster = await adopted([old, web, login]);
    await cluster.store(site('third/old', 0, [`${SHOP}/old`]), site('third/new', 9, [`${SHOP}/new`]));
    await cluster.readBack();
    expect(await servedIn(cluster)).toEqual([`${SHOP}/ shop`, `${SHOP}/oauth2/ login`]);
    expect((await listOf(cluster)).data).toEqual({ [SHOP]: 'login shop' });
  });

  it('are free once all their namespaces have left, and are not taken back', async () => {
    const cluster = await adopted([web, login]);
    await cluster.store(deleted(web));
    expect(await verdictOn(cluster, site('third/x', 9, [SHOP]))).not.toBe('');
    await cluster.store(deleted(login), site('third/x', 9, [SHOP]));
    expect(await servedIn(cluster)).toEqual([`${SHOP}/ third`]);
    expect(await verdictOn(cluster, site('shop/back', 10, [`${SHOP}/back`]))).toContain('would take');
  });

  it('are narrowed by a grant', async () => {
    const cluster = await adopted([web, login], { hostOwnership: { grants: { [SHOP]: ['shop'] } } });
    expect(await servedIn(cluster)).toEqual([`${SHOP}/ shop`]);
  });

  it('do not turn the delegate of a path into an owner', async () => {
    const cluster = await adopted([delegating(web, `${SHOP}/oauth2=login`), login]);
    expect((await listOf(cluster)).data).toBeUndefined();
    expect(await verdictOn(cluster, site('login/more', 9, [`${SHOP}/sso`]))).toContain('is outside it');
  });

  it.each([
    ['older', 0],
    ['newer', 9],
  ])('leave a wildcard that is %s than the hosts below it open', async (_, created) => {
    const any = site('platform/any', created, ['*.example.com']);
    const cluster = await adopted([any, web, site('platform/status', 5, [`${SHOP}/status`])]);
    expect((await listOf(cluster)).data).toEqual({ '_.example.com': '* platform', [SHOP]: 'platform shop' });
    expect(await servedIn(cluster)).toHaveLength(3);
    expect(await verdictOn(cluster, site('third/web', 10, ['third.example.com']))).toBe('');
    expect(await verdictOn(cluster, site('third/any', 10, ['*.example.com/x']))).toContain('namespace platform');
  });
});

describe('while the list is not stored', () => {
  it('every stored object is served, and a newcomer is denied', async () => {
    const cluster = await openCluster([...PLATFORM, ...SERVICES, web, login]);
    expect(await servedIn(cluster)).toHaveLength(2);
    expect(await verdictOn(cluster, site('login/oauth2', 2, [`${SHOP}/oauth2`], { 'timeout-server': '5s' }))).toBe('');
    expect(await verdictOn(cluster, site('third/x', 9, [`${SHOP}/x`]))).toContain('belongs to the namespace shop');
  });
});

describe('the list grows', () => {
  const ofNginx = (object) => ({ ...object, spec: { ...object.spec, ingressClassName: 'nginx' } });
  const nginxClass = { ...ingressClass, metadata: { name: 'nginx' } };

  it('by the hosts of a class that is taken over, and by nothing else', async () => {
    const theirs = [
      site('login/old', 0, [`${SHOP}/oauth2`]),
      site('shop/wiki', 2, ['wiki.test']),
      site('login/wiki', 3, ['wiki.test/sso']),
    ];
    const cluster = await adopted([web, site('shop/blog', 1, ['blog.test']), ...theirs.map(ofNginx)]);
    await cluster.store(site('third/waiting', 9, ['blog.test/x']));
    expect(await verdictOn(cluster, nginxClass)).toBe('');
    await cluster.store(nginxClass);
    const served = await servedIn(cluster);
    await cluster.readBack();
    expect(await servedIn(cluster)).toEqual(served);
    expect(served).toHaveLength(5);
    expect(cluster.world.runtime.coordinator.quarantined).toEqual([]);
    expect((await listOf(cluster)).data).toEqual({ [SHOP]: 'login shop', 'wiki.test': 'login shop' });
    expect(await verdictOn(cluster, ofNginx(site('third/x', 9, ['wiki.test/x'])))).toContain('belongs to');
  });

  it('by what was shared during a rollback, and keeps its entries', async () => {
    const before = await adopted([marker('first'), web, login]);
    const [list] = await before.readBack();
    const meanwhile = [web, site('shop/wiki', 5, ['wiki.test']), site('third/wiki', 6, ['wiki.test/x'])];
    expect(await servedIn(await adopted([marker('first'), list, ...meanwhile]))).toHaveLength(2);
    const after = await adopted([marker('second'), list, ...meanwhile]);
    expect(await servedIn(after)).toHaveLength(3);
    expect((await listOf(after)).data).toEqual({ [SHOP]: 'login shop', 'wiki.test': 'shop third' });
  });
});

describe('a listener with a hostname', () => {
  const named = (name) => ({ ...http(name, SHOP), allowedRoutes: { namespaces: { from: 'All' } } });

  it('is shared by the routes that name no host, and by no object that names it', async () => {
    const cluster = await adopted([]);
    await cluster.store(sharedGateway([named('shop')]), route('shop/web', 1, []));
    const sameSecond = route('login/oauth2', 1, [], '/oauth2');
    expect(await verdictOn(cluster, sameSecond)).toBe('');
    await cluster.store(sameSecond);
    expect((await cluster.files()).get('httproutes.map')).toMatch(/login_oauth2[^]*shop_web|shop_web[^]*login_oauth2/);
    expect(await verdictOn(cluster, route('third/x', 9, [SHOP], '/x'))).toContain('belongs to');
    expect(await verdictOn(cluster, site('third/x', 9, [`${SHOP}/x`]))).toContain('belongs to');
  });

  it('is not shared if the owner names the host, or has it from another Gateway', async () => {
    const cluster = await adopted([]);
    await cluster.store(sharedGateway([named('shop')]), route('shop/web', 1, [SHOP]));
    expect(await verdictOn(cluster, route('third/x', 9, [], '/x'))).toContain('belongs to');
    await cluster.store(route('shop/web', 1, []), gateway('third', 'own', [named('shop')]));
    const elsewhere = { parentRefs: [{ name: 'own' }] };
    expect(await verdictOn(cluster, route('third/x', 9, [], '/x', elsewhere))).toContain('belongs to');
    expect(await verdictOn(cluster, route('third/x', 0, [], '/x', elsewhere))).toContain('would take');
  });
});

describe('a denial', () => {
  /** Runs the printed command with a kubectl that knows one annotation, and returns the arguments of `annotate`. */
  function run(message, present = '') {
    const [, command] = /`(kubectl .*)`/.exec(message);
    const kubectl = `kubectl() { if [ "$1" = get ]; then printf %s "$PRESENT"; else printf '%s\\n' "$@"; fi; }`;
    return execFileSync('sh', ['-c', `${kubectl}; ${command}`], { env: { PRESENT: present }, encoding: 'utf8' })
      .trim()
      .split('\n');
  }

  it.each([
    [['/oauth2'], `${SHOP}/oauth2=login`],
    [['/oauth2', '/oauth2/callback', '/sso/start'], `${SHOP}/oauth2=login,${SHOP}/sso/start=login`],
    [['/a/1', '/a/2', '/a/3', '/a/4', '/a/b/5'], `${SHOP}/a=login`],
    [["/x/it's $(id)`id`,y=z"], `${SHOP}/x/it%27s%20%24%28id%29%60id%60%2Cy%3Dz=login`],
    [['/'], `${SHOP}=login`],
  ])('for %j has a command after which the object is admitted', async (paths, entries) => {
    const cluster = await adopted([web]);
    const object = site(
      'login/oauth2',
      2,
      paths.map((path) => SHOP + path),
    );
    const message = await verdictOn(cluster, object);
    expect(run(message)).toEqual([
      'annotate',
      'ingress',
      'web',
      '-n',
      'shop',
      `rendergate.dev/delegate-hosts=${entries}`,
    ]);
    expect(message).toContain(`extraContext.hostOwnership.grants: {"${SHOP}": ["shop", "login"]}`);
    await cluster.store(delegating(web, entries));
    expect(await verdictOn(cluster, object)).toBe('');
  });

  it("keeps the owner's other delegations, and does not show them", async () => {
    const present = 'api.test/secret=third';
    const cluster = await adopted([delegating(route('shop/api', 1, ['api.test']), present)]);
    const message = await verdictOn(cluster, route('login/api', 2, ['api.test'], '/oauth2'));
    expect(message).not.toContain('secret');
    expect(run(message, present).slice(1)).toEqual([
      ...['httproutes.gateway.networking.k8s.io', 'api', '-n', 'shop'],
      ...[`rendergate.dev/delegate-hosts=${present},api.test/oauth2=login`, '--overwrite'],
    ]);
  });

  it('tells the author of a catch-all how to leave the hosts below it alone', async () => {
    const cluster = await adopted([web]);
    const any = site('platform/any', 2, ['*.example.com']);
    const [, entry] = /delegate-hosts: "(.*?)"/.exec(await verdictOn(cluster, any));
    expect(await verdictOn(cluster, delegating(any, entry))).toBe('');
  });
});

describe('a solver in another namespace', () => {
  const solver = (namespace) => site(`${namespace}/solver`, 9, [SHOP + CHALLENGE]);
  const withTls = site('shop/web', 1, [SHOP], {}, { tls: [{ hosts: [SHOP], secretName: 'tls' }] });

  it('is admitted if that holds the key of the Ingress, and not for a copy that nothing serves', async () => {
    const [served, planted] = await Promise.all([issue('served', [SHOP]), issue('planted', [SHOP])]);
    const secrets = [
      ...[tlsSecret('shop/tls', served), tlsSecret('certs/shop', served)],
      ...[tlsSecret('shop/planted', planted), tlsSecret('third/planted', planted)],
    ];
    const cluster = await adopted([withTls, ...secrets]);
    expect(await verdictOn(cluster, solver('certs'))).toBe('');
    expect(await verdictOn(cluster, solver('third'))).toContain('solverNamespaces');
    await cluster.store(solver('certs'), solver('third'));
    expect((await servedIn(cluster)).filter((line) => line.includes('acme'))).toEqual([`=${SHOP}${CHALLENGE} certs`]);
  });

  it('is admitted if that holds the default certificate, for the hosts that it covers', async () => {
    const objects = [
      web,
      site('shop/other', 2, ['other.test']),
      tlsSecret('certs/all', await issue('all', ['*.example.com'])),
    ];
    const cluster = await adopted(objects, { defaultCertificate: 'certs/all' });
    expect(await verdictOn(cluster, solver('certs'))).toBe('');
    expect(await verdictOn(cluster, site('certs/other', 9, [`other.test${CHALLENGE}`]))).toContain('solverNamespaces');
  });

  it("is admitted if that holds the key of the route's listener", async () => {
    const listener = {
      ...https('secure', undefined, { namespace: 'certs', name: 'shop' }),
      allowedRoutes: { namespaces: { from: 'All' } },
    };
    const cluster = await adopted([tlsSecret('certs/shop', await issue('shop', [SHOP]))]);
    await cluster.store(sharedGateway([listener]), route('shop/web', 1, [SHOP], '/', { parentRefs: [EDGE] }));
    expect(await verdictOn(cluster, solver('certs'))).toBe('');
    expect(await verdictOn(cluster, solver('third'))).toContain('solverNamespaces');
  });

  it('is denied if that only names the host in a certificate that is served for another one', async () => {
    const forged = await issue('forged', ['third.test', SHOP]);
    const listeners = [http('http'), https('third', 'third.test', { namespace: 'third', name: 'tls' })];
    const cluster = await adopted([tlsSecret('third/tls', forged), tlsSecret('shop/copy', forged)]);
    await cluster.store(
      sharedGateway(listeners.map((one) => ({ ...one, allowedRoutes: { namespaces: { from: 'All' } } }))),
      route('shop/web', 1, [SHOP]),
      site('shop/other', 2, ['other.test'], {}, { tls: [{ secretName: 'copy' }] }),
    );
    expect(await verdictOn(cluster, solver('third'))).toContain('solverNamespaces');
  });
});

it('costs an Ingress that shares nothing one more instance', async () => {
  const cluster = await adopted([web]);
  const { instances } = await cluster.world.runtime.host.request('explain', {
    object: { alias: 'ingresses', namespace: 'shop', name: 'web' },
  });
  const active = instances.filter((one) => one.active).map(({ component }) => component);
  expect(active.sort()).toEqual(['backend-claims', 'backends', 'host-claims', 'hosts', 'ingress', 'paths']);
});
