import { ec, pairOf } from '../support/x509-builder.js';
import { backendLines } from './checked-cluster.js';
import { type GatewayCluster, openCluster } from './gateway-support.js';
import { ingress, ingressClass, rule } from './objects.js';
import { secret, tlsIngress } from './tls-objects.js';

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
afterEach(() => cluster.close());
const crtList = async () => (await cluster.files()).get('crt-list.txt');

it("another namespace's Ingress cannot set the client CA of a host, or keep its owner from setting one", async () => {
  cluster = await openCluster(objects);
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
