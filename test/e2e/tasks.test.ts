import { join } from 'node:path';
import { expect } from '@jest/globals';
import { issue } from '../deploy/tls-objects.js';
import { TASKS } from '../docs/pages.js';
import { type Bash, followPage, save } from '../docs/transcript.js';
import { ingress, rule, tlsSecret } from '../support/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { BASE_IMAGE, imageOf } from './setup/images.js';
import { readerShell } from './setup/reader.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';

const CLUSTER_ISSUERS = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'clusterissuers.cert-manager.io' },
  spec: {
    group: 'cert-manager.io',
    scope: 'Cluster',
    names: { kind: 'ClusterIssuer', plural: 'clusterissuers' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};
const CHALLENGE = '/.well-known/acme-challenge/token';

/** Stands in for cert-manager and the CA. It stores the certificate only after an HTTP-01 challenge has passed. */
async function issueCertificate(cluster: TestCluster): Promise<void> {
  const { metadata, spec } = await cluster.eventually(() => cluster.get('ingress/secure', '-n', 'shop'));
  const issuer = await cluster.get('clusterissuer', metadata.annotations['cert-manager.io/cluster-issuer']);
  const { ingressClassName } = issuer.spec.acme.solvers[0].http01.ingress;
  const [{ hosts, secretName }] = spec.tls;
  await cluster.kubectl(['expose', 'deployment/web', '-n', 'shop', '--name=solver', '--port=80', '--target-port=8080']);
  const rules = [rule(hosts[0], ['Exact', CHALLENGE, 'solver'])];
  await cluster.apply(ingress('shop', 'solver', { ingressClassName, rules }));
  await cluster.eventually(async () => {
    const { status } = await cluster.get('ingress/solver', '-n', 'shop');
    expect(await cluster.curl(status.loadBalancer.ingress[0].ip, `http://${hosts[0]}${CHALLENGE}`)).toContain(
      CHALLENGE,
    );
  });
  const certificate = await issue('secure', hosts);
  save(cluster.directory, 'ca.crt', certificate.cert);
  await cluster.apply(tlsSecret(`shop/${secretName}`, certificate));
}

scenario('the tasks of the manual', (step) => {
  const definitions = ['export CURL_CA_BUNDLE=ca.crt'];
  let shell: Bash;

  step('need only a default install', async (cluster) => {
    cluster.pushImage('registry.example/rendergate:e2e', imageOf(PROJECT_ROOT));
    cluster.pushImage('node:24-slim', BASE_IMAGE);
    await cluster.apply(CLUSTER_ISSUERS);
    const image = '--set=image.repository=registry.example/rendergate,image.tag=e2e';
    const chart = join(PROJECT_ROOT, 'deploy/chart');
    await cluster.helm(['install', 'rendergate', chart, '-n', 'rendergate', '--create-namespace', image]);
    await cluster.kubectl(['rollout', 'status', 'deployment', '-n', 'rendergate', TIMEOUT]);
    shell = readerShell(cluster);
  });

  for (const page of TASKS) {
    step(`${page} works as printed`, async (cluster) => {
      const issued = page === 'docs/tasks/tls.md' ? issueCertificate(cluster) : undefined;
      await Promise.all([followPage(page, cluster.directory, shell, definitions), issued]);
    });
  }
});
