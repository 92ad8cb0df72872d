// Installs each product in a cluster of its own with the same objects, and lets them take turns at each measurement.
import { setTimeout as sleep } from 'node:timers/promises';
import { TestCluster } from '../../test/e2e/setup/test-cluster.js';
import { MIN_PAIRS } from '../comparison.js';
import { dependencies, range } from '../creation/applications.js';
import type { Manifest } from '../data.js';
import { median } from '../statistics.js';
import { tlsIngress } from '../tls/data.js';
import { tlsSecretWithKey } from '../tls/own-key.js';
import { rsaKeys } from '../tls/rsa-keys.js';
import { untilAudited } from './audits.js';
import type { Comparison, Peer } from './comparisons.js';
import { type Figure, type Sample, valuesOf } from './figures.js';
import { MeteredCluster } from './metered-cluster.js';
import type { Product } from './products.js';

export type Side = 'ours' | Peer;

export interface Outcome {
  readonly samples: ReadonlyMap<Side, readonly Sample[]>;
  /** Of our proxies, during the changes that should need none. */
  readonly reloads: number;
}

interface Contestant {
  readonly side: Side;
  readonly product: Product;
  readonly site: MeteredCluster;
  readonly samples: Sample[];
}

const WARM_UPS = 1;
const CREATES = 7;
const ROUNDS = MIN_PAIRS;
/** A little more than the default reload interval. */
const QUIET_MS = 3_200;
/** An idle process gives its memory back within a minute. */
const IDLE_MS = 70_000;
const SERIES = 10;

export async function runContest(
  products: ReadonlyMap<Side, Product>,
  comparisons: readonly Comparison[],
  size: number,
): Promise<Outcome> {
  const objects = await step('keys', () => objectsOf(size));
  const contestants: Contestant[] = [];
  try {
    await step('clusters', async () => {
      for (const [side, product] of products)
        contestants.push({ side, product, site: new MeteredCluster(await TestCluster.start()), samples: [] });
    });
    await step('objects', () => Promise.all(contestants.map(({ site }) => site.call('load', objects))));
    await step('installs', () => Promise.all(contestants.map(({ product, site }) => product.install(site))));
    await step('idle', () => Promise.all(contestants.map(({ site }) => site.call('untilServing', size - 1))));

    const reloads = await step('changes', () => measureChanges(contestants, size));
    const neededFor = (...figures: Figure[]): Contestant[] => {
      const peers = comparisons.filter(({ figure }) => figures.includes(figure)).map(({ peer }) => peer);
      return peers.length === 0 ? [] : contestants.filter(({ side }) => side === 'ours' || peers.includes(side));
    };
    await step('edits', () => inTurns(neededFor('edit'), range(1, ROUNDS), measureEdit));
    await step('audits', () => Promise.all(contestants.map(untilSettled)));
    await step('rest', () => Promise.all(neededFor('memory', 'anonymous-memory').map(measureMemory)));
    await step('idle CPU', () => Promise.all(neededFor('idle-cpu', 'lone-cpu').map(measureIdleCpu)));
    await step('audited changes', () => measureAuditedChanges(neededFor('lone-cpu'), size + WARM_UPS + CREATES));
    await step('requests', () =>
      inTurns(neededFor('request'), range(0, ROUNDS), ({ site }) => site.call('sendRequests')),
    );
    const starting = neededFor('proxy-start', 'server-start');
    await step('starts', () => inTurns(starting, range(0, ROUNDS), (one) => measureStarts(one, size - 1)));
    return { samples: new Map(contestants.map(({ side, samples }) => [side, samples])), reloads };
  } finally {
    await Promise.all(contestants.map(({ site }) => site.cluster.stop()));
  }
}

/** The applications from `size` on have no Ingress yet. */
async function objectsOf(size: number): Promise<Manifest[]> {
  const keys = await rsaKeys(size + WARM_UPS + CREATES + ROUNDS + SERIES);
  return keys.flatMap((key, number) => [
    ...dependencies(number).filter(({ kind }) => kind !== 'Secret'),
    tlsSecretWithKey(number, key),
    ...(number < size ? [tlsIngress(number)] : []),
  ]);
}

