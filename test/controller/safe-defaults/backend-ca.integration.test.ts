// A CA in proxy-ssl-secret verifies the Service, with a real HAProxy.
import { createServer } from 'node:https';
import { expect, it } from '@jest/globals';
import { issueCertificate } from '../../../src/cluster/certificates/issue-certificate.js';
import { listen } from '../../support/listen.js';
import {
  compatibleClassNamed,
  ingress,
  ingressClass,
  nginxAnnotations,
  rule,
  secret,
  service,
} from '../../support/objects.js';
import { renderChecked } from '../cluster.js';
import { openSite } from '../site.js';
import { upgradeReports } from './upgrade.js';

const issue = (name: string) => issueCertificate({ names: [name], authority: name, lifetimeMs: 3_600_000 });
const server = await issue('web.shop.svc');
const other = await issue('client.test');
const client = { 'tls.crt': other.cert, 'tls.key': other.key };
const uses = (name: string, more = {}) => ({ 'proxy-ssl-secret': name, ...more });

const CASES: [name: string, annotations: Record<string, string>, status: number, report?: string][] = [
  ['right-ca', uses('right'), 200, 'Closed'],
  ['wrong-ca', uses('wrong'), 503, 'Closed'],
  ['wrong-name', uses('right', { 'proxy-ssl-name': 'db.shop.svc' }), 503, 'Closed'],
  ['with-client', uses('wrong-and-client'), 503, 'Closed'],
  ['emptied', uses('empty'), 503, 'Closed'],
  ['missing', uses('absent'), 503],
  ['explicit', uses('wrong', { 'proxy-ssl-verify': 'on' }), 503],
  ['off', uses('wrong-and-client', { 'proxy-ssl-verify': 'off' }), 200],
  ['only-client', uses('client'), 200],
  ['unverified', {}, 200],
  ['system', { 'proxy-ssl-verify': 'on' }, 503, 'Changed'],
  ['nginx-ca', nginxAnnotations(uses('shop/wrong')), 503, 'Closed'],
  ['nginx-client', nginxAnnotations(uses('shop/wrong-and-client')), 200],
];
const objects = [
  ...[ingressClass, compatibleClassNamed('nginx')],
  ...service('shop', 'web', await listen(createServer(server, (_request, response) => response.end()))),
  ...[secret('shop/right', { 'ca.crt': server.ca }), secret('shop/wrong', { 'ca.crt': other.ca })],
  ...[secret('shop/client', client), secret('shop/wrong-and-client', { ...client, 'ca.crt': other.ca })],
  secret('shop/empty', { note: 'moved' }),
  ...CASES.map(([name, annotations]) => {
    const spec = { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] };
    const inClass = name.startsWith('nginx') && { ingressClassName: 'nginx' };
    return ingress('shop', name, { ...spec, ...inClass }, { 'backend-protocol': 'https', ...annotations });
  }),
];
const site = await openSite(objects, [], {}, { defaults: { retries: 0 } });

it.each(CASES.map(([name, , status]) => [name, status] as const))('%s gets a %d', async (name, status) => {
  expect((await site.ask({ host: `${name}.test` })).status).toBe(status);
});

it("verifies with the system's CAs if no Secret is named", async () => {
  expect((await renderChecked(objects)).get('haproxy.cfg')).toMatch(/verify required ca-file '?@system-ca/);
});

it('tells the upgrade check about each Ingress that is verified for the first time', async () => {
  const expected = CASES.flatMap(([name, , , report]) => (report ? [[name, report] as const] : []));
  expect(await upgradeReports(objects)).toEqual(Object.fromEntries(expected));
});
