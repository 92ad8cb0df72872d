// Many objects of one namespace that lead to one Service.
import { createServer } from 'node:http';
import { describe, expect, it } from '@jest/globals';
import { loadModule } from '../../scripts/generate/load-module.js';
import { splitSections } from '../../src/dataplane/runtime/sections.js';
import { listen } from '../support/listen.js';
import { compatibleClassNamed, ingress, ingressClass, rule, secret, service } from '../support/objects.js';
import { until } from '../support/until.js';
import { openCluster } from './cluster.js';
import { backendRef, gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';

const many = (length, make) => Array.from({ length }, (_, at) => make(at));
const domain = (name, annotations = {}, to = 'web', spec = {}) =>
  ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', to])], ...spec }, annotations);
const route = (name, rules = [prefixRule('/', 'web')], spec = {}) =>
  httpRoute('shop', name, { hostnames: [`${name}.test`], rules, ...spec });
const domains = (count, annotationsOf = () => ({})) => many(count, (at) => domain(`d${at}`, annotationsOf(at)));
const ownHeader = (at) => ({ 'request-headers': `X-Customer: c${at}` });

function pods(name, count, group = 1) {
  const [own, slice] = service('shop', name, 9000);
  return [own, { ...slice, endpoints: many(count, (at) => ({ addresses: [`10.${group}.${at >> 8}.${at & 255}`] })) }];
}

const serversIn = (text) => text.match(/(?<=^ {2}server )10\.\S+/gm) ?? [];
const configOf = async (cluster) => (await cluster.files()).get('haproxy.cfg');
const executed = ({ world }) => world.log.findLast((line) => line.executed > 0).executed;

describe('the servers', () => {
  const edge = [ingressClass, gatewayClass, gateway('shop', 'edge')];

  it.each([
    ['Ingresses', domain],
    ['routes', (name) => route(name)],
  ])('are written once for more than 16 %s, and an endpoint change runs one of those', async (_, make) => {
    const users = many(200, (at) => make(`d${at}`));
    const cluster = await openCluster([...edge, ...pods('web', 50), ...users.slice(0, 16)]);
    expect(serversIn(await configOf(cluster))).toHaveLength(16 * 50);

    await cluster.store(users[16]);
    expect(serversIn(await configOf(cluster))).toHaveLength(50);
    await cluster.store(...users.slice(17, 199));
    await cluster.store(...pods('web', 60));
    expect(executed(cluster)).toBe(1);
    expect((await cluster.review(users[199])).executed).toBeLessThan(10);
    const handover = await cluster.review(users[0], 'DELETE');
    expect(handover.executed).toBeLessThan(10);
    expect(String(handover.warnings)).not.toContain('takes over');

    const cold = await openCluster([...edge, ...pods('web', 60), ...users.slice(0, 199)]);
    expect(await cluster.files()).toEqual(await cold.files());
  });

  it('of backends with different rules stay within the budget of their namespace, and include every Pod', async () => {
    const neighbour = [...pods('api', 300, 2), domain('api', {}, 'api')];
    const cluster = await openCluster([ingressClass, ...pods('web', 300), ...domains(200, ownHeader), ...neighbour]);
    const servers = Object.groupBy(serversIn(await configOf(cluster)), (address) => address.split('.')[1]);

    expect(servers[1]).toHaveLength(200 * 78);
    expect(new Set(servers[1]).size).toBe(300);
    expect(servers[2]).toHaveLength(300);
    const warned = cluster.events.filter(({ reason }) => reason === 'TooManyEndpoints');
    expect(warned).toHaveLength(200);
    expect(warned[0].message).toContain('so each uses 78 of its endpoints');
  });

  it('keep that budget if each object also has a Service of its own', async () => {
    const objects = domains(200, ownHeader).flatMap((one, at) => {
      one.spec.rules.push(rule(`own${at}.test`, ['Prefix', '/', `own${at}`]));
      return [one, ...pods(`own${at}`, 10, 2)];
    });
    const cluster = await openCluster([ingressClass, ...pods('web', 300), ...objects]);
    expect(serversIn(await configOf(cluster))).toHaveLength(200 * 78 + 200 * 10);
  });

  it('of one canary for many Ingresses have that budget', async () => {
    const mains = many(200, (at) => [domain(`d${at}`, {}, `own${at}`), ...pods(`own${at}`, 1, 2)]).flat();
    const rules = many(200, (at) => rule(`d${at}.test`, ['Prefix', '/', 'web']));
    const canary = ingress('shop', 'canary', { rules }, { canary: 'true', 'canary-weight': '10' });
    const cluster = await openCluster([ingressClass, ...pods('web', 300), ...mains, canary]);
    expect(serversIn(await configOf(cluster)).filter((one) => one.startsWith('10.1.'))).toHaveLength(200 * 78);
  });

  it('of a limited backend change by at most one when a Pod is added', async () => {
    const cluster = await openCluster([ingressClass, ...pods('web', 300), ...domains(200, ownHeader)]);
    const lists = async () => (await configOf(cluster)).split(/^backend /m).map((one) => new Set(serversIn(one)));
    const before = await lists();
    await cluster.store(...pods('web', 301));
    const added = (await lists()).map((servers, at) => servers.difference(before[at]).size);
    expect(Math.max(...added)).toBe(1);
  });

  it('are complete for a few exceptions among many objects that share', async () => {
    const objects = domains(200, (at) => (at < 10 ? ownHeader(at) : {}));
    const cluster = await openCluster([ingressClass, ...pods('web', 300), ...objects]);
    expect(serversIn(await configOf(cluster))).toHaveLength(11 * 300);
  });

  it.each([
    ['passthrough hosts', (name) => domain(name, { 'ssl-passthrough': 'true' })],
    ['default backends', (name) => domain(name, { 'default-backend': 'web' }, `absent-${name}`)],
    [
      'service-upstream without a cluster IP',
      (name) => domain(name, { 'service-upstream': 'true', ...ownHeader(name) }),
    ],
    [
      'TLSRoutes',
      (name) => ({
        ...route(name, [{ backendRefs: [backendRef('web')] }], { parentRefs: [{ name: 'tls' }] }),
        kind: 'TLSRoute',
      }),
    ],
  ])('of %s have that budget too', async (_, make) => {
    const passes = gateway('shop', 'tls', [{ name: 'tls', port: 443, protocol: 'TLS', tls: { mode: 'Passthrough' } }]);
    const cluster = await openCluster([...edge, passes, ...pods('web', 300), ...many(100, (at) => make(`d${at}`))]);
    const { length } = serversIn(await configOf(cluster));
    expect(length).toBeGreaterThanOrEqual(100 * 8);
    expect(length).toBeLessThanOrEqual(20_000);
  });
});

it('gives an object with any annotation the rules and servers that it has without sharing', async () => {
  const rows = loadModule('features/table').FEATURES.flatMap(({ annotations = {} }) => Object.values(annotations));
  const examples = Object.fromEntries(rows.map(({ name, example }) => [name, example]));
  const annotated = rows
    .filter(({ name, isNginxOnly }) => !isNginxOnly && !name.startsWith('canary'))
    .flatMap(({ name, example, requires: [required] = [] }) => {
      const annotations = { [name]: example, ...(required && { [required]: examples[required] }) };
      return ['haproxy', 'haproxy', 'nginx', 'nginx'].map((ingressClassName, at) =>
        domain(`${name}-${at}`, annotations, 'web', { ingressClassName }),
      );
    });
  const users = secret(`shop/${examples['auth-secret']}`, { auth: 'ann:$apr1$abcdefgh$abcdefghijklmnopqrstuv\n' });
  const objects = [ingressClass, compatibleClassNamed('nginx'), users, ...pods('web', 3), ...annotated];
  const sectionsWith = async (settings) => {
    const files = await (await openCluster(objects, settings)).files();
    const sections = splitSections(files.get('haproxy.cfg')).filter(({ keyword }) => keyword === 'backend');
    const texts = new Map(
      sections.map(({ name, text }) => [name, text.replace(name, '').replace(/# (Ingress|Shared) .*/, '')]),
    );
    const targets = [...files.get('paths.map').matchAll(/ (shop_[^@\s]+)(?:@(\S+))?$/gm)];
    return new Map(targets.map(([, name, shared]) => [name, { shared, text: texts.get(shared ?? name).trim() }]));
  };
  const apart = await sectionsWith({ sharedBackends: false });
  const together = await sectionsWith({});

  const textsOf = (sections) => new Map([...sections].map(([name, { text }]) => [name, text]));
  expect(textsOf(together)).toEqual(textsOf(apart));
  expect([...apart.values()].filter(({ shared }) => shared)).toEqual([]);
  const isShared = (name) => together.get(`shop_${name}-2_web_80`).shared !== undefined;
  expect(['timeout-server', 'allow-source-range', 'auth-url', 'enable-cors'].filter(isShared)).toHaveLength(4);
  expect(['rate-limit-rps', 'limit-connections', 'endpoint-max-connections', 'affinity'].filter(isShared)).toEqual([]);
});

describe('a real HAProxy', () => {
  const answering = (text) =>
    listen(createServer(({ url }, response) => response.writeHead(url === '/gone' ? 410 : 200).end(text)));

  async function open(settings) {
    const site = await LiveSite.create();
    const split = [{ backendRefs: [backendRef('web', { weight: 1 }), backendRef('next', { weight: 1 })] }];
    const beta = [{ matches: [{ headers: [{ name: 'x-beta', value: 'on' }] }], backendRefs: [backendRef('web')] }];
    const objects = [
      ...[ingressClass, gatewayClass, gateway('shop', 'edge', [{ ...HTTP_LISTENER, port: site.ports.gateway }])],
      ...service('shop', 'web', await answering('web')),
      ...service('shop', 'next', await answering('next')),
      ...many(20, (at) => route(`r${at}`)),
      ...[route('split', split), route('beta', beta)],
      ...many(2, (at) => domain(`closed${at}`, { 'allow-source-range': '192.0.2.0/24' })),
      ...many(2, (at) => domain(`limited${at}`, { 'rate-limit-rpm': '1' })),
      ingress(
        'shop',
        'regex',
        { rules: [rule('regex.test', ['ImplementationSpecific', '/a[0-9]+', 'web'])] },
        { 'use-regex': 'true' },
      ),
    ];
    const render = (ingresses) => site.render([...objects, ...ingresses], settings);
    await site.start(await render(domains(20)), { RENDERGATE_MASTER_SOCKET: site.socket });
    const ask = (name, path = '/', headers = {}) =>
      send(
        { host: `${name}.test`, path, headers },
        /^(r\d|split|beta)/.test(name) ? site.ports.gateway : site.ports.http,
      );
    const lineOf = async (name, path) => {
      await ask(name, path, { 'x-beta': 'on' });
      await until(() => site.master.printed().replaceAll('\\/', '/').includes(path));
      return site.master
        .printed()
        .replaceAll('\\/', '/')
        .split('\n')
        .find((line) => line.includes(path));
    };
    return { site, render, ask, lineOf };
  }

  it('applies the rules of each object, also when the first one changes or goes', async () => {
    const { site, render, ask } = await open({});
    const statusOf = async (...request) => (await ask(...request)).status;
    expect(await site.ask('@1 show backend')).not.toMatch(/shop_[dr]\d+_web|closed|regex/);
    for (const name of ['d0', 'd19', 'r0', 'r19']) expect((await ask(name)).text).toBe('web');
    expect([await statusOf('closed0'), await statusOf('closed1')]).toEqual([403, 403]);
    expect([await statusOf('regex', '/a1'), await statusOf('regex', '/b')]).toEqual([200, 404]);
    expect([await statusOf('beta', '/', { 'x-beta': 'on' }), await statusOf('beta')]).toEqual([200, 404]);
    const texts = await Promise.all(many(60, async () => (await ask('split')).text));
    expect(new Set(texts)).toEqual(new Set(['web', 'next']));
    await until(async () => (await statusOf('limited0')) === 429);
    expect(await statusOf('limited1')).toBe(200);

    await site.deploy(await render(domains(20, (at) => (at === 0 ? { 'deny-source-range': '127.0.0.0/8' } : {}))));
    expect([await statusOf('d0'), await statusOf('d1')]).toEqual([403, 200]);
    expect(
      await site.publish(
        await render([...domains(21, (at) => (at === 0 ? { 'deny-source-range': '127.0.0.0/8' } : {}))]),
      ),
    ).toBe(false);
    expect(await statusOf('d20')).toBe(200);
    await site.deploy(await render(domains(3).slice(1)));
    expect([await statusOf('d0'), await statusOf('d1')]).toEqual([404, 200]);
  });

  it('gives a shared section no new Pod while one of its objects waits for an access rule', async () => {
    const { site, render } = await open({});
    const [, slice] = service('shop', 'web', 9);
    const added = { ...slice, metadata: { ...slice.metadata, name: 'web-2' } };
    const closing = domains(20, (at) => (at === 7 ? { 'deny-source-range': '127.0.0.0/8' } : {}));
    const output = await render([...closing, added]);
    const [, section] = /^d8\.test\/ .*@(\S+)$/m.exec(output['paths.map']);

    expect(await site.publish(output)).toBe(true);
    expect(await site.ask(`@1 show servers state ${section}`)).not.toContain('127.0.0.1:9 ');
    await site.deploy(output);
    expect(await site.ask(`@1 show servers state ${section}`)).toContain('127.0.0.1:9 ');
  });

  it.each([
    ['the default format', {}, (backend) => ` ${backend}/127.0.0.1:`],
    ['a format without queries', { accessLog: { omitQuery: true } }, (backend) => ` ${backend}/127.0.0.1:`],
    ["the operator's format", { defaults: { 'log-format': '"<%b> %HP"' } }, (backend) => `<${backend}>`],
    ["ingress-nginx's format", { accessLog: { format: 'ingress-nginx' } }, (backend) => `[${backend}]`],
    [
      'JSON',
      { jsonAccessLog: true },
      (backend) => `"name":"${backend.split('_')[1]}","service_namespace":"shop","service":"web"`,
    ],
  ])('names each object in %s', async (_, settings, naming) => {
    const { lineOf } = await open(settings);
    expect(await lineOf('d7', '/one')).toContain(naming('shop_d7_web_80'));
    expect(await lineOf('r7', '/two')).toContain(naming('route:shop_r7_web_80'));
    expect(await lineOf('beta', '/three')).toContain(naming('route:shop_beta_web_80'));
    expect(await lineOf('limited0', '/four')).toContain(naming('shop_limited0_web_80'));
  });

  it.each([
    { routeMetrics: true },
    { routeMetrics: true, latencySamplePercent: 0 },
    { routeStatuses: true, jsonAccessLog: true },
  ])('counts each request once, under its object, with %j', async (settings) => {
    const { site, ask } = await open(settings);
    const counts = async () =>
      [
        ...(await site.registry.metrics()).matchAll(
          /^rendergate_route_requests_total\{.*object_name="(\w+)".*code="(\w+)"\} ([1-9].*)/gm,
        ),
      ]
        .map(([, ...parts]) => parts.join(' '))
        .sort();
    for (const request of [['d0'], ['d7'], ['d7'], ['d7', '/gone'], ['r3'], ['closed1'], ['limited0']])
      await ask(...request);

    const expected = ['closed1 4xx 1', 'd0 2xx 1', 'd7 2xx 2', 'd7 4xx 1', 'limited0 2xx 1', 'r3 2xx 1'];
    await until(async () => String(await counts()) === String(expected), 20_000).catch(() => undefined);
    expect(await counts()).toEqual(expected);
  });
});
