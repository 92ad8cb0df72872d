// Runs in the test cluster's network: `node stream-client-process.js SIZE CHANGES PHASE_MS`. Prints its result as JSON.
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { until } from '../../test/support/until.js';
import { KubeStore } from '../kube-store.js';
import { timeUntil } from '../time-until.js';
import { endpointSliceWith } from '../tls/data.js';
import { startPods } from '../tls/traffic.js';
import { askHttp, inTurn, isServed, range } from './applications.js';
import { proxyPods } from './chart-proxies.js';

const POD_NETWORK = '198.51.100';
const WARM_UPS = 30;
const POLL_MS = 5;
/** A prime, which spreads the changes over the whole configuration. */
const STRIDE = 379;

const [size = 0, changes = 0, phaseMs = 0] = process.argv.slice(2).map(Number);
const store = new KubeStore(new ApiClient({ kubeconfig: process.env['KUBECONFIG'] ?? '' }));
const proxies = await proxyPods(store);

/** Replaces the Pod of one Service at this cluster's point of the next second. */
async function timeChange(turn: number): Promise<number> {
  const number = (turn * STRIDE) % size;
  const address = `${POD_NETWORK}.${1 + (turn % 250)}`;
  const isOnAll = async (): Promise<boolean> => {
    for (const { host, http } of proxies) if ((await askHttp(number, http, host)).body !== address) return false;
    return true;
  };
  await sleep(1_000 - ((Date.now() - phaseMs) % 1_000));
  return timeUntil(() => store.put(endpointSliceWith(number, [address])), isOnAll, POLL_MS);
}

/** By etcd's own count, so it includes the EndpointSlices, the Leases and all that Kubernetes writes. */
async function writtenBytes(): Promise<number> {
  const listeners = execFileSync('ss', ['-Hltnp'], { encoding: 'utf8' });
  for (const [, address = ''] of listeners.matchAll(/(127\.0\.0\.1:\d+) .*"etcd"/g)) {
    const metrics = await (await fetch(`http://${address}/metrics`)).text();
    const [, bytes] = /^etcd_debugging_mvcc_total_put_size_in_bytes (\S+)/m.exec(metrics) ?? [];
    if (bytes !== undefined) return Number(bytes);
  }
  throw new Error('etcd does not report the size of its writes');
}

execFileSync('ip', ['route', 'replace', 'local', `${POD_NETWORK}.0/24`, 'dev', 'lo']);
await startPods();
for (const proxy of proxies) await until(() => isServed(size - 1, proxy), 120_000, 'the last Ingress');
await inTurn(range(0, WARM_UPS), timeChange);
const before = await writtenBytes();
const times = await inTurn(range(WARM_UPS, changes), timeChange);
const bytes = (await writtenBytes()) - before;
process.stdout.write(JSON.stringify({ times, bytes }), () => process.exit());
