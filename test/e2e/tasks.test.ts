import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { gatewayCrdDirectory } from '../conformance/gateway/go-module.js';
import { httpRoute } from '../controller/gateway-objects.js';
import { issue } from '../controller/tls-objects.js';
import { TASKS } from '../docs/pages.js';
import { type Bash, followPage } from '../docs/transcript.js';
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

/** Stands in for cert-manager and the CA. It stores a certificate only after its HTTP-01 challenge has passed. */
async function issueCertificates(cluster: TestCluster): Promise<void> {
  await cluster.kubectl(['expose', 'deployment/web', '-n', 'shop', '--name=solver', '--port=80', '--target-port=8080']);
  for (const startSolver of [startIngressSolver, startGatewaySolver]) {
    const { address, host, secretName } = await cluster.eventually(() => startSolver(cluster));
    await cluster.eventually(async () => {
      expect(await cluster.curl(address, `http://${host}${CHALLENGE}`)).toContain(CHALLENGE);
    });
    const certificate = await issue(secretName, [host]);
    appendFileSync(join(cluster.directory, 'ca.crt'), `${certificate.cert}\n`);
    await cluster.apply(tlsSecret(`shop/${secretName}`, certificate));
  }
}

interface Order {
  readonly address: string;
  readonly host: string;
  readonly secretName: string;
}

/** The object with the HTTP-01 settings of its issuer. Fails until the reader has applied both. */
async function withIssuer(cluster: TestCluster, name: string) {
  const { metadata, spec, status } = await cluster.get(name, '-n', 'shop');
  const issuer = await cluster.get(`clusterissuer/${metadata.annotations['cert-manager.io/cluster-issuer']}`);
  return { spec, status, http01: issuer.spec.acme.solvers[0].http01 };
}

async function startIngressSolver(cluster: TestCluster): Promise<Order> {
  const { spec, status, http01 } = await withIssuer(cluster, 'ingress/secure');
  const [{ hosts, secretName }] = spec.tls;
  const rules = [rule(hosts[0], ['Exact', CHALLENGE, 'solver'])];
  await cluster.apply(ingress('shop', 'solver', { ...http01.ingress, rules }));
  return { address: status.loadBalancer.ingress[0].ip, host: hosts[0], secretName };
}

async function startGatewaySolver(cluster: TestCluster): Promise<Order> {
  const { spec, status, http01 } = await withIssuer(cluster, 'gateway/public');
  const { hostname, tls } = spec.listeners.find(({ protocol }) => protocol === 'HTTPS');
  const rules = [
    { matches: [{ path: { type: 'Exact', value: CHALLENGE } }], backendRefs: [{ name: 'solver', port: 80 }] },
  ];
  await cluster.apply(httpRoute('shop', 'solver', { ...http01.gatewayHTTPRoute, hostnames: [hostname], rules }));
  return { address: status.addresses[0].value, host: hostname, secretName: tls.certificateRefs[0].name };
}

scenario('the tasks of the manual', (step) => {
  const definitions = ['export CURL_CA_BUNDLE=ca.crt'];
  let shell: Bash;

  step('need only a default install and the CRDs of Gateway API', async (cluster) => {
    cluster.pushImage('registry.example/rendergate:e2e', imageOf(PROJECT_ROOT));
    cluster.pushImage('node:26-slim', BASE_IMAGE);
    await cluster.apply(CLUSTER_ISSUERS);
    await cluster.kubectl(['apply', '--server-side', '-k', gatewayCrdDirectory('experimental')]);
    await cluster.kubectl(['wait', '--for=condition=Established', 'crds', '--all', TIMEOUT]);
    const image = '--set=image.repository=registry.example/rendergate,image.tag=e2e';
    const chart = join(PROJECT_ROOT, 'deploy/chart');
    await cluster.helm(['install', 'rendergate', chart, '-n', 'rendergate', '--create-namespace', image]);
    await cluster.kubectl(['rollout', 'status', 'deployment', '-n', 'rendergate', TIMEOUT]);
    shell = readerShell(cluster);
  });

  for (const page of TASKS) {
    step(`${page} works as printed`, async (cluster) => {
      const issued = page === 'docs/tasks/tls.md' ? issueCertificates(cluster) : undefined;
      await Promise.all([followPage(page, cluster.directory, shell, definitions), issued]);
    });
  }
});
