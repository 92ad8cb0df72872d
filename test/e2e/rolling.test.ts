import { globSync } from 'node:fs';
import { setPriority } from 'node:os';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { REVIEW_WEBHOOKS } from '../../src/cluster/webhook/webhook-configuration.js';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { freePorts } from '../support/free-ports.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { withDescendants } from '../support/proxy-container.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { until } from '../support/until.js';
import { type AddressRelay, startAddressRelay } from './setup/address-relay.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { ReviewLoad } from './setup/review-load.js';
import { ServiceNetwork } from './setup/service-network.js';

const NAMESPACE = 'rendergate';
const REPLICAS = 3;
const PER_SECOND = 50;
/**
 * In a cluster, a Pod's start takes no CPU from the other replicas and the API server. Here they share a machine, so the new Pod
 * yields to them until it is ready. Only root can undo that.
 */
const STARTING_NICE = process.platform === 'linux' && process.getuid?.() === 0 ? 10 : undefined;

describe(`three replicas under ${PER_SECOND} reviews a second`, () => {
  const scratch = makeScratch('rg-rolling-');
  let plane: ControlPlane;
  let relay: AddressRelay;
  let client: ApiClient;
  let network: ServiceNetwork;
  let port: number;
  let load: ReviewLoad;
  let started = 0;
  const pods: ServeProcess[] = [];

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    relay = await startAddressRelay(plane, NAMESPACE, (json) => json.replaceAll('198.51.100.', '127.0.0.'));
    createShop(plane, NAMESPACE);
    client = new ApiClient({ kubeconfig: plane.kubeconfig });
    network = await ServiceNetwork.start(client, NAMESPACE, (host) => host.replace('127.0.0.', '198.51.100.'));
    [port = 0] = await freePorts(1);
    plane.mustKubectl(['apply', '--server-side', '-f', '-'], JSON.stringify(registration(network.port)));
    pods.push(...(await Promise.all(Array.from({ length: REPLICAS }, () => start()))));
    await until(() => network.ready.length === REPLICAS);
    // In force: the API server has the CA and the rules.
    await until(async () => {
      load = new ReviewLoad(client, PER_SECOND);
      await until(() => load.done + load.failures.length > 30);
      await load.stop();
      return load.failures.length === 0 && load.denied > 0;
    });
  });

  afterAll(async () => {
    await network?.close();
    await Promise.all(pods.map((pod) => pod.stop()));
    await client?.close();
    await relay?.stop();
    await plane?.stop();
    scratch.remove();
  });

  afterEach(() => load.stop());

  /** A new Pod: with another name and another address. */
  async function start(nice?: number): Promise<ServeProcess> {
    const name = `pod-${++started}`;
    const host = `127.0.0.${10 + started}`;
    const pod = await startServe({
      config: SHIPPED_CONFIG,
      output: scratch.folder(name),
      nice,
      env: { POD_IP: host, POD_NAME: name },
      args: [
        ...[
          '--kubeconfig',
          relay.kubeconfig,
          '--namespace',
          NAMESPACE,
          '--service',
          'rendergate',
          '--leader-elect',
          '--lease-duration',
          '4',
        ],
        ...['--tls-secret', 'rendergate-tls', '--tls-propagation', '1', '--publish-secret', 'rendergate-published'],
        ...['--host', host, '--port', String(port), '--propagation', '2'],
      ],
    });
    network.add(pod);
    return pod;
  }

  it('fails no call in a rolling restart', async () => {
    const ended: ServeProcess[] = [];
    load = new ReviewLoad(client, PER_SECOND);
    for (let restarted = 0; restarted < REPLICAS; restarted++) {
      const [pod] = pods.splice(0, 1) as [ServeProcess];
      expect(await pod.stop('SIGTERM')).toBe(0);
      network.remove(pod);
      ended.push(pod);
      const next = await start(STARTING_NICE);
      pods.push(next);
      await until(() => network.ready.includes(next) && network.ready.length === REPLICAS);
      if (STARTING_NICE !== undefined) resetPriority(next);
    }
    const hasReviewed = ({ log }: ServeProcess): boolean => log.lines.some(({ msg }) => msg === 'review');
    await load.stop();
    expect(load.failures).toEqual([]);
    expect(load.done).toBeGreaterThan(100);
    // The API server keeps its connections as long as they last.
    expect(ended.filter(hasReviewed).length).toBeGreaterThan(1);
    expect(load.denied).toBeGreaterThan(5);
  });

  it('fails no call while the certificate and its CA are renewed', async () => {
    const steps = (): unknown[] =>
      pods.flatMap(({ log }) => log.lines.filter(({ msg }) => msg === 'TLS Secret written').map(({ step }) => step));
    const before = steps().length;
    load = new ReviewLoad(client, PER_SECOND);
    await client.json({ method: 'DELETE', path: `/api/v1/namespaces/${NAMESPACE}/secrets/rendergate-tls` });
    await until(() => steps().length >= before + 3);
    const { done } = load;
    await until(() => load.done > done + PER_SECOND || load.failures.length > 0);
    await load.stop();
    expect([load.failures, steps().slice(before)]).toEqual([[], ['announced', 'swapped', 'old CA retired']]);
  });

  it('fails no call that reaches another replica when the leader is killed', async () => {
    const leads = ({ log }: ServeProcess): boolean => log.lines.some(({ msg }) => msg === 'leading');
    const leader = pods.find(leads);
    if (leader === undefined) throw new Error('nobody leads');
    pods.splice(pods.indexOf(leader), 1);
    await leader.stop('SIGKILL');
    network.remove(leader);
    await until(() => network.ready.length === REPLICAS - 1);
    load = new ReviewLoad(client, PER_SECOND);
    await until(() => pods.some(leads));
    await load.stop();
    expect(load.failures).toEqual([]);
    expect(await pods.find(leads)?.published()).toMatchObject({ executed: 0, cold: false });
  });
});

/** Linux keeps a priority for each thread. The children count too, because a check inherits their priority. */
function resetPriority({ pid }: ServeProcess): void {
  for (const member of withDescendants(pid)) {
    for (const thread of globSync('*', { cwd: `/proc/${member}/task` })) {
      try {
        setPriority(Number(thread), 0);
      } catch {
        // The thread has ended.
      }
    }
  }
}

/** As it is printed, but by URL: this API server is in no cluster's network. The leader adds CA and rules. */
function registration(port: number): object {
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'rendergate' },
    webhooks: REVIEW_WEBHOOKS.map((name) => ({
      name,
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy: 'Fail',
      timeoutSeconds: 10,
      clientConfig: { url: `https://127.0.0.1:${port}/validate` },
    })),
  };
}
