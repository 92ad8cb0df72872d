import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { V1ValidatingWebhookConfiguration } from '@kubernetes/client-node';
import { BASE_IMAGE } from '../../e2e/setup/images.js';
import { LOAD_BALANCER_PREFIX } from '../../e2e/setup/node/network.js';
import { type TestCluster, TIMEOUT } from '../../e2e/setup/test-cluster.js';
import { installChart } from '../harness.js';
import { type Channel, gatewayCrdDirectory, moduleDirectory, SUITE_MODULE } from './go-module.js';
import type { Programs } from './programs.js';

export const GATEWAY_CLASS = 'rendergate';
/** The one address that a Gateway may request. */
export const STATIC_ADDRESS = `${LOAD_BALANCER_PREFIX}.200`;
export const ATTACHED_RESOURCES = ['listenersets', 'httproutes', 'grpcroutes', 'tlsroutes', 'tcproutes'];

/** Installs the CRDs and the chart, and waits until the GatewayClass is accepted and the webhook covers routes. */
export async function install(
  cluster: TestCluster,
  programs: Programs,
  channel: Channel,
  values: readonly string[],
): Promise<void> {
  pushImages(cluster, programs.echo);
  const directory = gatewayCrdDirectory(channel);
  const crds = readdirSync(directory).filter((name) => name.startsWith('gateway.networking.k8s.io_'));
  await cluster.kubectl(['create', '--validate=false', ...crds.flatMap((name) => ['-f', join(directory, name)])]);
  await cluster.kubectl(['wait', '--for=condition=Established', 'crd', '--all', TIMEOUT]);
  await installChart(cluster, `extraContext.gateway.staticAddresses={${STATIC_ADDRESS}/32}`, ...values);
  await cluster.kubectl(['wait', '--for=condition=Accepted', 'gatewayclass', GATEWAY_CLASS, TIMEOUT]);
  await cluster.eventually(async () => {
    const { webhooks = [] } = await cluster.get<V1ValidatingWebhookConfiguration>(
      'validatingwebhookconfiguration/rendergate',
    );
    const reviewed = webhooks
      .filter(({ failurePolicy }) => failurePolicy === 'Fail')
      .flatMap(({ rules = [] }) => rules.flatMap(({ resources = [] }) => resources));
    for (const resource of ['gateways', ...ATTACHED_RESOURCES])
      assert(reviewed.includes(resource), `No webhook with failurePolicy Fail reviews ${resource}`);
  });
}

/** Provides the images that the suite's manifests name. Every tag of echo-basic runs the module's own version. */
function pushImages(cluster: TestCluster, echo: string): void {
  const files = [{ source: echo, target: '/app/echo-basic' }];
  for (const reference of imageReferences()) {
    if (reference.includes('/echo-basic:'))
      cluster.pushImage(reference, { ...BASE_IMAGE, files, entrypoint: ['/app/echo-basic'] });
    // The suite waits until CoreDNS is ready, but only UDPRoute tests use it.
    if (reference.includes('/coredns:'))
      cluster.pushImage(reference, { ...BASE_IMAGE, entrypoint: ['sh', '-c', 'exec sleep infinity'] });
  }
}

function imageReferences(): Set<string> {
  const module = moduleDirectory(SUITE_MODULE);
  const manifests = ['base', 'tests']
    .flatMap((directory) => readdirSync(join(module, directory)).map((name) => join(module, directory, name)))
    .filter((path) => path.endsWith('.yaml'));
  return new Set(manifests.flatMap((path) => readFileSync(path, 'utf8').match(/(?<= image: )\S+/g) ?? []));
}
