// Follows "Take over the class" in docs/guides/migrate.md.
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { V1Service } from '@kubernetes/client-node';
import { ingress, nginxAnnotations, rule } from '../support/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { imageOf, WEB_IMAGE } from './setup/images.js';
import { scenario } from './setup/scenario.js';
import { TIMEOUT } from './setup/test-cluster.js';

const INGRESS_CLASS = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name: 'nginx', annotations: { 'rendergate.dev/compatibility': 'ingress-nginx' } },
  spec: { controller: 'k8s.io/ingress-nginx' },
};
const VALUES = [
  'image.repository=registry.example/rendergate,image.tag=e2e',
  'ingressClass.create=false,ingressClass.compatibility=ingress-nginx',
  'admission.mode=warn,extraContext.controller=k8s.io/ingress-nginx',
].map((values) => `--set=${values}`);
/** The password is "x". */
const HTPASSWD = 'user:$apr1$s$bHQMM1UunWFj8XWEuTGlW.';

function nginxIngress(name: string, annotations: Record<string, string>): object {
  const host = `${name}.example.com`;
  const spec = { ingressClassName: 'nginx', tls: [{ hosts: [host] }], rules: [rule(host, ['Prefix', '/', 'web'])] };
  return ingress('shop', name, spec, nginxAnnotations(annotations));
}

scenario('taking over the class nginx', (step) => {
  let address: string;

  step('serves its Ingresses unchanged, with a generated certificate', async (cluster) => {
    cluster.pushImage('registry.example/rendergate:e2e', imageOf(PROJECT_ROOT));
    cluster.pushImage('registry.example/web:e2e', WEB_IMAGE);
    const inShop = (command: string) => cluster.kubectl([...command.split(' '), '-n', 'shop']);
    await cluster.kubectl(['create', 'namespace', 'shop']);
    await inShop('create deployment web --image=registry.example/web:e2e');
    await inShop('expose deployment web --port=80');
    await inShop(`create secret generic users --from-literal=auth=${HTPASSWD}`);
    await cluster.apply(INGRESS_CLASS);
    await cluster.apply(nginxIngress('basic', { 'auth-type': 'basic', 'auth-secret': 'users' }));
    await cluster.apply(nginxIngress('snippet', { 'server-snippet': 'location /admin { deny all; }' }));

    const chart = join(PROJECT_ROOT, 'deploy/chart');
    await cluster.helm(['install', 'rendergate', chart, '-n', 'rendergate', '--create-namespace', ...VALUES]);
    await cluster.kubectl(['rollout', 'status', 'deployment', '-n', 'rendergate', TIMEOUT]);

    await cluster.eventually(async () => {
      const service = await cluster.get<V1Service>('service', 'rendergate-haproxy', '-n', 'rendergate');
      address = service.status?.loadBalancer?.ingress?.[0]?.ip ?? '';
      const ask = (url: string, ...options: string[]) => cluster.curl(address, url, '--insecure', ...options);
      expect(await ask('https://basic.example.com/', '--user', 'user:x')).toMatch(/^web-/);
      await expect(ask('https://basic.example.com/', '--user', 'user:y')).rejects.toThrow('401');
      expect(await ask('https://snippet.example.com/')).toMatch(/^web-/);
      await expect(ask('https://snippet.example.com/admin')).rejects.toThrow('403');
    });
  });

  step('asks the authentication service of a new Ingress', async (cluster) => {
    const pods = ['get', 'pods', '-n', 'shop', '-o', 'jsonpath={.items[0].status.podIP}'];
    const service = await cluster.kubectl(pods);
    await cluster.apply(nginxIngress('allowed', { 'auth-url': `http://${service}/` }));
    await cluster.apply(nginxIngress('unreachable', { 'auth-url': `http://${service}:81/` }));

    await cluster.eventually(async () => {
      expect(await cluster.curl(address, 'https://allowed.example.com/', '--insecure')).toMatch(/^web-/);
      await expect(cluster.curl(address, 'https://unreachable.example.com/', '--insecure')).rejects.toThrow('500');
    });
  });

  // Only this test waits for the default drain.
  step('leaves the class and no Secret after an uninstall', async (cluster) => {
    await cluster.helm(['uninstall', 'rendergate', '-n', 'rendergate', TIMEOUT]);
    await cluster.kubectl(['wait', '--for=delete', 'pods', '--all', '-n', 'rendergate', TIMEOUT]);

    expect(cluster.containerFailures()).toBe('');
    expect(await cluster.kubectl(['get', 'ingressclass', '-o', 'name'])).toContain('nginx');
    await cluster.eventually(async () => {
      expect(await cluster.kubectl(['get', 'secrets', '-n', 'rendergate', '-o', 'name'])).toBe('');
    });
  });
});
