// Runs in the test cluster's network: `node chart-client-process.js load|measure SIZE`. Prints its result as JSON.
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { NODE_IP } from '../../test/e2e/setup/node/network.js';
import { until } from '../../test/support/until.js';
import { KubeStore } from '../kube-store.js';
import { tlsIngress } from '../tls/data.js';
import { startPods } from '../tls/traffic.js';
import { dependencies, inTurn, isServed, range, timeCreate } from './applications.js';
import { proxyPods } from './chart-proxies.js';

const SAMPLES = 15;
const [step, size] = [process.argv[2], Number(process.argv[3])];
const store = new KubeStore(new ApiClient({ kubeconfig: process.env['KUBECONFIG'] ?? '' }));

async function load(): Promise<object> {
  await store.create([
    ...range(0, size + SAMPLES).flatMap((number) => dependencies(number, [NODE_IP])),
    ...range(0, size).map((number) => tlsIngress(number)),
  ]);
  return { size };
}

async function measure(): Promise<object> {
  await startPods();
  const proxies = await proxyPods(store);
  for (const proxy of proxies) await until(() => isServed(size - 1, proxy), 120_000, 'the last Ingress');
  const times = await inTurn(range(size, SAMPLES), (number) => timeCreate(store, number, proxies));
  return { times, proxies: proxies.length };
}

const result = await (step === 'load' ? load() : measure());
process.stdout.write(JSON.stringify(result), () => process.exit());
