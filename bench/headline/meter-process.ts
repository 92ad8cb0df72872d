// Runs in a test cluster's network: `node meter-process.js CLUSTER_PID`. It answers for the applications' Pods.
// Each line of its input calls a method of Meter, and each line of its output is a result. An error ends it.
import { execFileSync } from 'node:child_process';
import { createInterface } from 'node:readline';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { KubeStore } from '../kube-store.js';
import { startPods } from '../tls/traffic.js';
import { Meter, POD_RANGE } from './meter.js';

const store = new KubeStore(new ApiClient({ kubeconfig: process.env['KUBECONFIG'] ?? '' }));
const meter = new Meter(store, Number(process.argv[2]));
execFileSync('ip', ['route', 'add', 'local', POD_RANGE, 'dev', 'lo']);
await startPods();

for await (const line of createInterface(process.stdin)) {
  const [method, ...args] = JSON.parse(line) as [keyof Meter, ...unknown[]];
  const result = await (meter[method] as (...values: unknown[]) => Promise<unknown>).apply(meter, args);
  process.stdout.write(`${JSON.stringify({ result })}\n`);
}
process.exit();
