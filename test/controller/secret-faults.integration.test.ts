// A fault in a Secret or CA ConfigMap costs only what uses it. The checker is a real HAProxy.
import { generateKeyPairSync } from 'node:crypto';
import { HAPROXY_CHECK, Workshop } from '../check/stand-in.js';
import { certificate, ec, pairOf, pem, revocationListDer, rsa } from '../support/x509-builder.js';
import { problemsOf } from './gateway-status.js';
import { gateway, gatewayClass, type GatewayCluster, openCluster, stored } from './gateway-support.js';
import { configMap, ingressClass, secret, service, tlsSecret } from '../support/objects.js';
import { tlsIngress } from './tls-objects.js';

const good = pairOf(ec());
const mismatched = { ...good, key: pairOf(ec()).key };
const weak = pairOf(rsa(1024));
/** An X25519 key cannot sign. The templates do not know that. */
const onlyHaproxyRefuses = pairOf(generateKeyPairSync('x25519'));
const DAMAGED = pem('CERTIFICATE', Buffer.from('damaged'));
/** HAProxy can have another OpenSSL than Node.js. To stand for that, these reach the checker damaged. */
const ODD_CA = certificate(ec(), { issuer: 'odd', signature: 'sha384' });
const ODD_CRL = pem('X509 CRL', revocationListDer(3));
const damaged = (text) => text.replace(ODD_CA.split('\n')[1], 'AAAA').replace(ODD_CRL.split('\n')[1], 'AAAA');

const listener = (name: string, port = 443) => ({
  name,
  port,
  protocol: 'HTTPS',
  hostname: `${name}.gateway.test`,
  tls: { certificateRefs: [{ name }] },
});
const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] };
const edge = gateway('shop', 'edge', [listener('a'), listener('b'), listener('verified', 8443)], {
  tls: { frontend: { default: {}, perPort: [{ port: 8443, tls: { validation } }] } },
});
const caConfigMap = (text: string) => configMap('shop/ca', { 'ca.crt': text });
const opaque = (name: string, texts: Record<string, string>) => ({
  ...stored(secret(`shop/${name}`, texts)),
  alias: 'referencedSecrets',
});
const UPSTREAM = { 'backend-protocol': 'https', 'proxy-ssl-secret': 'upstream', 'proxy-ssl-verify': 'on' };
const upstream = (pair = good, ca = good.cert) =>
  secret('shop/upstream', { 'tls.crt': pair.cert, 'tls.key': pair.key, 'ca.crt': ca }, 'kubernetes.io/tls');

const OBJECTS = [
  ...[gatewayClass, ingressClass, ...service('shop', 'web', 8000), edge, caConfigMap(good.cert), upstream()],
  ...['a', 'b', 'verified', 'c', 'd'].map((name) => tlsSecret(`shop/${name}`, good)),
  opaque('client-ca', { 'ca.crt': good.cert }),
  tlsIngress(
    'shop/two',
    ['c.test', 'd.test'],
    ['c', 'd'].map((name) => ({ hosts: [`${name}.test`], secretName: name })),
  ),
  tlsIngress('shop/private', ['private.test'], ['d'], { 'auth-tls-secret': 'client-ca' }),
  tlsIngress('shop/proxy', ['proxy.test'], [], UPSTREAM),
];

let workshop: Workshop;
let cluster: GatewayCluster;
let checks: number;

/** Starts with these objects in place of the good ones. */
async function open(...replacements: object[]): Promise<void> {
  const key = (object: object) => JSON.stringify({ ...stored(object), text: undefined });
  const objects = new Map([...OBJECTS, ...replacements].map((object) => [key(object), object]));
  workshop = new Workshop();
  const checker = workshop.checker(HAPROXY_CHECK);
  const check = checker.check.bind(checker);
  checks = 0;
  checker.check = (request) => {
    checks++;
    const files = async () => (await request.files()).map((file) => ({ ...file, text: damaged(file.text) }));
    return check({ ...request, files });
  };
  cluster = await openCluster([...objects.values()], {}, checker);
}

afterEach(() => workshop.close());

const quarantined = () => cluster.world.runtime.coordinator.quarantined.map(({ alias, name }) => `${alias} ${name}`);
const file = async (name: string) => (await cluster.files()).get(name) ?? '';

test('a bad renewal is denied and, if it is stored, leaves the last good certificate in service', async () => {
  await open();
  const before = await cluster.files();
  for (const [pair, ...phrases] of [
    [mismatched, 'data["tls.key"]', 'does not match', 'store the key'],
    [weak, 'data["tls.crt"]', 'too small', 'RSA of 2048 bits'],
    [{ ...good, cert: good.cert + weak.cert }, 'issuer certificate (number 2)', 'too small'],
    [{ ...good, cert: DAMAGED }, 'not valid X.509', 'kubectl create secret'],
    [onlyHaproxyRefuses, 'certs/shop_'],
  ] as const) {
    for (const name of ['a', 'c']) {
      const { allowed, message } = await cluster.review(tlsSecret(`shop/${name}`, pair));
      expect(allowed).toBe(false);
      for (const phrase of phrases) expect(message).toContain(phrase);
      expect(message).not.toContain(pair.key.split('\n')[1]);
      await cluster.store(tlsSecret(`shop/${name}`, pair));
      await cluster.store(tlsSecret(`shop/${name}`, { ...pair, cert: `again\n${pair.cert}` }));
      expect(quarantined()).toEqual([`secrets ${name}`]);
      expect(await cluster.files()).toEqual(before);
      await cluster.store(tlsSecret(`shop/${name}`, good));
      expect(quarantined()).toEqual([]);
    }
  }
});

