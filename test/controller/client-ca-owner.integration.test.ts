import { ec, pairOf } from '../support/x509-builder.js';
import { backendLines } from './checked-cluster.js';
import { type GatewayCluster, openCluster, referenceGrant } from './gateway-support.js';
import { SHARED_HOSTS } from './host-ownership/objects.js';
import { ingress, ingressClass, rule, secret } from '../support/objects.js';
import { tlsIngress } from './tls-objects.js';

const { cert, key } = pairOf(ec());
const tls = (namespace: string) =>
  secret(`${namespace}/tls`, { 'tls.crt': cert, 'tls.key': key, 'ca.crt': cert }, 'kubernetes.io/tls');
const verifying = (namespace: string) =>
  ingress(
    namespace,
    'private',
    { rules: [rule('shop.test', ['Prefix', `/${namespace}`, 'web'])] },
    { 'auth-tls-secret': 'tls' },
  );
const createdIn = (year: number, object: object) => ({
  ...object,
  metadata: { ...(object as { metadata: object }).metadata, creationTimestamp: `${year}-01-01T00:00:00Z` },
});
const objects = [
  ingressClass,
  tls('shop'),
  tls('other'),
  createdIn(2020, tlsIngress('shop/web', ['shop.test'], ['tls'])),
];
const newcomer = createdIn(2021, verifying('other'));

let cluster: GatewayCluster;
const crtList = async () => (await cluster.files()).get('crt-list.txt');

it("another namespace's Ingress cannot set the client CA of a host, or keep its owner from setting one", async () => {
  cluster = await openCluster(objects, SHARED_HOSTS);
  expect((await cluster.review(newcomer)).warnings.join(' ')).toContain('only the namespace of shop/web');
  await cluster.store(newcomer);
  expect(await crtList()).not.toContain('ca-file');
  await cluster.store(createdIn(2022, verifying('shop')));
  expect(await crtList()).toContain('ca-file secrets/shop_tls.ca.pem');
});

it('it can if certificate errors are deferred', async () => {
  cluster = await openCluster([...objects, newcomer], { deferClientCertificateErrors: true });
  expect(await crtList()).toContain('ca-file secrets/other_tls.ca.pem');
});

it('the Ingresses that would inherit an ignored CA fail closed', async () => {
  const annotations = { 'rendergate.dev/compatibility': 'ingress-nginx' };
  const nginxClass = { ...ingressClass, metadata: { ...ingressClass.metadata, annotations } };
  const sibling = ingress('other', 'sibling', { rules: [rule('shop.test', ['Prefix', '/sibling', 'web'])] });
  cluster = await openCluster([nginxClass, ...objects.slice(1), newcomer, sibling]);
  const config = (await cluster.files()).get('haproxy.cfg') ?? '';
  const refuses = (name: string) => backendLines(config, name)?.includes('deny_status 403');
  expect(['shop_web', 'other_private', 'other_sibling'].map(refuses)).toEqual([false, true, true]);
});

it.each([false, true])(
  "an older namespace's rule does not replace the one that an Ingress inherits from its own (deferred: %s)",
  async (deferClientCertificateErrors) => {
    const annotations = { 'rendergate.dev/compatibility': 'ingress-nginx' };
    const nginxClass = { ...ingressClass, metadata: { ...ingressClass.metadata, annotations } };
    const rules = [rule('shop.test', ['Prefix', '/other', 'web'])];
    const lenient = ingress(
      'other',
      'lenient',
      { rules },
      { 'auth-tls-secret': 'tls', 'auth-tls-verify-client': 'optional' },
    );
    const all = [nginxClass, ...objects.slice(1), createdIn(2019, lenient), verifying('shop')];
    cluster = await openCluster(all, { deferClientCertificateErrors });
    expect(cluster.events).toContainEqual(expect.objectContaining({ name: 'web', reason: 'ClientCaTaken' }));
    expect(backendLines((await cluster.files()).get('haproxy.cfg') ?? '', 'shop_web')).toContain('deny_status 403');
  },
);

describe('a CA in another namespace', () => {
  const borrowing = (namespace: string, year = 2021) =>
    createdIn(
      year,
      ingress(
        namespace,
        'private',
        { rules: [rule('shop.test', ['Prefix', `/${namespace}`, 'web'])] },
        { 'auth-tls-secret': 'pki/tls' },
      ),
    );
  const grant = (from: object = {}, to: object = {}) =>
    referenceGrant('pki', 'ca', { group: 'networking.k8s.io', kind: 'Ingress', namespace: 'shop', ...from } as never, {
      kind: 'Secret',
      name: 'tls',
      ...to,
    });
  const base = [...objects, tls('pki')];
  const noGateways = { watchedResources: { gateways: { enabled: false } } };
  const refuses = async (name: string) =>
    !backendLines((await cluster.files()).get('haproxy.cfg') ?? '', name)?.includes('shop.test');

  it.each([
    [['pki/tls'], true],
    [['other/ca', 'pki/*'], true],
    [['*'], true],
    [['pki/other', 'other/*'], false],
  ])('without Gateway API, sharedClientCas %j allows it: %s', async (sharedClientCas, allowed) => {
    cluster = await openCluster(base, { sharedClientCas }, undefined, undefined, noGateways);
    const warnings = (await cluster.review(borrowing('shop'))).warnings.join(' ');
    expect(/another namespace.*pki\/tls to extraContext.sharedClientCas/.test(warnings)).toBe(!allowed);
    await cluster.store(borrowing('shop'));
    expect((await crtList())?.includes('ca-file secrets/pki_tls.ca.pem')).toBe(allowed);
    expect([...(await cluster.files()).keys()].filter((name) => name.includes('pki_'))).toEqual(
      allowed ? ['secrets/pki_tls.ca.pem'] : [],
    );
  });

  it('needs a grant for Ingresses of that namespace and for that Secret, which its owner can withdraw', async () => {
    cluster = await openCluster(base);
    for (const other of [grant({ namespace: 'other' }), grant({ kind: 'Gateway' }), grant({}, { name: 'other' })]) {
      await cluster.store(other, borrowing('shop'));
      expect(await refuses('shop_private')).toBe(true);
    }
    await cluster.store(grant(), borrowing('shop'));
    expect(await crtList()).toContain('ca-file secrets/pki_tls.ca.pem');
    expect(await refuses('shop_private')).toBe(false);

    const withdrawn = grant({ namespace: 'other' });
    expect((await cluster.review(withdrawn)).allowed).toBe(true);
    await cluster.store(withdrawn);
    expect(await crtList()).not.toContain('ca-file');
    expect(await refuses('shop_private')).toBe(true);
  });

  it('is not available to another namespace that shares the host', async () => {
    cluster = await openCluster([...base, grant(), borrowing('shop'), borrowing('other', 2022)]);
    expect([await refuses('shop_private'), await refuses('other_private')]).toEqual([false, true]);
  });
});
