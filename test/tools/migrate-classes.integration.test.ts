// `migrate` for a cluster with several installs of ingress-nginx.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { documents, manifests, rendergate } from '../cli/run-cli.js';
import { ingress, rule, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { INTERNAL_NGINX, type NginxInstall, nginxObjects, PUBLIC_NGINX } from './nginx-installs.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());
let runs = 0;

async function migrate(...installs: NginxInstall[]) {
  const objects = installs.map(nginxObjects);
  const sites = installs.flatMap(({ name, className }) => [
    ...service(name, 'web', 80),
    ingress(name, 'web', { ingressClassName: className, rules: [rule('split.test', ['Prefix', '/', 'web'])] }),
  ]);
  const resources = manifests(scratch.folder(`run-${runs++}`), [...objects.map(([first]) => first), ...sites]);
  const input = documents(objects.flatMap((own) => own.slice(1)));
  const args = ['migrate', '--resources', resources, '--configmap', '-'];
  const { oneInstall } = JSON.parse((await rendergate([...args, '--output=json'], { input })).stdout);
  return { ...oneInstall, text: (await rendergate(args, { input })).stdout };
}

it('gives the internal install a class with its Service, certificate and rules, in values that install', async () => {
  const { values, classes, text } = await migrate(
    {
      ...INTERNAL_NGINX,
      annotations: { ...INTERNAL_NGINX.annotations, 'external-dns.alpha.kubernetes.io/hostname': 'old.test' },
      settings: { 'whitelist-source-range': '10.0.0.0/8' },
      flags: ['--default-ssl-certificate=pki/corp'],
    },
    { ...PUBLIC_NGINX, settings: { 'denylist-source-range': '192.0.2.0/24' } },
  );
  expect(values.extraIngressClasses).toEqual({
    internal: {
      compatibility: 'ingress-nginx',
      defaultCertificate: 'pki/corp',
      defaultAnnotations: {
        'nginx.ingress.kubernetes.io/whitelist-source-range': '10.0.0.0/8',
        'nginx.ingress.kubernetes.io/denylist-source-range': '',
      },
      service: { type: 'LoadBalancer', annotations: INTERNAL_NGINX.annotations },
    },
  });
  expect(values.extraContext.defaultCertificate).toBeUndefined();
  expect(JSON.stringify(values.extraContext.hostOwnership.grants)).toMatch(
    /split\.test.*internal|internal.*split\.test/,
  );
  expect(classes.map(({ from, to }) => [from, to])).toEqual([
    [['nginx'], 'rendergate'],
    [['nginx-internal'], 'internal'],
  ]);
  expect(text).toContain('Chart values for one install that replaces all of them:');
  const file = join(scratch.path, 'values.json');
  writeFileSync(file, JSON.stringify(values));
  expect(await rendergate(['manifests', '--values', file])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('name: rendergate-class-internal'),
  });
});

it('gives no load balancer to an internal class whose Service does not show how to keep it private', async () => {
  const { values, notes } = await migrate(PUBLIC_NGINX, { ...INTERNAL_NGINX, annotations: {} });
  expect(values.extraIngressClasses.internal.service).toEqual({ type: 'ClusterIP' });
  expect(notes).toEqual([expect.stringContaining('does not show how to keep it internal')]);
});

it.each(['10.1.2.3', 'fd00::7'])(
  'gives no public address to an install that has the private address %s',
  async (ip) => {
    const office = { name: 'office', className: 'nginx-office', controller: 'example.org/office', ip };
    const { values } = await migrate(office, { ...PUBLIC_NGINX, ip: '203.0.113.7' });
    expect(values.service).toEqual({ type: 'LoadBalancer' });
    expect(values.extraIngressClasses).toEqual({
      office: { compatibility: 'ingress-nginx', service: { type: 'ClusterIP' } },
    });
  },
);

it('keeps a second public install public', async () => {
  const { values } = await migrate(PUBLIC_NGINX, { name: 'api', className: 'api', controller: 'example.org/api' });
  expect(values.extraIngressClasses).toMatchObject({ 'api-2': { internal: false, service: { type: 'LoadBalancer' } } });
});

it.each([
  ['extraContext.externalAuth', { 'global-auth-url': 'http://auth.sso.svc.cluster.local/' }],
  ['extraContext.bind', { 'use-proxy-protocol': 'true' }],
])('prints no joint values if the installs differ in %s', async (path, settings) => {
  const { values, conflicts, text } = await migrate(PUBLIC_NGINX, { ...INTERNAL_NGINX, settings });
  expect(values).toBeNull();
  expect(conflicts).toContain(path);
  expect(text).toContain('One install cannot replace all of them');
});
