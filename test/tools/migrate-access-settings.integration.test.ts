import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { documents, rendergate } from '../cli/run-cli.js';
import { annotated } from '../controller/foreign-objects.js';
import { service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());

function fileOf(name, value) {
  writeFileSync(join(scratch.path, name), JSON.stringify(value));
  return join(scratch.path, name);
}

/** Migrates an Ingress of ingress-nginx, which has this ConfigMap, and one of another controller. */
async function migrate(data, ...flags) {
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'edge', name: 'nginx' }, data };
  const input = documents([...service('shop', 'web'), annotated('a', {}, 'nginx'), annotated('b', {}, 'traefik')]);
  const args = ['--resources', '-', '--configmap', fileOf('nginx.json', configMap), '--output', 'json', ...flags];
  const { code, stdout } = await rendergate(['migrate', ...args], { input });
  const { ingresses } = JSON.parse(stdout);
  const causes = ingresses[0].findings.filter(({ type }) => type !== 'note').map(({ cause }) => cause);
  return { code, statuses: ingresses.map(({ status }) => status), causes };
}

it.each([
  ['location-snippet', 'auth_basic staff;'],
  ['enable-modsecurity', 'true'],
  ['block-user-agents', 'curl'],
  ['block-cidrs', 'office'],
  ['whitelist-source-range', '10.0.0.0/33'],
  ['global-auth-url', 'https://$host/auth'],
])('blocks the Ingresses of the controller whose %s would be dropped', async (key, value) => {
  expect(await migrate({ [key]: value })).toEqual({ code: 1, statuses: ['blocked', 'works'], causes: [key] });
});

it('blocks nothing for rules that are translated or off, and for settings that refuse no request', async () => {
  const data = {
    'whitelist-source-range': '10.0.0.0/8',
    'enable-modsecurity': 'false',
    'enable-owasp-modsecurity-crs': 'true',
    'main-snippet': 'env TZ;',
    'global-rate-limit-memcached-host': 'cache',
    'enable-brotli': 'true',
  };
  expect(await migrate(data)).toEqual({ code: 0, statuses: ['works', 'works'], causes: [] });
});

it('calls a dropped rule a difference if the operator accepts such rules', async () => {
  const values = fileOf('values.json', { extraContext: { unsupportedAccessRules: 'warn' } });
  expect(await migrate({ 'http-snippet': 'deny all;' }, '--values', values)).toEqual({
    code: 0,
    statuses: ['differs', 'works'],
    causes: ['http-snippet'],
  });
});
