// What `status` says about objects, from the reports that a leader writes.
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { OfflineCluster } from '../../../src/manifests/offline-cluster.js';
import { Engine } from '../../../src/tools/offline/engine.js';
import { routeFindings } from '../../../src/tools/status/route-findings.js';
import { deleted, shippedWith, stored } from '../../controller/cluster.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from '../../controller/gateway-objects.js';
import { issue } from '../../controller/tls-objects.js';
import { makeCa, sign } from '../../support/client-pairs.js';
import { ingress, ingressClass, rule, secret, service, tlsSecret } from '../../support/objects.js';
import { PASSED, ScriptedChecker } from '../../support/scripted-checker.js';
import { ec, pairOf } from '../../support/x509-builder.js';
import { reportedView, textOf, writtenReports } from '../live/reported-view.js';

const DAY_MS = 86_400_000;
const rulesFor = (host: string): object[] => [rule(host, ['Prefix', '/', 'web'])];
const site = (spec: object = {}, annotations = {}, metadata = {}): object =>
  ingress('shop', 'site', { rules: rulesFor('shop.test'), ...spec }, annotations, metadata);
const route = (...parentRefs: object[]): object =>
  httpRoute('shop', 'site', { parentRefs, rules: [prefixRule('/', 'web')] });
const createdAgo = (ms: number): object => ({ creationTimestamp: new Date(Date.now() - ms).toISOString() });
const older = (namespace: string): object =>
  ingress(namespace, 'older', { rules: rulesFor('shop.test') }, {}, createdAgo(DAY_MS));
const foreignClass = (annotations = {}): object => ({
  ...ingressClass,
  metadata: { name: 'other', annotations },
  spec: { controller: 'example.com/other' },
});

const TLS = { tls: [{ secretName: 'tls' }] };
const NO_CLASS = { ingressClassName: undefined };
const ISSUER = { 'cert-manager.io/cluster-issuer': 'acme' };
const valid = await issue('shop', ['shop.test'], { until: 90 });
const early = await issue('shop', ['shop.test'], { from: 1, until: 90 });
const fallback = await issue('default', ['*.apps.test'], { until: 900 });

let engine: Engine;
let present: readonly object[] = [];

beforeAll(async () => {
  const config = shippedWith({ defaultCertificate: 'infra/default' });
  engine = new Engine({ config, cluster: new OfflineCluster(), checker: new ScriptedChecker(() => PASSED) });
  await engine.start();
  const services = [...service('shop', 'web', 8001), ...service('rival', 'web', 8001)];
  const shared = [ingressClass, gatewayClass, gateway('shop', 'edge'), tlsSecret('infra/default', fallback)];
  await engine.store([...shared, ...services].map(stored));
});
afterEach(() => void jest.restoreAllMocks());
afterAll(() => engine.close());

async function statusWith(objects: readonly object[]): ReturnType<typeof routeFindings> {
  await engine.store(present.map(deleted));
  await engine.store(objects.map(stored));
  present = objects;
  return routeFindings({ ...(await reportedView(engine)), namespace: 'shop' }, 'shop');
}

it.each([
  ['a missing TLS Secret', [site(TLS)], 'SecretMissing'],
  ['a Secret that cert-manager has not issued for a day', [site(TLS, ISSUER, createdAgo(DAY_MS))], 'SecretMissing'],
  ['a certificate for another host', [site(TLS), tlsSecret('shop/tls', fallback)], 'CertificateNameMismatch'],
  ['a route that another namespace takes', [site(), older('rival')], 'RouteTaken'],
  ['one misspelled parent of two', [route({ name: 'edge' }, { name: 'egde' })], 'GatewayMissing'],
  ['a missing Service in auth-url', [site({}, { 'auth-url': 'http://absent.shop.svc/' })], 'AuthServiceMissing'],
  ['a redirect to itself', [site({}, { 'permanent-redirect': 'https://shop.test/new' })], 'failing'],
  ['a missing Service', [site({ rules: [rule('shop.test', ['Prefix', '/', 'absent'])] })], 'failing'],
])('has one problem for %s', async (_, objects, type) => {
  expect((await statusWith(objects)).problems).toMatchObject([{ subject: expect.stringMatching(/shop\/site/), type }]);
});

it.each([
  ['a misspelled class', [site({ ingressClassName: 'haprox' })], 'spec.ingressClassName'],
  ['no class', [site(NO_CLASS)], 'spec.ingressClassName'],
  ['no class, beside another controller', [site(NO_CLASS), foreignClass()], 'spec.ingressClassName'],
  ['a misspelled parent', [route({ name: 'egde' })], 'spec.parentRefs[0]'],
])('gives a row to an object with %s', async (_, objects, field) => {
  const { routes, problems } = await statusWith(objects);
  expect(routes).toEqual({ rejected: 1 });
  expect(problems.map(({ cause, fix }) => cause + fix)).toEqual([expect.stringContaining(field)]);
  // Every install reports the object. A count of routes would say that several of them serve the namespace.
  const own = (await writtenReports(engine)).find(({ metadata }) => metadata.namespace === 'shop');
  expect(own.report.counts).toEqual({ routes: 0, problems: 1 });
});

const provider = ingress('shop', 'provider', { tls: [{ hosts: ['shop.test'], secretName: 'own' }] });

