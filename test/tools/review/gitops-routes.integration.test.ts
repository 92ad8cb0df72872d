import { afterAll, expect, it } from '@jest/globals';
import { GATEWAY, GATEWAY_CLASS, INGRESS, NAMESPACE, ROUTE, writeTree } from '../../input/repository.js';
import { makeScratch } from '../../support/scratch.js';
import { type CliResult, rendergate } from '../../cli/run-cli.js';

const scratch = makeScratch('rg-routes-');
afterAll(() => scratch.remove());

const CONFIG_MAP = 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a, namespace: other }\ndata: { a: 1, a: 2 }\n';
const route = (name: string): string => ROUTE.replace('name: web', `name: ${name}`);

const cwd = writeTree(scratch.path, {
  'app/route.yaml': ROUTE.replace('/v1', '/v1beta1'),
  'bad.yaml': route('bad').replace('/cart }', '/cart }, headers: [{ name: a, value: "b\\nc" }]'),
  'detached.yaml': route('detached').replace('sectionName: web', 'sectionName: none'),
  'infra.yaml': [GATEWAY, GATEWAY_CLASS, NAMESPACE].join('---\n'),
  'foreign/infra.yaml': [GATEWAY, GATEWAY_CLASS.replace('rendergate.dev', 'example.com')].join('---\n'),
  'foreign/invalid.yaml': [route('a').replace('hostnames', 'hosts'), route('b').replace('/v1', '/v1alpha2')].join(
    '---\n',
  ),
  'foreign/kustomization.yaml':
    'resources: [infra.yaml]\npatches: [{ path: patch.yaml, target: { kind: HTTPRoute } }]\n',
  'foreign/patch.yaml': ROUTE,
  'shop-only.yaml': JSON.stringify({
    apiVersion: 'rendergate.dev/v1alpha1',
    kind: 'RenderConfig',
    spec: { extends: 'shipped', watchedResources: { gateways: { namespaces: ['shop'] } } },
  }),
  'ingress/web.yaml': INGRESS,
  'ingress/route.yaml': ROUTE,
  'ingress/unrelated.yaml': [CONFIG_MAP, CONFIG_MAP, NAMESPACE, NAMESPACE].join('---\n'),
});

const run = (line: string): Promise<CliResult> => rendergate(line.split(' '), { cwd });

it.each([
  ['review -f app/route.yaml', 0, 'not checked: the input has no GatewayClass of rendergate'],
  ['review -f app --gateway-class edge', 2, 'pass --gateway infra/public'],
  ['review -f app --gateway infra/other', 0, 'allowed (not checked: Gateway infra/public is missing)'],
  ['render -o none --gateway-class edge', 2, 'cannot render HTTPRoute shop/web: Gateway infra/public is missing'],
  [
    'review -f app --gateway-class edge --config shop-only.yaml',
    0,
    'add infra to watchedResources.gateways.namespaces',
  ],
  ['explain httproutes/shop/web --gateway infra/public', 0, 'haproxy.cfg line'],
])('%s exits with %d in a repository without the Gateway', async (line, expected, message) => {
  const { code, stdout, stderr } = await run(`${line} --resources app`);
  expect([code, stdout + stderr]).toEqual([expected, expect.stringContaining(message)]);
});

it.each([
  ['review -f foreign -f foreign/invalid.yaml -n other', 'were not checked'],
  ['review -f foreign/patch.yaml', 'Kustomize input was skipped'],
  ['render -o out --validate strict', 'were not checked'],
])("%s only warns about another controller's objects", async (line, message) => {
  const { code, stderr } = await run(`${line} --resources foreign`);
  expect([code, stderr]).toEqual([0, expect.stringContaining(message)]);
});

it('reviews routes after their parents, and does not count a route that is not rendered', async () => {
  const { code, stdout } = await run(
    'review --resources app -f bad.yaml -f detached.yaml -f app -f infra.yaml --output json',
  );
  const results = JSON.parse(stdout) as { verdict: string; skipped?: string }[];
  expect(results.map(({ verdict, skipped }) => skipped ?? verdict)).toEqual([
    'denied',
    'no listener serves it',
    'allowed',
    'allowed',
    'allowed',
    'kind is not watched',
  ]);
  expect(code).toBe(1);
});

it('gives no verdict on routes, Namespaces and ConfigMaps if rendergate serves only Ingresses', async () => {
  const { code, stdout, stderr } = await run(
    'review --resources ingress -f ingress --ingress-class edge -n shop --output json',
  );
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { verdict: 'allowed', object: { kind: 'Ingress' } }]);
  expect([...new Set(stderr.match(/^warning: .*/gm))]).toEqual([
    expect.stringContaining('were not checked (HTTPRoute shop/web)'),
  ]);
});
