import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import type { IngressReport } from '../../src/tools/migrate/report.js';
import { FakeApiServer, list, refusal } from '../cluster/fake-api-server.js';
import { ANNOTATION_ROWS } from '../../scripts/generate/annotations-page.js';
import { annotated, NGINX } from '../deploy/foreign-objects.js';
import { ingressClass, rule, service } from '../deploy/objects.js';
import { documents, rendergate } from '../cli/run-cli.js';

const nginx = (name: string, annotations: Record<string, string>): object =>
  annotated(name, Object.fromEntries(Object.entries(annotations).map(([key, value]) => [NGINX + key, value])), 'nginx');

it('reports on each Ingress of another class', async () => {
  const input = documents([
    ingressClass,
    ...service('shop', 'web'),
    annotated('ours', {}),
    nginx('plain', {}),
    annotated('same-host', {}, 'internal', { rules: [rule('plain.example.com', ['Prefix', '/', 'missing'])] }),
    nginx('differs', { 'limit-rps': '5', 'proxy-buffering': 'on' }),
    nginx('blocked', { 'auth-url': 'https://login.example.com', 'proxy-body-size': '10MB' }),
    annotated('checked', { 'rendergate.dev/timeout-server': 'soon' }, 'nginx'),
  ]);
  const { code, stdout } = await rendergate(['migrate', '--resources', '-', '--output', 'json'], { input });
  const { summary, ingresses } = JSON.parse(stdout) as { summary: object; ingresses: IngressReport[] };
  const message = ANNOTATION_ROWS.find((row) => row.nginx?.names.includes('limit-rps'))?.nginx?.difference;
  expect(ingresses).toMatchObject([
    { status: 'blocked', findings: [{ annotation: `${NGINX}auth-url` }, { annotation: `${NGINX}proxy-body-size` }] },
    { status: 'blocked', findings: [{ annotation: 'rendergate.dev/timeout-server' }] },
    { status: 'differs', findings: [{ annotation: `${NGINX}proxy-buffering` }, { message }] },
    { name: 'plain', class: 'nginx', status: 'works', findings: [] },
    { name: 'same-host', class: 'internal', status: 'works', findings: [{ type: 'note' }] },
  ]);
  expect({ code, summary }).toEqual({ code: 1, summary: { works: 2, differs: 1, blocked: 2 } });
});

it.each([
  [[], 'the report is incomplete'],
  [['--kubeconfig', 'none'], 'cannot be used with'],
])('exits with 2 for unreadable input or two sources: %j', async (flags, message) => {
  const result = await rendergate(['migrate', '--resources', '-', ...flags], { input: 'kind: Ingress\nspec: [' });
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

describe('with a cluster', () => {
  let api: FakeApiServer;
  beforeAll(async () => void (api = await FakeApiServer.start()));
  afterAll(() => api.stop());

  it('only reads, and prints text', async () => {
    const methods = new Set<string | undefined>();
    api.lists[0] = (response, query, request) => {
      methods.add(request.method);
      const items = request.url?.includes('/ingresses') ? [nginx('plain', {})] : [];
      list(1, request.url?.startsWith('/api/v1/services') ? service('shop', 'web') : items)(response, query, request);
    };
    expect(await rendergate(['migrate', '--kubeconfig', api.kubeconfig])).toMatchObject({
      code: 0,
      stdout: 'shop/plain (class nginx): works\n\nTotal: 1 working, 0 with differences, 0 blocked\n',
    });
    expect([...methods]).toEqual(['GET']);
  });

  it.each([
    [404, /gateway\.networking/, /^$/],
    [403, /gateway\.networking|\/(?:configmaps|namespaces)\?/, /no permission to list gateway/],
    [403, /\/(?:configmaps|namespaces)\?/, /no permission to list configmaps/],
  ])('works if the API server answers %d for %s', async (status, paths, warning) => {
    api.lists[0] = (response, query, request) =>
      (paths.test(request.url ?? '') ? refusal(status) : list(1, []))(response, query, request);
    const result = await rendergate(['migrate', '--kubeconfig', api.kubeconfig]);
    expect(result).toMatchObject({ code: 0, stderr: expect.stringMatching(warning) });
  });

  it('names the resource that it may not list', async () => {
    api.lists[0] = refusal(403);
    const result = await rendergate(['migrate', '--kubeconfig', api.kubeconfig]);
    expect(result).toMatchObject({ code: 2, stdout: '', stderr: expect.stringMatching(/cannot list \w+ at .*403/) });
  });
});
