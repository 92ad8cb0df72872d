import { describe, expect, it } from '@jest/globals';
import { secret, tlsSecret } from '../support/objects.js';
import { backendLines } from './checked-cluster.js';
import { deleted, openCluster, stored, whileStored } from './cluster.js';
import { FAMILIES, HOST, PLATFORM } from './end-states.js';
import { gateway, HTTP_LISTENER } from './gateway-objects.js';
import { FIRST, route, site } from './host-ownership/objects.js';

const cluster = await openCluster(PLATFORM, FIRST);

const opaque = (title: string, data: Record<string, string>): object => ({
  ...stored(secret(title, data)),
  alias: 'referencedSecrets',
});
const file = async (name: string): Promise<string> => (await cluster.files()).get(name) ?? '';

async function withSecret(change: object, test: () => Promise<void>): Promise<void> {
  await cluster.store(change);
  await test();
  await cluster.store(deleted(change));
}

describe('a missing prerequisite gets a warning, and the route is closed', () => {
  const [certificate = {}, verifying = {}] = FAMILIES['client certificates'].states.granted;

  it('the grant of a client CA', () =>
    whileStored(cluster, [certificate], async () => {
      const { allowed, warnings } = await cluster.review(verifying);
      expect(allowed).toBe(true);
      expect(warnings.join(' ')).toMatch(/requests get a 403.*add a ReferenceGrant/);
      await whileStored(cluster, [verifying], async () => {
        expect(await file('crt-list.txt')).not.toContain('ca-file');
        expect(backendLines(await file('haproxy.cfg'), 'shop_web')).toContain('deny_status 403');
      });
    }));

  it.each([
    ['an Ingress', site('shop/web', 1, [HOST], { 'auth-secret': 'users' })],
    ['an HTTPRoute', FAMILIES['basic authentication'].states.route[1] ?? {}],
  ])('the users of %s', (_, object) =>
    withSecret(opaque('shop/users', { token: 'x' }), () =>
      whileStored(cluster, [gateway('shop', 'edge')], async () => {
        const { allowed, warnings } = await cluster.review(object);
        expect(allowed).toBe(true);
        expect(warnings.join(' ')).toMatch(/requests get a 403.*Secret users has no users/);
        await whileStored(cluster, [object], async () => {
          const config = await file('haproxy.cfg');
          const [, backend = ''] = /^backend (\S*shop_web\S*)/m.exec(config) ?? [];
          expect(backendLines(config, backend)).toMatch(/^ *http-request deny( deny_status 403)?$/m);
        });
      }),
    ),
  );
});

describe('beside a passthrough Ingress', () => {
  const ranges = { 'allow-source-range': '192.0.2.0/24' };
  const narrower = { 'allow-source-range': '192.0.2.0/25' };
  const on = { 'ssl-passthrough': 'true' };
  const old = site('shop/old', 1, [HOST], { ...on, ...ranges });

  it.each([
    ['its new name', site('shop/new', 2, [HOST], { ...on, ...ranges })],
    ['its new name with wider ranges', site('shop/new', 2, [HOST], { ...on, 'allow-source-range': '192.0.0.0/16' })],
    ['a path with the same ranges', site('shop/new', 2, [`${HOST}/admin`], ranges)],
  ])('%s is admitted, and passthrough goes on', (_, object) =>
    whileStored(cluster, [old], async () => {
      expect(await cluster.review(object)).toMatchObject({ allowed: true });
      await whileStored(cluster, [object], async () => {
        expect((await file('passthrough.map')).trim()).toBe(`${HOST} tls:shop_old_web_80`);
      });
    }),
  );

  it('its new name with narrower ranges is denied, because the old one would bypass them', () =>
    whileStored(cluster, [old], async () => {
      const { message } = await cluster.review(site('shop/new', 2, [HOST], { ...on, ...narrower }));
      expect(message).toContain('shop/old');
    }));

  it.each([
    ['a path with other ranges', site('shop/new', 2, [HOST, `${HOST}/admin`], narrower)],
    [
      'a path with the same ranges and a password',
      site('shop/new', 2, [`${HOST}/a`], { ...ranges, 'auth-secret': 'a' }),
    ],
    ['a client CA for the host', site('shop/new', 2, [HOST], { 'auth-tls-secret': 'ca' })],
  ])('%s is denied with two steps, and ends passthrough if it is stored', (_, object) =>
    whileStored(cluster, [old], async () => {
      expect((await cluster.review(object)).message).toMatch(/would bypass[^]*use two steps: first .*, then /);
      await whileStored(cluster, [object], async () => expect(await file('passthrough.map')).not.toContain(HOST));
    }),
  );
});

it('the first use of a dummy certificate is denied with two steps', () =>
  whileStored(cluster, [tlsSecret('shop/tls', { cert: 'replace me', key: 'replace me' })], async () => {
    const { message } = await cluster.review(FAMILIES.certificates.states.host[0] ?? {});
    expect(message).toContain('use two steps: first correct shop/tls, then apply this change');
  }));

it('a delegate before its delegation is denied with two steps', () =>
  whileStored(cluster, [site('shop/web', 1, [HOST])], async () => {
    const { message } = await cluster.review(site('blog/web', 2, [`${HOST}/blog`]));
    expect(message).toContain('use two steps: first have the host delegated, granted or released, then apply');
  }));

describe('warnings name claims in the terms of the manual', () => {
  const parent = { parentRefs: [{ name: 'edge' }] };

  it.each([
    [
      site('shop/old', 1, ['a.example.com']),
      site('shop/new', 2, ['a.example.com']),
      ['host a.example.com', 'route a.example.com/'],
    ],
    [
      route('shop/old', 1, ['a.example.com'], '/', parent),
      route('shop/new', 2, ['a.example.com'], '/', parent),
      ['route a.example.com/'],
    ],
  ])('for a rename (%#)', (old, renamed, claims) =>
    whileStored(cluster, [gateway('shop', 'edge', [HTTP_LISTENER]), old, renamed], async () => {
      const { warnings } = await cluster.review(old, 'DELETE');
      expect(warnings.toSorted()).toEqual(claims.map((claim) => `shop/new takes over ${claim} from shop/old`));
    }),
  );
});
