import { join } from 'node:path';
import { expect } from '@jest/globals';
import { read, TWO_CLASSES } from '../docs/pages.js';
import { followPage } from '../docs/transcript.js';
import { ingress, rule } from '../support/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { INTERNAL_NGINX, nginxObjects, PUBLIC_NGINX } from '../tools/nginx-installs.js';
import { imageOf, WEB_IMAGE } from './setup/images.js';
import { readerShell } from './setup/reader.js';
import { scenario } from './setup/scenario.js';
import { TIMEOUT } from './setup/test-cluster.js';

const IMAGE = 'registry.example/rendergate';

scenario('a cluster with two installs of ingress-nginx', (step) => {
  step(`moves to one install as ${TWO_CLASSES} says`, async (cluster) => {
    cluster.pushImage(`${IMAGE}:${JSON.parse(read('package.json')).version}`, imageOf(PROJECT_ROOT));
    cluster.pushImage('registry.example/web:e2e', WEB_IMAGE);
    for (const name of ['shop', 'ingress-nginx']) await cluster.kubectl(['create', 'namespace', name]);
    await cluster.kubectl(['create', 'deployment', 'web', '-n', 'shop', '--image=registry.example/web:e2e']);
    await cluster.kubectl(['expose', 'deployment', 'web', '-n', 'shop', '--port=80']);
    for (const object of [PUBLIC_NGINX, INTERNAL_NGINX].flatMap(nginxObjects)) await cluster.apply(object);
    const site = (name: string, host: string, ingressClassName: string) =>
      cluster.apply(ingress('shop', name, { ingressClassName, rules: [rule(host, ['Prefix', '/', 'web'])] }));
    await site('web', 'shop.example.com', 'nginx');
    await site('wiki', 'wiki.example.com', 'nginx-internal');
    await cluster.kubectl(['rollout', 'status', 'deployment/web', '-n', 'shop', TIMEOUT]);

    const command = `'${process.execPath}' '${join(PROJECT_ROOT, 'dist/bin/rendergate.js')}'`;
    const definitions = [`alias rendergate="${command}"`, `IMAGE=${IMAGE}`];
    await followPage(TWO_CLASSES, cluster.directory, readerShell(cluster), definitions);
    expect(cluster.containerFailures()).toBe('');
  });

  step('gets a third class with the same proxies', async (cluster) => {
    const proxies = () =>
      cluster.kubectl(['get', 'pods', '-n', 'rendergate', '-l', 'app.kubernetes.io/component=haproxy', '-o', 'name']);
    const before = await proxies();
    const partners = ['--reuse-values', '--set=extraIngressClasses.partners.internal=false'];
    await cluster.helm(['upgrade', 'rendergate', join(PROJECT_ROOT, 'deploy/chart'), '-n', 'rendergate', ...partners]);
    const rules = [rule('wiki.example.com', ['Prefix', '/partners', 'web'])];
    await cluster.apply(ingress('shop', 'partners', { ingressClassName: 'partners', rules }));

    await cluster.eventually(async () => {
      const { status } = await cluster.get('ingress/partners', '-n', 'shop');
      const address = status.loadBalancer.ingress[0].ip;
      expect(await cluster.curl(address, 'http://wiki.example.com/partners')).toMatch(/^web-/);
      await expect(cluster.curl(address, 'http://wiki.example.com/')).rejects.toThrow('404');
    });
    expect(before).toContain('pod/');
    expect(await proxies()).toBe(before);
  });
});
