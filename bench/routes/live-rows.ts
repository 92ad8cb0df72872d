import { setTimeout } from 'node:timers/promises';
import { gateway, httpRoute, routeAddress, routeCluster } from '../../src/tools/bench/generate/routes.js';
import { inPool } from '../../src/util/pool.js';
import { gatewayCrdDirectory } from '../../test/conformance/gateway/go-module.js';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import { ingressClass } from '../data.js';
import { median } from '../statistics.js';
import { atLeast, atMost, reported, type Row, skipped } from '../table.js';
import { type LiveCluster, withLiveCluster } from '../tls/live-cluster.js';
import { timeUntil } from '../time-until.js';
import { peakResidentMiB } from '../tls/server.js';
import { changeRows } from './change-rows.js';
import { acceptedRoutes, attachedRoutes, footprint, metric, serviceCount } from './observations.js';
import { answeringApplication, gatewayPort } from './traffic.js';

const CLIENTS = 8;
/** Routes that are created one at a time after the others. */
const SINGLES = 5;
/** Longer than the default --reload-interval, which would otherwise be what is measured. */
const QUIET_MS = 4_000;
/** The server samples its gauges every 15 seconds, and the baseline has to include the Gateway. */
const GAUGE_LAG_MS = 20_000;
const SETTLE_LIMIT_MS = 300_000;

/** The life of many HTTPRoutes on a real API server, with the webhook on and a real HAProxy. */
export async function routeLiveRows(names: readonly string[], size = 5_000): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets === undefined) return names.map((name) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  const objects = routeCluster(size + SINGLES).filter(({ kind }) => kind !== 'HTTPRoute' && kind !== 'Gateway');
  return withLiveCluster(assets, [ingressClass(), ...objects], (cluster) => lifecycleRows(cluster, size), {
    crds: gatewayCrdDirectory(),
    extraContext: { gateway: { service: { type: 'ClusterIP', selector: { app: 'haproxy' } } } },
    nodeArgs: ['--import', new URL('./occurrence-preload.js', import.meta.url).href],
  });
}

async function lifecycleRows(cluster: LiveCluster, size: number): Promise<readonly Row[]> {
  const services = await serviceCount(cluster);
  await cluster.store.create([gateway()]);
  const isReady = async (): Promise<boolean> =>
    (await attachedRoutes(cluster)) === 0 && (await serviceCount(cluster)) === services + 1;
  if (!(await settled(isReady, Boolean)))
    throw new Error(cluster.server.log.describe('the Gateway got no status or no Service'));
  await setTimeout(GAUGE_LAG_MS);
  const empty = await settled(
    () => footprint(cluster),
    (counts) => counts['ledger entries'] === 0 && !Object.values(counts).includes(Number.NaN),
  );
  return [
    ...(await createRows(cluster, size)),
    await firstResponseRow(cluster, size),
    ...(await changeRows(cluster)),
    ...(await deleteRows(cluster, size + SINGLES, empty)),
    await serviceRow(cluster, services),
    ...(await serverRows(cluster)),
  ];
}

async function createRows(cluster: LiveCluster, size: number): Promise<readonly Row[]> {
  const numbers = Array.from({ length: size }, (_, number) => number);
  const started = performance.now();
  await inPool(numbers, CLIENTS, (number) => cluster.store.create([httpRoute(number)]));
  const created = `${CLIENTS} clients created them in ${secondsSince(started).toFixed(1)} s`;
  const isAll = (count: number): boolean => count === size;
  const attached = await settled(() => attachedRoutes(cluster), isAll);
  const accepted = await settled(() => acceptedRoutes(cluster), isAll);
  const seconds = secondsSince(started);
  const writes = await metric(cluster, 'cluster_writes_total{what="status",result="written"}');
  const port = gatewayPort(cluster.server.current);
  let served = 0;
  await inPool(numbers, CLIENTS, async (number) => {
    if ((await answeringApplication(port, routeAddress(number))) !== undefined) served++;
  });
  const status = `Accepted, ResolvedRefs and counted in attachedRoutes; ${writes} status writes`;
  return [
    atLeast('routes-with-status', Math.min(accepted, attached), size, 'routes', status),
    atLeast('routes-served', served, size, 'routes', 'one request to each, once all have their status'),
    reported('routes-create-s', seconds, 's', `until all have their status; ${created}`),
  ];
}

