// What routes, explain, diff and the plan say about a Gateway's rules and about required protection.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { rendergate } from '../../cli/run-cli.js';
import { folderOf, scratch } from '../../http3/commands.js';
import { ingress, ingressClass, rule, service } from '../../support/objects.js';
import { gatewayClass, namespaceObject } from '../gateway-objects.js';
import { edge, parent, route } from './objects.js';

const OFFICE = { 'allow-source-range': '192.0.2.0/24' };
const base = [
  gatewayClass,
  namespaceObject('shop'),
  ...service('shop', 'web', 8000),
  route('shop/wiki', [parent('edge')]),
];
const cluster = (annotations) => folderOf([...base, edge('edge', annotations)]);

function configFile(name, extraContext) {
  const file = join(scratch.path, name);
  const spec = { extends: 'shipped', extraContext };
  writeFileSync(file, JSON.stringify({ apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', spec }));
  return file;
}

const required = configFile('required.yaml', { requiredProtection: { hosts: ['wiki.test'] } });
const output = async (...args) => (await rendergate(args)).stdout;

it('routes and explain name the rule and its source', async () => {
  const resources = ['--resources', cluster(OFFICE)];
  expect(await output('routes', ...resources)).toMatch(/wiki.test .* allow list \(Gateway infra\/edge\)/);
  expect(await output('explain', '--url', 'http://wiki.test/', ...resources)).toContain(
    'allow list 192.0.2.0/24 (Gateway infra/edge): other clients get 403',
  );
});

it.each([
  [{}, OFFICE, 'allow list 192.0.2.0/24 of Gateway infra/edge added', ['access']],
  [OFFICE, {}, 'allow list 192.0.2.0/24 of Gateway infra/edge removed', ['access-removed']],
  [
    OFFICE,
    { 'allow-source-range': '192.0.0.0/16' },
    'allow list of Gateway infra/edge is now 192.0.0.0/16; admits more clients',
    ['access', 'access-weakened'],
  ],
])('diff describes the change from %j to %j', async (before, after, summary, types) => {
  const report = JSON.parse(await output('diff', cluster(before), cluster(after), '--output=json'));
  expect(report.impact.impacts).toMatchObject([{ route: 'wiki.test/', summary, types }]);
});

const REFUSAL = 'requiredProtection lists the host, and the route has no access rule';

it('diff shows that a Gateway without its rule closes a listed host, and opens nothing', async () => {
  const report = JSON.parse(await output('diff', cluster(OFFICE), cluster({}), '--config', required, '--output=json'));
  expect(report.impact.impacts).toMatchObject([{ route: 'wiki.test/', types: ['failing', 'access'] }]);
});

it('routes and explain show the refusal', async () => {
  const inputs = (annotations) => ['--config', required, '--resources', cluster(annotations)];
  const routesOf = async (annotations) =>
    JSON.parse(await output('routes', '-o', 'json', ...inputs(annotations))).routes;
  expect(await routesOf({})).toMatchObject([{ state: 'failing', cause: `403: ${REFUSAL}` }]);
  expect(await routesOf(OFFICE)).toMatchObject([{ state: 'serving' }]);
  const { code, stdout } = await rendergate(['explain', '--url', 'http://wiki.test/', ...inputs({})]);
  expect([code, stdout]).toEqual([1, expect.stringContaining(`403: ${REFUSAL}`)]);
});

it('the plan lists the routes that a new setting closes, and holds it', async () => {
  const { code, stdout } = await rendergate(['diff', '--resources', cluster({}), '--config', required]);
  expect(stdout).toMatch(/wiki\.test\/.*requiredProtection lists the host/);
  expect([code, stdout]).toEqual([1, expect.stringContaining('accept-loss')]);
});

it('explain shows the refusal for an alias that another Ingress has added', async () => {
  const site = (name, path, annotations) =>
    ingress('shop', name, { rules: [rule('shop.test', ['Prefix', path, 'web'])] }, annotations);
  const objects = [
    ingressClass,
    ...service('shop', 'web', 8000),
    site('open', '/'),
    site('alias', '/a', { ...OFFICE, 'server-alias': 'wiki.test' }),
  ];
  const explain = (url) => output('explain', '--url', url, '--config', required, '--resources', folderOf(objects));
  expect(await explain('http://wiki.test/')).toContain(`403: ${REFUSAL}`);
  expect(await explain('http://shop.test/')).toContain('forwarded to Service shop/web');
});
