// cert-manager's solver Ingress under an operator's default access rules, with a real HAProxy.
import { createServer } from 'node:http';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { httpGet } from '../outage/http-get.js';
import { listen } from '../support/listen.js';
import { compatibleClassNamed, ingress, ingressClass, rule, service } from '../support/objects.js';
import { LiveSite } from './live-site.js';

const CHALLENGE = `/.well-known/acme-challenge/${'t'.repeat(43)}`;
const OF_CERT_MANAGER = { 'nginx.ingress.kubernetes.io/whitelist-source-range': '0.0.0.0/0,::/0' };

function solver(name: string, annotations = {}, { type = 'Exact', ingressClassName = 'haproxy' } = {}): object {
  const rules = [rule(`${name}.test`, [type, CHALLENGE, 'web'])];
  return ingress('shop', name, { ingressClassName, rules }, { ...OF_CERT_MANAGER, ...annotations });
}

describe.each([
  ['an allow list', { 'rendergate.dev/allow-source-range': '192.0.2.0/24' }],
  ['a password', { 'rendergate.dev/auth-secret': 'missing' }],
])('with %s in defaultAnnotations', (_rule, defaultAnnotations) => {
  let site: LiveSite;
  const get = (name: string, path = CHALLENGE, method = 'GET') =>
    httpGet(`http://127.0.0.1:${site.ports.http}${path}`, 20_000, { method, headers: { host: `${name}.test` } });

  beforeAll(async () => {
    const port = await listen(createServer(({ url }, response) => response.end(url)));
    const objects = [
      ingressClass,
      compatibleClassNamed('nginx'),
      ...service('shop', 'web', port),
      ingress('shop', 'application', { rules: [rule('native.test', ['Prefix', '/', 'web'])] }),
      solver('native'),
      solver('compatible', {}, { type: 'ImplementationSpecific', ingressClassName: 'nginx' }),
      solver('rewriting', { 'rewrite-target': '/admin', 'app-root': '/admin' }, { type: 'Prefix' }),
      solver('closed', { 'allow-source-range': '198.51.100.0/24' }),
    ];
    site = await LiveSite.create();
    await site.start(await site.render(objects, { defaultAnnotations }));
  }, 60_000);

  it.each(['native', 'compatible', 'rewriting'])('the %s solver gets its challenge unchanged', async (name) => {
    expect(await get(name)).toMatchObject({ status: 200, body: CHALLENGE });
  });

  it.each([
    ['native', '/', 'GET'],
    ['native', CHALLENGE, 'POST'],
    ['native', `${CHALLENGE}?page=admin`, 'GET'],
    ['rewriting', '/', 'GET'],
    ['rewriting', `${CHALLENGE}/admin`, 'GET'],
    ['closed', CHALLENGE, 'GET'],
  ])('the Service gets nothing else: %s %s %s', async (name, path, method) => {
    expect([403, 404]).toContain((await get(name, path, method)).status);
  });
});