it.each([
  ['an unknown annotation', [site({}, { colour: 'red' })], 'UnknownAnnotation'],
  ['a route that its own namespace takes', [site(), older('shop')], 'RouteTaken'],
  ['a missing default-backend', [site({}, { 'default-backend': 'absent' })], 'ServiceMissing'],
  ['a Secret that is about to be issued', [site(TLS, ISSUER, createdAgo(0))], 'SecretMissing'],
  [
    'a host with the certificate of another Ingress',
    [site(TLS), provider, tlsSecret('shop/own', valid)],
    'SecretMissing',
  ],
  ['a host that the default covers', [site({ ...TLS, rules: rulesFor('a.apps.test') })], 'DefaultCertificateUsed'],
])('only warns of %s', async (_, objects, type) => {
  expect(await statusWith(objects)).toMatchObject({ problems: [], warnings: [{ subject: 'Ingress shop/site', type }] });
});

it.each([
  ['its class', [site({ ...TLS, ingressClassName: 'other' }), foreignClass()]],
  ['the default class', [site(NO_CLASS), foreignClass({ 'ingressclass.kubernetes.io/is-default-class': 'true' })]],
  ['an annotation', [site(NO_CLASS, { 'kubernetes.io/ingress.class': 'gce' })]],
  ['its status', [site(NO_CLASS, {}, { managedFields: [{ manager: 'other', subresource: 'status' }] })]],
  ['the kind of its parent', [route({ group: '', kind: 'Service', name: 'web' })]],
])("says nothing about an object that is another controller's by %s", async (_, objects) => {
  expect(await statusWith(objects)).toEqual({ routes: {}, expiringCertificates: [], problems: [], warnings: [] });
});

it('judges the validity of a certificate by the time of reading', async () => {
  await statusWith([site(TLS), tlsSecret('shop/tls', early)]);
  const view = await reportedView(engine);
  const now = Date.now();
  const typesAfter = async (days: number): Promise<string[]> => {
    jest.spyOn(Date, 'now').mockReturnValue(now + days * DAY_MS);
    const { problems } = await routeFindings(view, 'shop');
    return problems.filter(({ subject }) => subject.startsWith('Ingress')).map(({ type }) => type);
  };
  expect(await typesAfter(0)).toEqual(['CertificateNotYetValid']);
  expect(await typesAfter(2)).toEqual([]);
  expect(await typesAfter(91)).toEqual(['CertificateExpired']);
});

it('names the object of another namespace only to operators', async () => {
  const rules = [rule('shop.test', ['Prefix', '/', 'web'], ['Prefix', '/failing', 'absent'])];
  expect(JSON.stringify((await statusWith([site({ rules }), older('rival')])).problems)).toContain('rival/older');
  const own = (await writtenReports(engine)).filter(({ metadata }) => metadata.namespace === 'shop').map(textOf);
  expect(own.join()).toContain('already served by (other namespace)');
  expect(own.join()).not.toContain('rival');
});

it('limits the warnings of an object, and keeps its problem', async () => {
  const annotations = Object.fromEntries(Array.from({ length: 90 }, (_, at) => [`colour-${at}`, 'red']));
  const { problems, warnings } = await statusWith([site(TLS, annotations)]);
  expect(problems).toMatchObject([{ type: 'SecretMissing' }]);
  expect(warnings.at(-1).cause).toBe(`it has ${91 - warnings.length} more warnings`);
});

const root = await makeCa('root');
const intermediate = await makeCa('intermediate', root);
const [direct, indirect] = await Promise.all(
  [root, intermediate].map((ca) => sign(ca, { names: ['shop.test'], ends: 90 })),
);

it('warns of a certificate that has its host only as the common name', async () => {
  const { cert, key } = await sign(root, { names: ['shop.test'], ends: 90, hasAltNames: false });
  const tls = secret('shop/tls', { 'tls.crt': cert, 'tls.key': key }, 'kubernetes.io/tls');
  const warnings = [{ subject: 'Secret shop/tls', type: 'CertificateWithoutNames' }];
  expect(await statusWith([site(TLS), tls])).toMatchObject({ problems: [], warnings });
});

describe('a chain', () => {
  // Authority information access, with the URL http://a/ for the issuer.
  const extensions = { '2b06010505070101': '3017301506082b060105050730028609687474703a2f2f612f' };

  it.each([
    ['whose intermediate is only in ca.crt', indirect, intermediate.cert, 1],
    ['without the issuer whose URL it has', pairOf(ec(), { subject: 'shop.test', extensions }), '', 1],
    ['with its intermediate', { ...indirect, cert: indirect.cert + intermediate.cert }, root.cert, 0],
    ['whose issuer is the root in ca.crt', direct, root.cert, 0],
    ['of an unknown private issuer', direct, '', 0],
    ['that is self-signed', valid, '', 0],
  ])('%s is judged', async (_, { cert, key }, ca, count) => {
    const tls = secret('shop/tls', { 'tls.crt': cert, 'tls.key': key, 'ca.crt': ca }, 'kubernetes.io/tls');
    const warnings = Array(count).fill({ subject: 'Secret shop/tls', type: 'CertificateIssuerMissing' });
    expect(await statusWith([site(TLS), tls])).toMatchObject({ problems: [], warnings });
  });
});
