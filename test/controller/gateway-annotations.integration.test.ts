import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { beforeAll, describe, expect, it } from '@jest/globals';

import { listen } from '../support/listen.js';
import { inlineRanges } from './largest-objects.js';
import { problemsOf } from './gateway-status.js';
import {
  gateway,
  gatewayClass,
  type GatewayCluster,
  type GatewaySite,
  httpRoute,
  openCluster,
  openGatewaySite,
  prefixRule,
} from './gateway-support.js';
import { loadModule } from '../../scripts/generate/load-module.js';
import { service } from '../support/objects.js';
import { type Origin, startOrigin } from './origin.js';
import type { Ask } from './site.js';

type Annotations = Readonly<Record<string, unknown>>;

const OWN = 'rendergate.dev/';
const NGINX = 'nginx.ingress.kubernetes.io/';
const ALLOW = { [`${OWN}allow-source-range`]: '192.0.2.0/24' };
const INVALID = { [`${OWN}allow-source-range`]: 'office' };
const FOREIGN = { [`${NGINX}auth-url`]: 'https://sso.example.com' };

const route = (annotations: Annotations, spec: object = {}): object =>
  httpRoute('a', 'admin', { rules: [prefixRule('/admin', 'web')], ...spec }, { annotations });
const annotatedGateway = (annotations: Annotations): object => gateway('a', 'inner', undefined, {}, { annotations });
const users = (name: string, auth: string): object => ({
  alias: 'referencedSecrets',
  namespace: 'a',
  name,
  text: JSON.stringify({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { namespace: 'a', name },
    data: { auth: btoa(auth) },
  }),
});
/** The password is "x". */
const STAFF = 'ann:$apr1$s$bHQMM1UunWFj8XWEuTGlW.';
const base = [gatewayClass, gateway('a', 'edge'), ...service('a', 'web', 8001), users('plain', 'ann:x')];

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

  it.each([
    [`${OWN}auth-tls-secret`, 'tls.frontend', 'with an Ingress'],
    [`${OWN}whitelist-source-range`, `${OWN}allow-source-range`, `${OWN}allow-source-range`],
    [`${NGINX}allowlist-source-range`, `${OWN}allow-source-range`, `${OWN}allow-source-range`],
    ['nginx.org/policies', 'with an Ingress', 'with an Ingress'],
  ])('denies %s', async (key, onRoute, onGateway) => {
    for (const [object, fix] of [
      [route({ [key]: 'x' }), onRoute],
      [annotatedGateway({ [key]: 'x' }), onGateway],
    ]) {
      const { allowed, message } = await cluster.review(object);
      expect(allowed).toBe(false);
      expect(message).toContain(`metadata.annotations["${key}"]`);
      expect(message).toMatch(/not enforced on (HTTPRoute|Gateway)s/);
      expect(message).toContain(fix);
    }
  });

  it.each(['deny-paths', 'config-backend'])('denies %s on a Gateway', async (name) => {
    expect((await cluster.review(annotatedGateway({ [OWN + name]: 'x' }))).message).toContain(
      'not enforced on Gateways',
    );
  });

  it.each([
    ['allow-source-range', 'office', 'invalid IP address'],
    ['deny-source-range', '', 'is empty'],
    ['auth-secret', 'other/staff', 'another namespace'],
    ['auth-secret', 'plain', 'cannot verify'],
    ['auth-type', 'basic', 'needs the annotation auth-secret'],
    ['rate-limit-rps', 'many', 'not a whole number'],
    ['limit-connections', '-1', 'not a whole number'],
    ['body-size-max', 'big', 'not a valid size'],
    ['auth-url', 'http://127.0.0.1:8404/', 'loopback'],
    ['config-backend', 'http-request deny', 'raw configuration is disabled'],
  ])('denies %s: %j on a route', async (name, value, cause) => {
    const { allowed, message } = await cluster.review(route({ [OWN + name]: value }));
    expect(allowed).toBe(false);
    expect(message).toContain(`metadata.annotations["${OWN}${name}"]`);
    expect(message).toContain(cause);
  });

  it('admits the most source ranges that fit all backends of a route, and denies more', async () => {
    const ranges = (count: number) => ({
      [`${OWN}allow-source-range`]: Array.from({ length: count }, (_, i) => `10.${i >> 8}.${i & 255}.0/24`).join(),
    });
    const backendRefs = Array.from({ length: 16 }, (_, i) => ({ name: `missing-${i}`, port: 80 }));
    expect((await cluster.review(route(ranges(10_000)))).allowed).toBe(true);
    expect((await cluster.review(route(ranges(10_000), { rules: [{ backendRefs }] }))).allowed).toBe(true);
    const inline = { [`${OWN}allow-source-range`]: inlineRanges(2000) };
    expect((await cluster.review(route(inline, { rules: [{ backendRefs }] }))).message).toContain(
      'too large for 16 backends',
    );
  });

  it('reports a missing Secret in the status, until it exists', async () => {
    const waiting = route({ [`${OWN}auth-secret`]: 'later' });
    const conditions = () =>
      (cluster.status(waiting)?.deployed as { parents: { conditions: object[] }[] }).parents[0]?.conditions;
    await cluster.store(waiting);
    expect(conditions()).toMatchObject([{ status: 'True' }, { status: 'False', reason: 'InvalidAuthSecret' }]);
    await cluster.store(users('later', STAFF));
    expect(conditions()).toMatchObject([{ status: 'True' }, { status: 'True' }]);
  });

  it.each([`${OWN}app-root`, `${NGINX}rewrite-target`])('warns about %s', async (key) => {
    for (const object of [route({ [key]: 'x' }), annotatedGateway({ [key]: 'x' })]) {
      const { allowed, warnings } = await cluster.review(object);
      expect(allowed).toBe(true);
      expect(warnings.join(' ')).toContain(`${key} has no effect`);
    }
  });

  it('ignores the objects of other controllers', async () => {
    const foreign = gateway('a', 'foreign', undefined, { gatewayClassName: 'other' }, { annotations: ALLOW });
    expect((await cluster.review(foreign)).allowed).toBe(true);
    expect((await cluster.review(route(INVALID, { parentRefs: [{ kind: 'Service', name: 'web' }] }))).allowed).toBe(
      true,
    );
  });

  it('admits the Gateway of a stored route, whose status then gives the cause', async () => {
    const early = route(INVALID, { parentRefs: [{ name: 'late' }] });
    await cluster.store(early);
    const { allowed, warnings } = await cluster.review(gateway('a', 'late'));
    expect(allowed).toBe(true);
    expect(warnings.join(' ')).toContain('requests get a 403');
    await cluster.store(gateway('a', 'late'));
    const accepted = { type: 'Accepted', status: 'True', message: expect.stringMatching(/allow-source-range.*403/) };
    const unresolved = { type: 'ResolvedRefs', status: 'False', reason: 'AccessRuleNotEnforced' };
    expect(cluster.status(early)?.deployed).toMatchObject({ parents: [{ conditions: [accepted, unresolved] }] });
  });

  it('closes the ports of a stored Gateway with a rule that it cannot enforce', async () => {
    await cluster.store(annotatedGateway({}));
    expect((await cluster.files()).get('haproxy.cfg')).toContain('name a_inner_80');
    await cluster.store(annotatedGateway(FOREIGN));
    expect((await cluster.files()).get('haproxy.cfg')).not.toContain('a_inner_80');
    expect(problemsOf(cluster, annotatedGateway(FOREIGN))).toContain('Accepted=False Invalid');
  });
});

