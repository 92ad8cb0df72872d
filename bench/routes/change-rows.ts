import { GATEWAY, httpRoute, routeAddress } from '../../src/tools/bench/generate/routes.js';
import { type Manifest, placeOf } from '../data.js';
import { median, percentile } from '../statistics.js';
import { atMost, reported, type Row } from '../table.js';
import type { LiveCluster } from '../tls/live-cluster.js';
import { timeUntil } from '../time-until.js';
import { sendTraffic } from '../tls/traffic.js';
import { answeringApplication, gatewayPort } from './traffic.js';

const CHANGES = 100;
const CHANGING = [2, 12, 22, 32, 42];
/** Each step changes which Services answer, so that a client can see it. */
const WEIGHTS = [
  [100, 0],
  [60, 40],
  [0, 100],
  [1, 1],
] as const;
/** With these weights, this many requests miss one of two Services less than once in a million times. */
const SAMPLE = 30;

/** Changes paths and weights of existing routes, while clients use a path that these routes keep. */
export async function changeRows(cluster: LiveCluster): Promise<readonly Row[]> {
  const port = gatewayPort(cluster.server.current);
  const change = (number: number, step: number): Promise<number> =>
    timeUntil(
      () => cluster.store.patch(routeAt(number, step)),
      () => isInEffect(port, number, step),
    );
  // The first step adds the second backend, which needs a reload.
  await Promise.all(CHANGING.map((number) => change(number, 0)));
  const before = await cluster.haproxy.state();
  const stop = new AbortController();
  const traffic = sendTraffic(CHANGING, stop.signal, async (number) => {
    const answered = await answeringApplication(port, routeAddress(number));
    return answered === number || answered === number - 1;
  });
  const times: number[] = [];
  for (let step = 1; times.length < CHANGES; step++)
    for (const number of CHANGING) times.push(await change(number, step));
  stop.abort();
  const { sent, failed } = await traffic;
  const { reloads } = await cluster.haproxy.state();
  const changes = `${CHANGES / 2} path and ${CHANGES / 2} weight changes, each seen by a client`;
  const method = `from the write until ${SAMPLE} requests confirm it, median; p99 ${percentile(times, 0.99).toFixed(0)} ms`;
  return [
    atMost('routes-change-reloads', reloads - before.reloads, 0, 'reloads', changes),
    atMost('routes-change-failed-requests', failed, 0, 'requests', `of ${sent} to the changing routes`),
    reported('routes-change-ms', median(times), 'ms', method),
  ];
}

/** Odd steps change the path, and even steps the weights. */
function stateAt(step: number): { version: number; weights: readonly number[] } {
  return { version: 2 + Math.ceil(step / 2), weights: WEIGHTS[Math.floor(step / 2) % WEIGHTS.length] ?? [] };
}

function routeAt(number: number, step: number): Manifest {
  const { version, weights } = stateAt(step);
  const matches = [0, version].map((one) => ({ path: { value: routeAddress(number, one).path } }));
  const backendRefs = weights.map((weight, at) => ({ name: placeOf(number - at).name, port: 80, weight }));
  const spec = { parentRefs: [GATEWAY], hostnames: [placeOf(number).host], rules: [{ matches, backendRefs }] };
  return { ...httpRoute(number), spec };
}

/** The previous path is gone, and exactly the Services with a weight answer on the current one. */
async function isInEffect(port: number, number: number, step: number): Promise<boolean> {
  const { version, weights } = stateAt(step);
  const expected = weights.flatMap((weight, at) => (weight > 0 ? [number - at] : []));
  const seen = new Set<number>();
  for (let request = 0; request < SAMPLE; request++) {
    const answered = await answeringApplication(port, routeAddress(number, version));
    if (answered === undefined || !expected.includes(answered)) return false;
    seen.add(answered);
  }
  const previous = await answeringApplication(port, routeAddress(number, version - 1));
  return seen.size === expected.length && previous === undefined;
}
