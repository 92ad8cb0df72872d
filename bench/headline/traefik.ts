// Two Traefik Pods in a test cluster.
import { realpathSync } from 'node:fs';
import { BASE_IMAGE } from '../../test/e2e/setup/images.js';
import { type TestCluster, TIMEOUT } from '../../test/e2e/setup/test-cluster.js';
import { dependencies } from '../creation/applications.js';
import { NAMESPACE } from '../creation/chart-proxies.js';
import { ingressClass, type Manifest } from '../data.js';
import { HTTP_PORT, HTTPS_PORT } from '../tls/traffic.js';

export const TRAEFIK_DEPLOYMENT = 'traefik';
const IMAGE = 'registry.example/traefik:bench';
const PING_PORT = 8081;

const ARGS = [
  `--entrypoints.http.address=:${HTTP_PORT}`,
  `--entrypoints.https.address=:${HTTPS_PORT}`,
  `--entrypoints.traefik.address=:${PING_PORT}`,
  '--entrypoints.https.http.tls=true',
  '--ping',
  '--providers.kubernetesingress',
  // The default of 2 seconds would be most of what is measured.
  '--providers.providersthrottleduration=1ms',
  '--accesslog',
  '--global.checknewversion=false',
  '--global.sendanonymoususage=false',
];

export async function installTraefik(cluster: TestCluster, program: string): Promise<void> {
  const files = [{ source: realpathSync(program), target: '/app/traefik' }];
  cluster.pushImage(IMAGE, { ...BASE_IMAGE, files, entrypoint: ['/app/traefik'] });
  await cluster.kubectl(['create', 'namespace', NAMESPACE]);
  await cluster.kubectl(['create', 'serviceaccount', 'traefik', '-n', NAMESPACE]);
  const binding = ['--clusterrole=cluster-admin', `--serviceaccount=${NAMESPACE}:traefik`];
  await cluster.kubectl(['create', 'clusterrolebinding', 'traefik', ...binding]);
  const ownClass = { metadata: { name: 'haproxy' }, spec: { controller: 'traefik.io/ingress-controller' } };
  await cluster.apply({ ...ingressClass(), ...ownClass });
  await cluster.apply(deployment());
  await cluster.kubectl(['rollout', 'status', 'deployment', '-n', NAMESPACE, TIMEOUT]);
}

/** Traefik reads the annotations for cookie affinity from the Service. */
export function serviceWithAffinity(number: number, cookie: string): Manifest {
  const [service] = dependencies(number) as [{ readonly metadata: Manifest }];
  const annotations = {
    'traefik.ingress.kubernetes.io/service.sticky.cookie': 'true',
    'traefik.ingress.kubernetes.io/service.sticky.cookie.name': cookie,
  };
  return { ...service, metadata: { ...service.metadata, annotations } };
}

function deployment(): Manifest {
  const labels = { app: 'traefik' };
  const probe = { httpGet: { path: '/ping', port: PING_PORT } };
  const container = {
    name: 'traefik',
    image: IMAGE,
    args: ARGS,
    ports: [
      { name: 'http', containerPort: HTTP_PORT },
      { name: 'https', containerPort: HTTPS_PORT },
    ],
    readinessProbe: probe,
    livenessProbe: probe,
  };
  const template = { metadata: { labels }, spec: { serviceAccountName: 'traefik', containers: [container] } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: TRAEFIK_DEPLOYMENT, namespace: NAMESPACE },
    spec: { replicas: 2, selector: { matchLabels: labels }, template },
  };
}