async function firstResponseRow({ store, server }: LiveCluster, size: number): Promise<Row> {
  const port = gatewayPort(server.current);
  const times: number[] = [];
  for (let number = size; number < size + SINGLES; number++) {
    const isServed = async (): Promise<boolean> =>
      (await answeringApplication(port, routeAddress(number))) !== undefined;
    await setTimeout(QUIET_MS);
    times.push(await timeUntil(() => store.create([httpRoute(number)]), isServed));
  }
  const note = `from the create to the first 200 beside ${size} routes; median of ${times.map(Math.round).join(', ')}, each after a pause`;
  return reported('routes-first-200-ms', median(times), 'ms', note);
}

async function deleteRows(cluster: LiveCluster, size: number, empty: Record<string, number>): Promise<readonly Row[]> {
  const full = await footprint(cluster);
  const started = performance.now();
  await cluster.store.removeCollections(
    Array.from({ length: size }, (_, number) => httpRoute(number)),
    CLIENTS,
  );
  const excess = (counts: Record<string, number>): number =>
    Object.entries(counts).reduce((sum, [name, count]) => sum + Math.max(0, count - (empty[name] ?? 0)), 0);
  const left = await settled(
    () => footprint(cluster),
    (counts) => excess(counts) === 0,
  );
  const counts = Object.keys(left).map((name) => `${name} ${empty[name]}/${full[name]}/${left[name]}`);
  return [
    reported('routes-delete-s', secondsSince(started), 's', 'one DELETE for each namespace, until nothing is left'),
    atMost('routes-left-behind', excess(left), 0, 'items', `before/with/after the routes: ${counts.join(', ')}`),
  ];
}

async function serviceRow(cluster: LiveCluster, before: number): Promise<Row> {
  await cluster.store.remove(gateway());
  const after = await settled(
    () => serviceCount(cluster),
    (count) => count === before,
  );
  return atMost('routes-services-left', Math.abs(after - before), 0, 'Services', 'after the Gateway is deleted too');
}

async function serverRows(cluster: LiveCluster): Promise<readonly Row[]> {
  const { log, pid } = cluster.server;
  // NaN, which fails the row, if no occurrence was seen.
  const inFlight = Number(log.lines.findLast((line) => 'occurrencesInFlight' in line)?.['occurrencesInFlight']);
  const applied = await metric(cluster, 'resource_wait_seconds_count{outcome="applied"}');
  const reviews = log.lines.filter(({ verdict, object }) => verdict && String(object).startsWith('httproutes '));
  const unjudged = await metric(cluster, 'unjudged_reviews_total');
  return [
    atMost('routes-in-flight', inFlight, 1, 'occurrences', `most at once without a receipt, of ${applied} applied`),
    atMost('routes-unjudged', unjudged, 0, 'reviews', `of ${reviews.length} reviews of routes`),
    atMost('routes-resident', peakResidentMiB(pid), 500, 'MiB', 'peak of the server process in the whole run'),
  ];
}

/** The first value that is done, or the last one within the time limit. Large reads are spaced out to keep their load low. */
async function settled<T>(read: () => Promise<T>, isDone: (value: T) => boolean): Promise<T> {
  const deadline = performance.now() + SETTLE_LIMIT_MS;
  for (;;) {
    const started = performance.now();
    const value = await read();
    if (isDone(value) || performance.now() > deadline) return value;
    await setTimeout(Math.max(250, 2 * (performance.now() - started)));
  }
}

function secondsSince(started: number): number {
  return (performance.now() - started) / 1000;
}
