import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { captures, read } from '../docs/pages.js';
import { ingress, rule } from '../support/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { imageOf } from './setup/images.js';
import { readerShell } from './setup/reader.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';

const PAGE = 'docs/guides/backup.md';
const [BACK_UP = '', RESTORE = ''] = captures(read(PAGE), /^ *```sh\n([^]*?)^ *```$/gm);
const COMMAND = `rendergate() { '${process.execPath}' '${join(PROJECT_ROOT, 'dist/bin/rendergate.js')}' "$@"; }`;
const ARMED = ['validatingwebhookconfiguration/rendergate', '--for=jsonpath={.webhooks[0].rules[0].scope}', TIMEOUT];

/** Each namespace has a path of the same host. */
function addPath(cluster: TestCluster, namespace: string): Promise<string> {
  const rules = [rule('shop.example.com', ['Prefix', `/${namespace}`, 'web'])];
  return cluster.apply(ingress(namespace, 'web', { ingressClassName: 'rendergate', rules }));
}

scenario(PAGE, (step) => {
  let run: (script: string) => Promise<void>;

  step('saves an install in which two namespaces share a host', async (cluster) => {
    const shell = readerShell(cluster);
    run = async (script) => {
      expect(await shell(['-ec', `${COMMAND}\n${script}`])).toMatchObject({ status: 0 });
    };
    cluster.pushImage('registry.example/rendergate:e2e', imageOf(PROJECT_ROOT));
    for (const name of ['shop', 'login', 'other']) await cluster.kubectl(['create', 'namespace', name]);
    for (const name of ['shop', 'login']) await addPath(cluster, name);
    const image = { repository: 'registry.example/rendergate', tag: 'e2e' };
    const pods = { replicas: 1, drainSeconds: 1 };
    writeFileSync(join(cluster.directory, 'first.json'), JSON.stringify({ image, server: pods, haproxy: pods }));
    await run('helm install rendergate deploy/chart -n rendergate --create-namespace -f first.json --wait');
    await cluster.eventually(() => cluster.get('configmap/adopted-hosts', '-n', 'rendergate'));

    await run(BACK_UP);
  });

  step('restores it with the same owners, in another order', async (cluster) => {
    await cluster.helm(['uninstall', 'rendergate', '-n', 'rendergate', '--wait']);
    await cluster.kubectl(['delete', 'ingresses', '--all', '--all-namespaces']);
    await cluster.kubectl(['delete', 'namespace', 'rendergate', TIMEOUT]);

    await run(RESTORE);
    await cluster.kubectl(['wait', ...ARMED]);
    await cluster.eventually(() => expect(addPath(cluster, 'other')).rejects.toThrow('denied the request'));
    for (const name of ['login', 'shop']) await addPath(cluster, name);
    await cluster.kubectl([
      'wait',
      'ingresses',
      '--all',
      '-A',
      '--for=jsonpath={.status.loadBalancer.ingress}',
      TIMEOUT,
    ]);
  });
});