describe('traffic', () => {
  const ROUTES: Record<string, Annotations> = {
    ranges: { [`${OWN}allow-source-range`]: '127.0.0.4/30', [`${OWN}deny-source-range`]: '127.0.0.5' },
    auth: { [`${OWN}auth-secret`]: 'staff', [`${OWN}auth-realm`]: 'Staff' },
    missing: { [`${OWN}auth-secret`]: 'missing' },
    rate: { [`${OWN}rate-limit-rpm`]: '1', [`${OWN}limit-exempt-source-range`]: '127.0.0.4' },
    connections: { [`${OWN}limit-connections`]: '1' },
    body: { [`${OWN}body-size-max`]: '1k' },
    invalid: INVALID,
    'invalid-limit': { [`${OWN}rate-limit-rps`]: 'many' },
    unsupported: { [`${OWN}auth-tls-secret`]: 'ca' },
    foreign: FOREIGN,
  };
  const redirect = { type: 'RequestRedirect', requestRedirect: { hostname: 'b.test' } };
  let origin: Origin;
  let site: GatewaySite;
  const sso = {
    port: 0,
    server: createServer(({ headers }, response) => {
      response.writeHead(headers.cookie === 'session' ? 200 : 401, { 'x-user': 'ann' }).end();
    }),
  };
  const open = (extraContext: object = {}) => {
    const external = {
      [`${OWN}auth-url`]: `http://127.0.0.1:${sso.port}/check`,
      [`${OWN}auth-response-headers`]: 'X-User',
    };
    const routes = Object.entries({ ...ROUTES, external }).map(([name, annotations]) => {
      const moved = { matches: [{ path: { value: `/${name}/moved` } }], filters: [redirect] };
      return httpRoute('a', name, { rules: [prefixRule(`/${name}`, 'web'), moved] }, { annotations });
    });
    const broad = httpRoute('a', 'broad', { rules: [prefixRule('/', 'web')] });
    const objects = [gatewayClass, gateway('a', 'edge'), ...service('a', 'web', origin.port), users('staff', STAFF)];
    return openGatewaySite([...objects, broad, ...routes], {
      externalAuth: { exemptNetworks: ['127.0.0.1'] },
      ...extraContext,
    });
  };
  beforeAll(async () => {
    origin = await startOrigin('web');
    sso.port = await listen(sso.server);
    site = await open();
  });
  const ask = (path: string, more: Partial<Ask> = {}, to = site) => to.ask('a/edge', { host: 'a.test', path, ...more });
  const login = (password: string) => ({ headers: { authorization: `Basic ${btoa(`ann:${password}`)}` } });

  it.each<[string, Partial<Ask>, number]>([
    ['/shop', {}, 200],
    ['/ranges', { from: '127.0.0.4' }, 200],
    ['/ranges', { from: '127.0.0.5' }, 403],
    ['/ranges', {}, 403],
    ['/ranges/moved', {}, 403],
    ['/ranges/moved', { from: '127.0.0.4' }, 302],
    ['/auth', login('x'), 200],
    ['/auth', login('y'), 401],
    ['/auth/moved', {}, 401],
    ['/missing', login('x'), 403],
    ['/body', { method: 'POST', body: 'x'.repeat(1024) }, 200],
    ['/body', { method: 'POST', body: 'x'.repeat(1025) }, 413],
    ['/external', {}, 401],
    ['/external/moved', {}, 401],
    ['/invalid', {}, 403],
    ['/invalid-limit', {}, 403],
    ['/unsupported', {}, 403],
    ['/foreign', {}, 403],
  ])('request %# to %s', async (path, more, status) => {
    expect((await ask(path, more)).status).toBe(status);
  });

  it("passes on the authentication service's headers instead of the client's", async () => {
    const { text } = await ask('/external', { headers: { cookie: 'session', 'x-user': 'root' } });
    expect(JSON.parse(text)).toMatchObject({ headers: { 'x-user': 'ann' } });
  });

  it('limits the rate of each client', async () => {
    const statuses = [];
    for (const last of [1, 1, 6, 4, 4]) statuses.push((await ask('/rate', { from: `127.0.0.${last}` })).status);
    expect(statuses).toEqual([200, 429, 200, 200, 200]);
  });

  it('limits requests in progress', async () => {
    const upload = connect(site.portOf('a/edge'), '127.0.0.1');
    upload.write('POST /connections HTTP/1.1\r\nHost: a.test\r\nContent-Length: 5\r\n\r\n');
    // The origin answers at once, and the request lasts until its body has arrived.
    await once(upload, 'data');
    expect((await ask('/connections')).status).toBe(429);
    upload.destroy();
  });

  it("unsupportedAccessRules: warn ignores only other controllers' annotations", async () => {
    const lenient = await open({ unsupportedAccessRules: 'warn' });
    const answers = await Promise.all(['/foreign', '/unsupported', '/ranges'].map((path) => ask(path, {}, lenient)));
    expect(answers.map(({ status }) => status)).toEqual([200, 403, 403]);
  });
});
