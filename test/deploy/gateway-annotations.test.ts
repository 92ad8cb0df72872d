import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import { problemsOf } from './gateway-status.js';
import {
  gateway,
  gatewayClass,
  type GatewayCluster,
  httpRoute,
  openCluster,
  openGatewaySite,
  prefixRule,
} from './gateway-support.js';
import { loadModule } from '../../scripts/generate/load-module.js';
import { service } from './objects.js';
import { startOrigin } from './origin.js';

type Annotations = Readonly<Record<string, unknown>>;

const OWN = 'rendergate.dev/';
const NGINX = 'nginx.ingress.kubernetes.io/';
const ALLOW = { [`${OWN}allow-source-range`]: '192.0.2.0/24' };
const FOREIGN = { [`${NGINX}auth-url`]: 'https://sso.example.com' };

const route = (annotations: Annotations, spec: object = {}): object =>
  httpRoute('a', 'admin', { rules: [prefixRule('/admin', 'web')], ...spec }, { annotations });
const annotatedGateway = (annotations: Annotations): object => gateway('a', 'inner', undefined, {}, { annotations });
const base = [gatewayClass, gateway('a', 'edge'), ...service('a', 'web', 8001)];

describe('accessAnnotationKeys', () => {
  const { accessAnnotationKeys } = loadModule<{ accessAnnotationKeys(given?: Annotations | null): string[] }>(
    'annotations/access',
  );

  it.each([
    [`${OWN}allow-source-range`, '192.0.2.0/24', true],
    [`${OWN}allow-source-range`, '', true],
    [`${OWN}auth-tls-secret`, 'ca', true],
    [`${NGINX}whitelist-source-range`, '192.0.2.0/24', true],
    [`${NGINX}auth-secret-type`, 'auth-map', true],
    [`${NGINX}server-snippet`, 'deny all;', true],
    ['haproxy.org/allow-list', '192.0.2.0/24', true],
    [`${OWN}allow-source-range`, null, false],
    [`${OWN}timeout-server`, '5s', false],
    [`${NGINX}enable-modsecurity`, 'false', false],
    [`${NGINX}whitelist-source-range`, '0.0.0.0/0,::/0', false],
    ['example.com/auth-url', 'x', false],
  ])('%s: %j restricts access: %s', (key, value, restricts) => {
    expect(accessAnnotationKeys({ [key]: value })).toEqual(restricts ? [key] : []);
  });

  it('sorts the keys, and accepts an object without annotations', () => {
    expect(accessAnnotationKeys({ ...ALLOW, ...FOREIGN })).toEqual(Object.keys({ ...FOREIGN, ...ALLOW }));
    expect([accessAnnotationKeys(), accessAnnotationKeys(null)]).toEqual([[], []]);
  });
});

describe('annotations on Gateway API objects', () => {
  let cluster: GatewayCluster;
  beforeAll(async () => {
    cluster = await openCluster(base);
  });
  afterAll(() => cluster.close());

  it.each([
    `${OWN}allow-source-range`,
    `${OWN}auth-secret`,
    `${OWN}config-backend`,
    `${OWN}whitelist-source-range`,
    `${NGINX}allowlist-source-range`,
    'nginx.org/policies',
  ])('denies %s', async (key) => {
    for (const object of [route({ [key]: 'x' }), annotatedGateway({ [key]: 'x' })]) {
      const { allowed, message } = await cluster.review(object);
      expect(allowed).toBe(false);
      expect(message).toContain(`metadata.annotations["${key}"]`);
      expect(message).toMatch(/not enforced on (HTTPRoute|Gateway)s[^]*with an Ingress/);
    }
  });

  it.each([`${OWN}timeout-server`, `${OWN}unknown`, `${NGINX}rewrite-target`])('warns about %s', async (key) => {
    for (const object of [route({ [key]: 'x' }), annotatedGateway({ [key]: 'x' })]) {
      const { allowed, warnings } = await cluster.review(object);
      expect(allowed).toBe(true);
      expect(warnings.join(' ')).toContain(`${key} has no effect`);
    }
  });

  it('ignores the objects of other controllers', async () => {
    const foreign = gateway('a', 'foreign', undefined, { gatewayClassName: 'other' }, { annotations: ALLOW });
    expect((await cluster.review(foreign)).allowed).toBe(true);
    expect((await cluster.review(route(ALLOW, { parentRefs: [{ kind: 'Service', name: 'web' }] }))).allowed).toBe(true);
  });

  it('admits the Gateway of a stored route, whose status then gives the cause', async () => {
    const early = route(ALLOW, { parentRefs: [{ name: 'late' }] });
    await cluster.store(early);
    const { allowed, warnings } = await cluster.review(gateway('a', 'late'));
    expect(allowed).toBe(true);
    expect(warnings.join(' ')).toContain('requests get a 403');
    await cluster.store(gateway('a', 'late'));
    const accepted = { type: 'Accepted', status: 'False', message: expect.stringMatching(/allow-source-range.*403/) };
    expect(cluster.status(early)?.deployed).toMatchObject({ parents: [{ conditions: [accepted, {}] }] });
  });

  it('closes the ports of a stored Gateway', async () => {
    await cluster.store(annotatedGateway({}));
    expect((await cluster.files()).get('haproxy.cfg')).toContain('name a_inner_80');
    await cluster.store(annotatedGateway(ALLOW));
    expect((await cluster.files()).get('haproxy.cfg')).not.toContain('a_inner_80');
    expect(problemsOf(cluster, annotatedGateway(ALLOW))).toContain('Accepted=False Invalid');
  });
});

it.each([
  ['deny', ALLOW, 403],
  ['deny', FOREIGN, 403],
  ['warn', ALLOW, 403],
  ['warn', FOREIGN, 200],
])('with unsupportedAccessRules: %s, a stored route with %j answers %i', async (setting, annotations, status) => {
  const origin = await startOrigin('web');
  const open = httpRoute('a', 'open', { rules: [prefixRule('/', 'web')] });
  const objects = [gatewayClass, gateway('a', 'edge'), ...service('a', 'web', origin.port), open, route(annotations)];
  const site = await openGatewaySite(objects, { unsupportedAccessRules: setting });
  try {
    expect((await site.ask('a/edge', { host: 'a.test', path: '/admin/users' })).status).toBe(status);
    expect((await site.ask('a/edge', { host: 'a.test', path: '/shop' })).status).toBe(200);
  } finally {
    await site.close();
    origin.close();
  }
});
