import { symlinkSync, writeFileSync } from 'node:fs';
import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { parseConfigSource } from '../../../src/app/accepted/config-source.js';
import { rendergate } from '../../cli/run-cli.js';
import { gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from '../../controller/gateway-objects.js';
import { issue } from '../../controller/tls-objects.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../../support/objects.js';
import { CLI } from '../../support/project.js';
import { makeScratch } from '../../support/scratch.js';
import { FakeInstall, WEBHOOKS } from './fake-install.js';
import { textOf } from './reported-view.js';

const pair = await issue('shop', ['web.test']);
const site = (name, to = 'web', annotations = {}, namespace = 'shop') =>
  ingress(namespace, name, { rules: [rule(`${name}.test`, ['Prefix', '/', to])] }, annotations);
const web = (annotations) =>
  ingress(
    'shop',
    'web',
    {
      tls: [{ hosts: ['web.test'], secretName: 'tls' }],
      rules: [rule('web.test', ['Prefix', '/', 'web'], ['Exact', '/down', 'down'])],
    },
    annotations,
  );
const OBJECTS = [
  ingressClass,
  gatewayClass,
  tlsSecret('shop/tls', pair),
  ...service('shop', 'web', 8001),
  ...service('shop', 'down'),
  ...service('blog', 'web', 8002),
  web({ 'allow-source-range': '10.0.0.0/8' }),
  ingress('shop', 'younger', { rules: [rule('web.test', ['Prefix', '/', 'down'])] }),
  site('lost', 'gone'),
  site('blog', 'web', {}, 'blog'),
  gateway('shop', 'edge', [{ ...HTTP_LISTENER, hostname: '*.route.test' }]),
  httpRoute('shop', 'api', { hostnames: ['api.route.test'], rules: [prefixRule('/v1', 'web')] }),
  httpRoute('shop', 'stray', { hostnames: ['stray.test'], rules: [prefixRule('/', 'web')] }),
];
const configWith = (spec) => ({
  apiVersion: 'rendergate.dev/v1alpha1',
  kind: 'RenderConfig',
  metadata: { name: 'edge' },
  spec: { extends: 'shipped', ...spec },
});
const cells = (text) => text.split('\n').flatMap((line) => (line === '' ? [] : [line.split(/ {2,}/).join('|')]));
const statesIn = ({ stdout }) => JSON.parse(stdout).routes.map(({ object, state }) => `${object.name} ${state}`);

describe('with manifests', () => {
  const routes = (objects, args = []) =>
    rendergate(['routes', '--resources', '-', ...args], {
      input: objects.map((object) => JSON.stringify(object)).join('\n---\n'),
    });

  it('lists each route with its state', async () => {
    expect(cells((await routes(OBJECTS)).stdout)).toEqual([
      'NAMESPACE|HOST|PATH|OBJECT|SERVICE|READY|TLS|ACCESS|STATE',
      'shop|-|-|httproute/stray|-|-|-|-|rejected',
      'shop|api.route.test|/v1|httproute/api|web:80|1|-|-|serving',
      'blog|blog.test|/|ingress/blog|web:80|1|-|-|serving',
      'shop|lost.test|/|ingress/lost|gone:80|0|-|-|failing',
      'shop|web.test|/|ingress/web|web:80|1|shop/tls|allow list|serving',
      'shop|web.test|/|ingress/younger|down:80|0|shop/tls|-|shadowed',
      'shop|web.test|=/down|ingress/web|down:80|0|shop/tls|allow list|no-endpoints',
    ]);
  });

  it('filters by namespace and host, and gives the cause and the fix', async () => {
    expect(statesIn(await routes(OBJECTS, ['-n', 'blog', '-o', 'json']))).toEqual(['blog serving']);
    expect(parse((await routes(OBJECTS, ['--host', 'LOST.test', '-o', 'yaml'])).stdout).routes).toMatchObject([
      { cause: '503: Service shop/gone is missing', fix: expect.stringMatching(/^create it, or correct Ingress/) },
    ]);
    expect((await routes(OBJECTS, ['-o', 'wide'])).stdout).toMatch(/younger.*Ingress shop\/web, spec.* takes these/);
    expect(await routes(OBJECTS, ['-n', 'none'])).toMatchObject({ code: 0, stdout: '' });
  });

  it('marks every state if an object could not be loaded', async () => {
    const objects = [...OBJECTS, { ...site('nameless'), metadata: {} }];
    expect(JSON.parse((await routes(objects, ['-o', 'json'])).stdout).gaps).toEqual([
      expect.stringContaining('could not be loaded'),
    ]);
  });

  it('needs neither HAProxy nor endpoints, and says so', async () => {
    const objects = [ingressClass, ...service('shop', 'web'), site('plain')];
    const config = join(makeScratch().path, 'rendergate.yaml');
    writeFileSync(
      config,
      JSON.stringify(configWith({ check: { command: ['no-such-haproxy', '-c', '-f', 'haproxy.cfg'] } })),
    );
    const result = await routes(objects, ['-o', 'json', '--config', config]);
    expect(statesIn(result)).toEqual(['plain configured']);
    expect(result.stderr).toContain('HAProxy has not checked these routes');
  });
});

describe('with an install', () => {
  let install;
  const run = (...args) => rendergate([...args, '--kubeconfig', install.kubeconfig]);
  const routes = (...args) => run('routes', '-o', 'json', ...args);
  const replace = (name, ...objects) => {
    const isNamed = ({ kind, metadata }) => kind === 'Ingress' && metadata.name === name;
    install.objects = [...install.objects.filter((object) => !isNamed(object)), ...objects];
  };
  beforeEach(async () => void (install = await FakeInstall.start()));

  it("lists the context's namespace by default, only reads, and shows no Secret data", async () => {
    await install.publish([OBJECTS]);
    const own = await routes();
    const all = await routes('-A');
    expect(all).toMatchObject({ code: 0, stderr: '' });
    expect(statesIn(all).filter((state) => !statesIn(own).includes(state))).toEqual(['blog serving']);
    expect(JSON.parse(all.stdout).gaps).toEqual([]);
    expect(all.stdout).not.toMatch(/BEGIN|LS0tLS1/);
    expect([...install.methods]).toEqual(['GET']);
  });

  it('answers from the revision that a quarantined object is served with', async () => {
    await install.publish([OBJECTS, [site('blog', 'other', { 'timeout-server': '5 parsecs' }, 'blog')]]);
    expect(JSON.parse((await routes('-n', 'blog')).stdout)).toMatchObject({
      routes: [{ state: 'quarantined', cause: expect.stringContaining('timeout server') }],
      gaps: [],
    });
    const explained = await run('explain', '--url', 'http://blog.test/');
    expect(explained.stdout).toMatch(/forwarded to Service blog\/web:80[^]*quarantined +Ingress blog\/blog/);
  });

  it('does not claim an access rule, a route or a removal that is not published', async () => {
    await install.publish([OBJECTS]);
    replace('blog', site('blog', 'web', { 'allow-source-range': '10.0.0.0/8' }, 'blog'));
    replace('web', web({ 'allow-source-range': '10.1.0.0/16' }));
    replace('lost', site('new'));
    const result = await routes('-A');
    expect(statesIn(result).sort()).toEqual([
      ...['api serving', 'blog pending', 'lost stale', 'new pending', 'stray rejected'],
      ...['web pending', 'web pending', 'younger shadowed'],
    ]);
    expect(result.stdout).not.toContain('10.');
    expect((await run('explain', '--url', 'http://blog.test/')).stdout).toMatch(/pending +the install has not/);
  });

  const others = OBJECTS.filter(({ metadata }) => metadata.name !== 'blog');
  const blog = (annotations) => site('blog', 'web', annotations, 'blog');
  const news = (path, generation = 1) => {
    const object = ingress('blog', 'news', { rules: [rule('blog.test', ['Prefix', path, 'web'])] });
    return { ...object, metadata: { ...object.metadata, generation } };
  };
  it.each([
    ["a change of the rule's object", [blog()], [blog({ 'allow-source-range': '10.0.0.0/8' })], 'allow list'],
    ['a change of another object', [blog(), news('/old')], [blog(), news('/news', 2)], /rule +Ingress blog\/news/],
    ['a new object', [blog()], [blog(), news('/news')], /rule +Ingress blog\/news/],
    ['a first object for the host', [], [blog()], /rule +Ingress blog\/blog/],
    ['a deletion', [blog(), news('/news')], [blog()], /rule +Ingress blog\/blog/],
  ])('explains %s, although its report comes a moment later', async (_, before, after, expected) => {
    await install.publish([[...others, ...before]]);
    const earlier = install.reports;
    await install.publish([[...others, ...after]]);
    const later = install.reports;
    install.reports = earlier;
    // This runs after each answer has been chosen.
    install.forbids = (path) => {
      if (path.endsWith('/routereports')) install.reports = later;
      return false;
    };

    const { stdout } = await run('explain', '--url', 'http://blog.test/news');

    expect(stdout).toMatch(expected);
    expect(stdout).not.toMatch(/pending|unverified/);
  });

  it('names an unpublished object that can change an explanation', async () => {
    await install.publish([OBJECTS]);
    replace('news', news('/news'));
    expect(await run('explain', '--url', 'http://blog.test/news')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^This answer is unverified:\n.*not published.*Ingress blog\/news/),
    });
  });

  it('shows the same as a render of the objects, and takes values and endpoints from the cluster', async () => {
    await install.publish([OBJECTS]);
    const input = OBJECTS.map((object) => JSON.stringify(object)).join('\n---\n');
    const rendered = JSON.parse((await rendergate(['routes', '--resources', '-', '-o', 'json'], { input })).stdout);
    expect(JSON.parse((await routes('-A')).stdout)).toEqual({ ...rendered, source: 'reports' });
    expect(JSON.stringify(rendered)).toMatch(/10\.0\.0\.0\/8/);
    expect(install.reports.map(textOf).join()).not.toMatch(/10\.0\.0\.0|127\.0\.0\.1|BEGIN|LS0tLS1/);
    const refused = await run('explain', '--url', 'https://web.test/', '--source', '192.0.2.1');
    expect(refused).toMatchObject({ code: 1, stdout: expect.stringContaining('not in the allow list') });

    install.objects = install.objects.filter(({ kind }) => kind !== 'EndpointSlice');
    expect(statesIn(await routes('-n', 'blog'))).toEqual(['blog no-endpoints']);
  });

  it('shows a tenant its routes on a shared host, and nothing of the other tenant', async () => {
    const paths = [
      ['Prefix', '/news', 'web'],
      ['Prefix', '/', 'web'],
    ];
    const owner = web();
    owner.metadata.creationTimestamp = '2001-01-01T00:00:00Z';
    await install.publish([[...OBJECTS, owner, ingress('blog', 'guest', { rules: [rule('web.test', ...paths)] })]]);
    const all = JSON.parse((await routes('-n', 'blog', '--host', 'web.test')).stdout).routes;
    expect(all).toMatchObject([{ cause: expect.stringContaining('Ingress shop/web') }, { tls: 'shop/tls' }]);

    install.forbids = (path) => !path.includes('/namespaces/blog/') || path.includes('secrets');
    expect(await run('routes', '-n', 'blog', '--host', 'web.test')).toMatchObject({
      stdout: expect.stringMatching(/\(other namespace\) .* shadowed\n.*\/news .* serving\n$/),
      stderr: '',
    });
    const own = install.reports.filter(({ metadata }) => metadata.namespace === 'blog');
    expect(own.map(textOf).join()).not.toContain('shop');
    const explained = await run('explain', '--url', 'https://web.test/news', '-n', 'blog');
    expect(explained.stdout).toMatch(/^This answer is unverified[^]*rule of another[^]*forwarded to Service blog\/web/);
    const unknown = await run('explain', '--url', 'https://lost.test/', '-n', 'blog');
    expect(unknown).toMatchObject({ code: 2, stdout: expect.not.stringMatching(/handshake|404/) });
  });

  it('loses only the routes of a damaged report', async () => {
    await install.publish([OBJECTS]);
    install.reports.find(({ metadata }) => metadata.namespace === 'shop').report.routes = 'AAAA';
    const { routes: rows, gaps } = JSON.parse((await routes('-A')).stdout);
    expect(gaps).toEqual([expect.stringContaining('shop/edge.0 is damaged')]);
    expect(rows.filter(({ state }) => state !== 'pending')).toMatchObject([{ object: { name: 'blog' } }]);
  });

  it('prints the rows that change', async () => {
    await install.publish([OBJECTS]);
    const child = spawn(process.execPath, [CLI, 'routes', '-w', '-n', 'blog', '--kubeconfig', install.kubeconfig]);
    try {
      const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
      const next = async () => (await lines.next()).value;
      expect([await next(), await next()]).toEqual([expect.stringMatching(/^HOST/), expect.stringMatching(/serving$/)]);
      replace('blog');
      expect(await next()).toMatch(/^blog.test .* stale$/);
      install.reports = [...install.reports.filter(({ metadata }) => metadata.namespace !== 'blog')];
      expect(await next()).toMatch(/^blog.test .* removed$/);
    } finally {
      child.kill();
    }
  });

  it("uses the install's settings, and lists a TCP service whose Service is missing", async () => {
    const object = configWith({ extraContext: { tcpServices: { 22: 'shop/web:80', 5432: 'shop/db:80' } } });
    install.accept({ kind: 'object', object });
    await install.publish([OBJECTS], parseConfigSource({ kind: 'object', object }));
    const ports = JSON.parse((await routes()).stdout).routes.filter(({ object }) => object.kind === 'Service');
    expect(ports.map(({ entryPoint, state }) => `${entryPoint} ${state}`)).toEqual([
      'TCP port 5432 failing',
      'TCP port 22 serving',
    ]);
  });

  it('marks every state of an install without reports', async () => {
    install.hasReports = false;
    await install.publish([OBJECTS]);
    const result = await run('routes', '-n', 'blog');
    expect(result.stdout).toContain('serving (unverified)');
    expect(result.stderr).toContain('no route reports');
  });

  it.each([
    ['edit', /ingressclasses|gateway/],
    ['view', /ingressclasses|gateway|secrets/],
  ])('without reports, takes nothing as missing that the role %s hides', async (_, hidden) => {
    install.hasReports = false;
    await install.publish([OBJECTS]);
    install.forbids = (path) => !/\/v1$/.test(path) && (!path.includes('/namespaces/shop/') || hidden.test(path));
    const result = await run('routes', '--host', 'web.test');
    expect(cells(result.stdout)[1]).toBe('web.test|/|ingress/web|web:80|1|shop/tls|allow list|serving (unverified)');
    expect(result.stderr).toMatch(/no permission to list all .*ingresses/);
    const { stdout } = await run('explain', '--url', 'https://web.test/');
    expect(stdout).toMatch(/^This answer is unverified[^]*forwarded to Service shop\/web:80/);
  });

  it('reads no stored templates from a namespace that it would have to guess', async () => {
    install.hasReports = false;
    await install.publish([OBJECTS]);
    const paths = [];
    install.forbids = (path) => paths.push(path) && path === WEBHOOKS;
    expect(JSON.parse((await routes('-n', 'blog')).stdout)).toMatchObject({
      routes: [{ object: { name: 'blog' } }],
      gaps: [expect.stringMatching(/no permission to list webhooks.*--install-namespace/)],
    });
    expect(await run('status')).toMatchObject({ code: 2, stderr: expect.stringContaining('--install-namespace') });
    expect(paths.filter((path) => path.includes('/secrets/rendergate'))).toEqual([]);
  });

  it('marks every answer if the cluster has no webhook', async () => {
    install.hasReports = false;
    await install.publish([OBJECTS]);
    install.answers.set(WEBHOOKS, { items: [] });
    expect((await run('routes', '-n', 'blog')).stdout).toContain('serving (unverified)');
    for (const command of [['routes'], ['explain', '--url', 'http://blog.test/'], ['explain', 'ingresses/blog/blog']])
      expect(JSON.parse((await run(...command, '--output', 'json')).stdout).gaps).toEqual([
        expect.stringContaining('no webhook'),
      ]);
  });

  it('does not claim a protocol for the Service that is not published', async () => {
    await install.publish([[...OBJECTS, site('blog', 'web', { 'backend-protocol': 'h2' }, 'blog')]]);
    replace('blog', site('blog', 'web', { 'backend-protocol': 'h2-tls' }, 'blog'));
    expect(statesIn(await routes('-n', 'blog'))).toEqual(['blog pending']);
  });

  it('reads the cluster by default as a kubectl plugin', async () => {
    await install.publish([OBJECTS]);
    const plugin = join(makeScratch().path, 'kubectl-rendergate');
    symlinkSync(CLI, plugin);
    const env = { KUBECONFIG: install.kubeconfig };
    const result = await promisify(execFile)(process.execPath, [plugin, 'routes', '-n', 'blog', '-ojson'], { env });
    expect(statesIn(result)).toEqual(['blog serving']);
    const help = await promisify(execFile)(process.execPath, [plugin, 'routes', '--help']);
    expect(help.stdout).toMatch(/^Usage: kubectl rendergate routes[^]* {2}kubectl rendergate routes --kube -A/);
  });
});