/** Returns how often our proxies reloaded. */
async function measureChanges(contestants: readonly Contestant[], size: number): Promise<number> {
  const ours = contestants.find(({ side }) => side === 'ours');
  if (ours === undefined) throw new Error('this checkout is not among the products');
  const reloadsBefore = await ours.site.call('reloads');
  for (const number of range(size, WARM_UPS)) for (const { site } of contestants) await site.call('create', number);

  const created = range(size + WARM_UPS, CREATES);
  const changed = created.slice(0, ROUNDS);
  await inTurns(contestants, created, ({ site }, number) => site.call('create', number));
  await inTurns(contestants, changed, ({ site }, number) => site.call('changeEndpoint', number));
  await inTurns(contestants, changed, ({ site }, number) => site.call('delete', number));
  return (await ours.site.call('reloads')) - reloadsBefore;
}

async function measureEdit({ product, site }: Contestant, number: number): Promise<Sample> {
  const cookie = `session${number}`;
  // The other products' turns may be shorter than the reload interval.
  if (product.serverDeployment !== undefined) await sleep(QUIET_MS);
  return site.call('edit', number, product.withAffinity(number, cookie), cookie);
}

async function untilSettled({ site }: Contestant): Promise<void> {
  await site.call('untilIdle');
  await untilAudited(site.cluster);
  await site.call('untilIdle');
}

async function measureMemory({ site, samples }: Contestant): Promise<void> {
  await sleep(IDLE_MS);
  samples.push(await site.call('memory'));
}

async function measureIdleCpu({ site, samples }: Contestant): Promise<void> {
  for (let round = 0; round < ROUNDS; round++) samples.push(await site.call('idleCpu'));
}

async function measureAuditedChanges(contestants: readonly Contestant[], first: number): Promise<void> {
  await inTurns(contestants, range(first, ROUNDS), async (one, number) => ({
    'lone-cpu': await cpuWithAudits(one, [number]),
  }));
  await inTurns(contestants, [first + ROUNDS], async (one, number) => ({
    'series-cpu': (await cpuWithAudits(one, range(number, SERIES))) / SERIES,
  }));
}

/** The installs wait for different times until their last audit, so what each uses while idle is taken off. */
async function cpuWithAudits(contestant: Contestant, numbers: readonly number[]): Promise<number> {
  const { site, samples } = contestant;
  const startedAt = performance.now();
  const before = await site.call('cpuMs');
  for (const number of numbers) await site.call('create', number);
  await untilSettled(contestant);
  const usedMs = (await site.call('cpuMs')) - before;
  return usedMs - (median(valuesOf(samples, 'idle-cpu')) * (performance.now() - startedAt)) / 1000;
}

async function measureStarts({ product, site }: Contestant, last: number): Promise<Sample> {
  const { proxyDeployment, serverDeployment } = product;
  const proxyMs = await site.call('timeStart', proxyDeployment, last);
  const serverMs = serverDeployment === undefined ? proxyMs : await site.call('timeStart', serverDeployment, last);
  return { 'proxy-start': proxyMs, 'server-start': serverMs };
}

/** One round for each number. The order alternates, so a machine that becomes slower favors no side. */
async function inTurns(
  contestants: readonly Contestant[],
  numbers: readonly number[],
  measure: (contestant: Contestant, number: number) => Promise<Sample>,
): Promise<void> {
  const order = [...contestants];
  for (const number of numbers) {
    for (const contestant of order) contestant.samples.push(await measure(contestant, number));
    order.reverse();
  }
}

/** A suite runs for minutes, so it shows its progress. */
async function step<T>(name: string, run: () => Promise<T>): Promise<T> {
  const started = performance.now();
  const result = await run();
  process.stderr.write(`bench: ${name} took ${Math.round((performance.now() - started) / 1000)} s\n`);
  return result;
}
