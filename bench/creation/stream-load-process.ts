// Runs in the test cluster's network: `node stream-load-process.js SIZE`. Stores that many applications.
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { NODE_IP } from '../../test/e2e/setup/node/network.js';
import { KubeStore } from '../kube-store.js';
import { tlsIngress } from '../tls/data.js';
import { dependencies, range } from './applications.js';

const size = Number(process.argv[2]);
const store = new KubeStore(new ApiClient({ kubeconfig: process.env['KUBECONFIG'] ?? '' }));
await store.create([
  ...range(0, size).flatMap((number) => dependencies(number, [NODE_IP])),
  ...range(0, size).map((number) => tlsIngress(number)),
]);
process.stdout.write(JSON.stringify({ size }), () => process.exit());
