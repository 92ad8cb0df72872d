// Writing an extension: a template in a file, its tests, and its values for Helm.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { type Report, runSuite } from '../../../src/tools/validate/run-suite.js';
import { rendergate } from '../../cli/run-cli.js';
import {
  backendRef,
  gateway,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
  prefixRule,
} from '../../controller/gateway-objects.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { ingress, ingressClass, rule, service } from '../../support/objects.js';
import { makeScratch } from '../../support/scratch.js';
import { project, TEMPLATE, testFile } from './project.js';

const scratch = makeScratch();
closeAtEnd(() => scratch.remove());

const HEAD = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig' };
const TEAM =
  "<% import { teamOf } from 'my-lib/team'; %>\nhttp-request set-header X-Team <%~ fmt(teamOf(args.object)) %>\n";
const MODULE = 'export const teamOf = (object: any): string => object.metadata.namespace;\n';

function extension(files: Readonly<Record<string, object | string>> = {}, more: object = {}): string {
  const directory = mkdtempSync(join(scratch.path, 'extension-'));
  const spec = {
    extends: 'shipped',
    modules: { 'my-lib/team': { file: 'team.ts' } },
    snippets: { 'extra-backend/team': { templateFile: 'team.eta' } },
    ...more,
  };
  const all = { 'rendergate.yaml': { ...HEAD, spec }, 'team.eta': TEAM, 'team.ts': MODULE, ...files };
  for (const [name, content] of Object.entries(all))
    writeFileSync(join(directory, name), typeof content === 'string' ? content : JSON.stringify(content, null, 1));
  return directory;
}

type Case = [name: string, test: object, failure?: RegExp];

/** Runs the cases as one test file. */
async function check(objects: readonly object[], cases: readonly Case[]): Promise<void> {
  const tests = cases.map(([name, test]) => ({ name, ...test }));
  const report: Report = await runSuite({ config: extension({ 'a.test.yaml': { fixtures: { objects }, tests } }) });
  expect(
    report.tests.map(({ name, status, failures }) => [name, status, failures.map(({ message }) => message).join('\n')]),
  ).toEqual(
    cases.map(([name, , failure]): unknown[] => [
      name,
      failure ? 'failed' : 'passed',
      failure ? expect.stringMatching(failure) : '',
    ]),
  );
}

const web = ingress('shop', 'web', { rules: [rule('shop.test', ['Prefix', '/', 'web'], ['Prefix', '/idle', 'idle'])] });
const edge = gateway('shop', 'edge', [HTTP_LISTENER]);
const route = httpRoute('shop', 'api', {
  hostnames: ['api.test'],
  rules: [
    prefixRule('/', 'web'),
    { matches: [{ method: 'POST', headers: [{ name: 'x-next', value: '1' }] }], backendRefs: [backendRef('next')] },
    {
      matches: [{ path: { type: 'PathPrefix', value: '/split' } }],
      backendRefs: [backendRef('web'), backendRef('next')],
    },
  ],
});
const services = [...service('shop', 'web', 8001), ...service('shop', 'next', 8002), ...service('shop', 'idle')];

it('fails a test that serves none of its Ingresses or routes', async () => {
  const lacks = { assert: { outputs: { 'haproxy.cfg': { lacks: 'X-Nothing' } } } };
  const having = (...objects: object[]): object => ({ fixtures: { objects }, ...lacks });
  const foreign = ingress('shop', 'foreign', {
    ingressClassName: 'other',
    rules: [rule('other.test', ['Prefix', '/', 'web'])],
  });
  await check(services, [
    ['no class', having(web), /serves no Ingress.*shop\/web is ignored.*IngressClass.*rendergate.dev\/haproxy/],
    [
      'another controller',
      having(web, { ...ingressClass, spec: { controller: 'example.com/other' } }),
      /serves no Ingress/,
    ],
    ['another class', having(ingressClass, foreign), /class "other" does not belong to rendergate/],
    ['a change without a class', { change: { apply: web }, assert: { verdict: 'allowed' } }, /serves no Ingress/],
    [
      'no Gateway',
      having(ingressClass, web, gatewayClass, route),
      /serves no HTTPRoute.*Gateway shop\/edge is missing/,
    ],
    ['no GatewayClass', having(edge, route), /serves no Gateway.*\n.*serves no HTTPRoute/],
    ['served objects', having(ingressClass, web, gatewayClass, edge, route)],
    ['a foreign object beside a served one', having(ingressClass, web, foreign)],
    ['no routes', lacks],
    ['a deleted class', { ...having(ingressClass, web), change: { delete: ingressClass } }],
    [
      'an ignored object on purpose',
      { fixtures: { objects: [foreign] }, assert: { status: { 'ingresses shop/foreign': null } } },
    ],
  ]);
});

