import { X509Certificate } from 'node:crypto';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import { median, percentile } from '../statistics.js';
import { atMost, reported, type Row, skipped } from '../table.js';
import { timeUntil } from '../time-until.js';
import { endpointSliceWith, tlsCluster, tlsIngress, tlsSecret } from './data.js';
import { type LiveCluster, withLiveCluster } from './live-cluster.js';
import { answeringPod, openWebSocket, sendTraffic, servedSerialNumber } from './traffic.js';

const SIZE = 3_000;
const CREATES = 500;
const ENDPOINT_CHANGES = 1_000;
const RENEWALS = 50;
const CHANGING = [10, 700, 1_400, 2_100, 2_800];
const UNRELATED = [20, 710, 1_410, 2_110, 2_810];

/** Changes through a real API server, measured at the clients of a real HAProxy. */
export async function liveRows(names: readonly string[]): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets === undefined) return names.map((name) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  return withLiveCluster(assets, tlsCluster(SIZE, CREATES), async (cluster) => [
    ...(await churnRows(cluster)),
    ...(await createRows(cluster)),
  ]);
}

async function churnRows(cluster: LiveCluster): Promise<readonly Row[]> {
  const before = await cluster.haproxy.state();
  const sockets = await Promise.all(UNRELATED.map(openWebSocket));
  const stop = new AbortController();
  const traffic = sendTraffic(CHANGING, stop.signal);
  for (let change = 0; change < ENDPOINT_CHANGES; change++) {
    const number = CHANGING[change % CHANGING.length] ?? 0;
    await replaceEndpoint(cluster, number, `10.200.${change >> 7}.${(change % 128) + 1}`);
    if (change % (ENDPOINT_CHANGES / RENEWALS) === 0) await renew(cluster, number);
  }
  stop.abort();
  const { sent, failed } = await traffic;
  const { reloads } = await cluster.haproxy.state();
  const churn = `${ENDPOINT_CHANGES} endpoint changes and ${RENEWALS} renewals, each seen by a client`;
  return [
    atMost('live-reloads', reloads - before.reloads, 0, 'reloads', churn),
    atMost('live-failed-requests', failed, 0, 'requests', `of ${sent} to the changing applications`),
    atMost(
      'live-websockets-cut',
      sockets.filter((socket) => !socket.readable).length,
      0,
      'sockets',
      `of ${sockets.length} to other applications`,
    ),
  ];
}

function replaceEndpoint({ store }: LiveCluster, number: number, address: string): Promise<number> {
  return timeUntil(
    () => store.put(endpointSliceWith(number, [address])),
    async () => (await answeringPod(number)) === address,
  );
}

async function renew({ store }: LiveCluster, number: number): Promise<void> {
  const secret = tlsSecret(number);
  const { serialNumber } = new X509Certificate(atob(secret.data['tls.crt']));
  await timeUntil(
    () => store.put(secret),
    async () => (await servedSerialNumber(number)) === serialNumber,
  );
}

async function createRows({ store, server }: LiveCluster): Promise<readonly Row[]> {
  const times: number[] = [];
  let failed = 0;
  for (let number = SIZE; number < SIZE + CREATES; number++) {
    const started = performance.now();
    await store.create([tlsIngress(number)]).catch(() => failed++);
    times.push(performance.now() - started);
  }
  // A client can hide a 503 by retrying it.
  const counters = (await server.get('/metrics')).text.matchAll(/^rendergate_unjudged_reviews_total\S* (\d+)/gm);
  const unjudged = [...counters].reduce((sum, [, count]) => sum + Number(count), 0);
  const method = `${CREATES} sequential creates beside reconcile, audit and reloads; median ${median(times).toFixed(0)} ms`;
  return [
    reported('live-create-p99-ms', percentile(times, 0.99), 'ms', method),
    atMost('live-create-unjudged', Math.max(failed, unjudged), 0, 'reviews', 'the same'),
  ];
}
