import { describe, expect, it } from '@jest/globals';

import { documents, rendergate } from '../../cli/run-cli.js';
import { FakeApiServer, list } from '../../cluster/fake-api-server.js';
import { backendRef, gateway, gatewayClass, httpRoute, prefixRule } from '../../controller/gateway-objects.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../../support/objects.js';
import { issue } from '../../controller/tls-objects.js';

const cart = [rule('shop.test', ['Prefix', '/cart', 'web'])];
const objects = [
  ingressClass,
  gatewayClass,
  ...service('shop', 'web', 8001),
  ...service('shop', 'next', 8002),
  ...service('shop', 'idle'),
  tlsSecret('shop/tls', await issue('shop', ['shop.test'])),
  ingress(
    'shop',
    'web',
    { rules: cart, tls: [{ secretName: 'tls', hosts: ['shop.test'] }] },
    { 'allow-source-range': '10.0.0.0/8', 'path-rewrite': '/v2' },
  ),
  ingress(
    'shop',
    'next',
    { rules: [rule('shop.test', ['Prefix', '/cart', 'next'])] },
    { canary: 'true', 'canary-weight': '20' },
  ),
  ingress('shop', 'odd', { rules: [rule('odd.test', ['Prefix', '/', 'web'])] }, { 'path-rewrite': '/\u202e2J' }),
  ingress(
    'shop',
    'broken',
    { rules: [rule('broken.test', ['Prefix', '/', 'web'])] },
    { 'allow-source-range': 'office' },
  ),
  ingress('shop', 'invalid', { rules: [rule('invalid.test', ['Prefix', '/', 'web'])] }, { 'app-root': 'x' }),
  gateway('shop', 'edge'),
  httpRoute('shop', 'pay', {
    hostnames: ['pay.test'],
    rules: [
      {
        matches: [{ method: 'POST', headers: [{ name: 'x-key', value: 'hidden' }] }],
        backendRefs: [backendRef('web', { weight: 5 }), backendRef('idle', { weight: 4 }), backendRef('gone')],
      },
      prefixRule('/other', 'web'),
    ],
  }),
];

const explain = (...words: string[]) =>
  rendergate(['explain', '--resources', '-', ...words], { input: documents(objects) });

describe('rendergate explain --url', () => {
  it('shows the rule, certificate, access rules, rewrite, endpoints and canary', async () => {
    const { code, stdout } = await explain('--url', 'https://shop.test/cart/1');
    expect(stdout).toMatchInlineSnapshot(`
     "GET https://shop.test/cart/1

     Entry point: Ingress
       listener     Ingress shop/web
       certificate  Secret shop/tls
       rule         Ingress shop/web, spec.rules[0].http.paths[0]
       match        host shop.test, prefix /cart
       access       allow list 10.0.0.0/8: other clients get 403
       action       rewrite of .* as /v2
       result       forwarded to Service shop/web:80
       endpoints    127.0.0.1:8001
       canary       Service shop/next:80 for 20%
       endpoints    127.0.0.1:8002
       state        serving
     "
    `);
    expect(code).toBe(0);
  });

  it('evaluates an allow list for --source', async () => {
    const { code, stdout } = await explain('--url', 'http://shop.test/cart', '--source', '192.0.2.1');
    expect([code, stdout]).toEqual([1, expect.stringContaining('403: 192.0.2.1 is not in the allow list')]);
  });

  it('shows every entry point and the nearest rule if none answers', async () => {
    const { code, stdout } = await explain('--url', 'http://shop.test/carts');
    expect(stdout).toMatchInlineSnapshot(`
     "GET http://shop.test/carts

     Entry point: Gateway shop/edge port 80
       listener     Gateway shop/edge, spec.listeners[0]
       result       404: no rule matches this host and path
       nearest      HTTPRoute shop/pay, spec.rules[0]: its host is pay.test, and it needs the method POST

     Entry point: Ingress
       listener     Ingress shop/web
       result       404: no rule of shop.test matches
       nearest      Ingress shop/web, spec.rules[0].http.paths[0]: its path is /cart
     "
    `);
    expect(code).toBe(1);
  });

  it('gives the outcome of each backend in JSON, without the values of headers or the query', async () => {
    const request = ['--url', 'http://pay.test/?token=hidden', '--method', 'POST', '--header', 'X-Key: hidden'];
    const { stdout } = await explain(...request, '--output', 'json');
    expect(stdout).not.toContain('hidden');
    expect(JSON.parse(stdout)).toMatchObject({
      request: { method: 'POST', url: 'http://pay.test/', headers: ['x-key'] },
      entryPoints: [
        {
          entryPoint: 'Gateway shop/edge port 80',
          answer: { object: { kind: 'HTTPRoute', name: 'pay' }, rule: 'spec.rules[0]' },
          outcomes: [
            { type: 'forward', share: 0.5, service: 'shop/web:80', endpoints: ['127.0.0.1:8001'] },
            { share: 0.4, status: 503, cause: 'Service shop/idle:80 has no ready endpoints' },
            { share: 0.1, status: 500, cause: expect.stringContaining('gone') },
          ],
        },
      ],
    });
  });

  it('shows the Event that says why a rule fails', async () => {
    const { stdout } = await explain('--url', 'http://broken.test/');
    expect(stdout).toMatch(/result +403: /);
    expect(stdout).toMatch(/event +.*allow-source-range/);
  });

  it('names a quarantined object that has the host', async () => {
    const { stdout } = await explain('--url', 'http://invalid.test/');
    expect(stdout).toMatch(/quarantined +Ingress shop\/invalid: .*app-root/);
  });

  it("prints no control characters of a tenant's annotation", async () => {
    const { stdout } = await explain('--url', 'http://odd.test/');
    expect(stdout).toMatch(/\?2J/);
    expect(stdout).toMatch(/^[\n -~]+$/);
  });

  it('says that nothing listens on a port', async () => {
    const { code, stdout } = await rendergate(['explain', '--resources', '-', '--url', 'http://shop.test:81/'], {
      input: documents([gatewayClass, gateway('shop', 'edge')]),
    });
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining('no object declares a listener or rule for http on port 81'),
    ]);
  });

  it.each([
    [[], 'pass an object'],
    [['ingresses/shop/web', '--url', 'http://shop.test'], 'not both'],
    [['http://shop.test'], 'with --url'],
    [['ingresses/shop/web', '--source', '10.0.0.1'], '--source needs --url'],
    [['--url', 'http://shop.test', '--kube'], 'cannot be used with'],
  ])('refuses %j', async (words, message) => {
    expect(await explain(...words)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(message) });
  });
});

it.each([
  [['--url', 'http://shop.test/cart'], 'forwarded to Service shop/web:80'],
  [['ingresses/web', '-n', 'shop'], 'find services shop/web'],
])('explains %j in a cluster, which it only reads', async (words, expected) => {
  const api = await FakeApiServer.start();
  const [web, slice] = service('shop', 'web', 8001);
  const items = {
    ingressclasses: ingressClass,
    ingresses: ingress('shop', 'web', { rules: cart }),
    services: web,
    endpointslices: slice,
  };
  const methods = new Set();
  api.lists[0] = (response, query, request) => {
    methods.add(request.method);
    const found = Object.entries(items).filter(([resource]) => request.url?.includes(`/${resource}?`));
    list(
      1,
      found.map(([, item]) => item),
    )(response, query, request);
  };
  const result = await rendergate(['explain', ...words, '--kubeconfig', api.kubeconfig]).finally(() => api.stop());
  expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining(expected) });
  expect([...methods]).toEqual(['GET']);
});