describe('requests', () => {
  const asks = (url: string, expected: object, more: object = {}): object => ({
    assert: { requests: [{ url, ...expected }] },
    ...more,
  });

  it('asserts where a request goes', async () => {
    const office = ingress(
      'shop',
      'office',
      { rules: [rule('office.test', ['Prefix', '/', 'web'])] },
      { 'allow-source-range': '192.0.2.0/24' },
    );
    const next = { method: 'POST', headers: { 'X-Next': '1' } };
    await check(
      [ingressClass, gatewayClass, ...services, web, office, edge, route],
      [
        ['a Service', asks('http://shop.test/cart', { service: 'shop/web', object: 'ingresses shop/web' })],
        ['its port', asks('http://shop.test/', { service: 'shop/web:80' })],
        ['no route', asks('http://none.test/', { status: 404 })],
        ['a method and a header', asks('http://api.test/', { ...next, service: 'shop/next' })],
        ['weights', asks('http://api.test/split', { service: ['shop/web', 'shop/next'] })],
        ['a refused client', asks('http://office.test/', { source: '198.51.100.1', status: 403 })],
        ['an allowed client', asks('http://office.test/', { source: '192.0.2.1', service: 'shop/web' })],
        ['the explanation', asks('http://office.test/', { explanation: { contains: 'other clients get 403' } })],
        ['after a change', asks('http://shop.test/', { status: 404 }, { change: { delete: web } })],
        [
          'another Service',
          asks('http://shop.test/', { service: 'shop/we' }),
          /expected the service shop\/we, but got\nGET[^]*forwarded to Service shop\/web:80/,
        ],
        ['another port', asks('http://shop.test/', { service: 'shop/web:8' }), /expected the service/],
        ['one of two Services', asks('http://api.test/split', { service: 'shop/web' }), /50%: forwarded/],
        [
          'one Service too many',
          asks('http://shop.test/', { service: ['shop/web', 'shop/next'] }),
          /expected the service/,
        ],
        [
          'no endpoints',
          asks('http://shop.test/idle', { service: 'shop/idle' }),
          /503: Service shop\/idle:80 has no ready endpoints/,
        ],
        ['another status', asks('http://shop.test/', { status: 404 }), /expected the status 404/],
        ['another object', asks('http://api.test/', { object: 'ingresses shop/web' }), /expected the object/],
        [
          'another explanation',
          asks('http://shop.test/', { explanation: { lacks: 'forwarded' } }),
          /the explanation contains/,
        ],
        ['a closed port', asks('http://api.test:81/', { service: 'shop/web' }), /expected the service/],
      ],
    );
  });

  it.each([
    [{ url: 'shop.test', status: 404 }, 'url must be an http or https URL'],
    [{ url: 'http://shop.test' }, 'has no assertion; add service'],
    [{ url: 'http://shop.test', service: 'web' }, 'must be NAMESPACE/NAME'],
    [{ url: 'http://shop.test', service: 'shop/web', status: 200 }, 'cannot be combined with service'],
    [{ url: 'http://shop.test', source: 'office', status: 403 }, 'source must be one IPv4 or IPv6 address'],
  ])('refuses %j', async (request, cause) => {
    const config = extension({ 'a.test.yaml': { tests: [{ name: 'a', assert: { requests: [request] } }] } });
    await expect(runSuite({ config })).rejects.toThrow(
      new RegExp(`a.test.yaml:\\d+: tests\\[0].assert.requests\\[0].*${cause}`),
    );
  });

  it('cannot be asserted for templates that declare no routes', async () => {
    const config = project(scratch, testFile([{ name: 'a', ...asks('http://shop.test/', { status: 404 }) }]));
    const message: unknown = expect.stringContaining('must declare their routes');
    expect((await runSuite({ config })).tests).toMatchObject([{ status: 'error', failures: [{ message }] }]);
  });
});

describe('config --as-values', () => {
  const valuesOf = (config: string): ReturnType<typeof rendergate> =>
    rendergate(['config', '--config', config, '--as-values']);

  it('embeds the files, and sets nothing else', async () => {
    const settings = { extraContext: { myAnswer: 'no' }, admission: { mode: 'warn', budget: '5s' }, components: null };
    const { stdout } = await valuesOf(extension({}, settings));
    // Helm reads YAML 1.1, in which a bare "no" is false.
    expect(parse(stdout, { version: '1.1' })).toEqual({
      admission: { mode: 'warn' },
      extraContext: { myAnswer: 'no' },
      config: {
        admission: { budget: '5s' },
        modules: { 'my-lib/team': { code: MODULE, language: 'typescript' } },
        snippets: { 'extra-backend/team': { template: TEAM } },
      },
    });
    expect(await rendergate(['config', '--values', '-', '--quiet'], { input: stdout })).toMatchObject({ code: 0 });
  });

  it('keeps shipped-current, and the removal of a shipped part', async () => {
    const more = { extends: 'shipped-current', components: { 'external-names': { whenAnyPathExists: null } } };
    expect(parse((await valuesOf(extension({}, more))).stdout)).toMatchObject({ config: more });
  });

  it('gives the configuration of another program as ownConfig', async () => {
    const watchedResources = { apps: { apiVersion: 'example.com/v1', kind: 'App', resource: 'apps' } };
    const components = {
      apps: {
        source: 'apps',
        group: 'apps',
        kind: 'text',
        templateFile: 'a.eta',
        effects: ['recordEvent', 'statusPatch'],
      },
    };
    const spec = {
      watchedResources,
      components,
      outputs: { a: { kind: 'text', template: "<%~ group('apps') %>" } },
      check: { command: ['true'] },
    };
    const { stdout } = await valuesOf(
      extension({ 'rendergate.yaml': { ...HEAD, metadata: { name: 'a' }, spec }, 'a.eta': TEMPLATE }),
    );
    const { ownConfig } = parse(stdout) as { ownConfig: string };
    expect(parse(ownConfig)).toMatchObject({ spec: { components: { apps: { template: TEMPLATE } } } });
  });

  it('refuses what the chart cannot install', async () => {
    const refused = (cause: string): object => ({ code: 2, stdout: '', stderr: expect.stringContaining(cause) });
    expect(await valuesOf(project(scratch, ''))).toMatchObject({ ...refused('only if it has spec.extends') });
    expect(await rendergate(['config', '--as-values'])).toMatchObject({ ...refused('pass it with --config') });
  });
});