test.each([
  ['weak', weak, ['secrets c'], 1],
  ['refused only by HAProxy', onlyHaproxyRefuses, ['secrets a', 'secrets c'], 2],
])('a certificate that is %s from the start costs only its listener or host', async (_title, pair, held, runs) => {
  await open(tlsSecret('shop/a', pair), tlsSecret('shop/c', pair));
  expect([quarantined().sort(), checks]).toEqual([held, runs]);
  expect(await file('crt-lists/shop_edge_443.txt')).toBe('certs/shop_b.pem b.gateway.test\n');
  expect(problemsOf(cluster, edge)).toContain('a ResolvedRefs=False InvalidCertificateRef');
  expect(await file('crt-list.txt')).toContain('certs/shop_d.pem d.test');
  expect(await file('crt-list.txt')).not.toContain('c.test');
});

test('a new weak Secret of a listener is denied, and so is a weak signature', async () => {
  await open(gateway('shop', 'other', [listener('new')]));
  for (const pair of [weak, pairOf(ec(), { signature: 'sha1' })]) {
    const answer = await cluster.review(tlsSecret('shop/new', pair));
    expect(answer).toMatchObject({ allowed: false, message: expect.stringContaining('reissue the certificate') });
  }
});

test.each([
  ['a damaged CA', { 'ca.crt': good.cert + DAMAGED }, []],
  ['a damaged CRL', { 'ca.crt': good.cert, 'ca.crl': pem('X509 CRL', revocationListDer().subarray(0, 99)) }, []],
  ['a CA that only HAProxy refuses', { 'ca.crt': ODD_CA }, ['referencedSecrets client-ca']],
  ['a CRL that only HAProxy refuses', { 'ca.crt': good.cert, 'ca.crl': ODD_CRL }, ['referencedSecrets client-ca']],
])('%s closes its host', async (_title, texts, held) => {
  await open(opaque('client-ca', texts));
  expect([quarantined(), checks]).toEqual([held, 1 + held.length]);
  expect(await file('paths.map')).toContain('private.test');
  expect(await file('haproxy.cfg')).toContain('deny_status 403 if rendergate_client_auth_0 !rendergate_own_ca_0');
  expect(await file('haproxy.cfg')).not.toContain('-m str private.test');
  await cluster.store(opaque('client-ca', { 'ca.crt': good.cert }));
  expect(quarantined()).toEqual([]);
  expect(await file('haproxy.cfg')).toContain('-m str private.test');
});

test('an Ingress that starts to use a damaged CA is denied', async () => {
  await open(opaque('damaged', { 'ca.crt': DAMAGED }));
  const { allowed, message } = await cluster.review(
    tlsIngress('shop/new', ['new.test'], ['d'], { 'auth-tls-secret': 'damaged' }),
  );
  expect(allowed).toBe(false);
  expect(message).toMatch(/auth-tls-secret.*invalid certificate in ca\.crt.*openssl x509/s);
});

test.each([
  [DAMAGED, []],
  [ODD_CA, ['referencedConfigMaps ca']],
])("a Gateway's bad CA closes only its port (%#)", async (text, held) => {
  await open(caConfigMap(text));
  expect(quarantined()).toEqual(held);
  expect(await file('haproxy.cfg')).toContain('name shop_edge_443');
  expect(await file('haproxy.cfg')).not.toContain('shop_edge_8443');
});

test('a bad upstream Secret is denied, and a stored client certificate keeps its last good revision', async () => {
  await open();
  const before = await cluster.files();
  expect((await cluster.review(upstream(good, DAMAGED))).message).toContain('invalid certificate in ca.crt');
  for (const pair of [mismatched, weak, onlyHaproxyRefuses]) {
    expect((await cluster.review(upstream(pair))).allowed).toBe(false);
    await cluster.store(upstream(pair));
    expect(quarantined()).toEqual(['secrets upstream']);
    expect(await cluster.files()).toEqual(before);
  }
});

test('fifty bad Secrets need one check', async () => {
  const bad = [weak, mismatched, { ...good, cert: good.cert + certificate(ec('P-192')) }];
  await open(
    ...Array.from({ length: 50 }, (_, i) => [
      tlsSecret(`shop/bad-${i}`, bad[i % bad.length] ?? weak),
      opaque(`ca-${i}`, { 'ca.crt': DAMAGED }),
      tlsIngress(`shop/bad-${i}`, [`bad-${i}.test`], [`bad-${i}`], { 'auth-tls-secret': `ca-${i}` }),
    ]).flat(),
  );
  expect([quarantined().length, checks]).toEqual([50, 1]);
});

it('serves a Gateway and an Ingress whose CA grows to the size limit of a Secret', async () => {
  await open();
  const bundle = good.cert.repeat(Math.floor(1_048_576 / good.cert.length));
  await cluster.store(caConfigMap(bundle), opaque('client-ca', { 'ca.crt': bundle }));
  expect(cluster.world.runtime.coordinator.quarantined).toEqual([]);
  const files = [...(await cluster.files())].filter(([name]) => name.endsWith('.ca.pem'));
  expect(files.filter(([, text]) => text.length > 1_040_000)).toHaveLength(2);
});
