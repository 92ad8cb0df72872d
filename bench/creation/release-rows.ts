import { join } from 'node:path';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import { buildRelease, LATEST_RELEASE, PROGRAM, whyNoRelease } from '../../test/e2e/setup/released.js';
import { median } from '../statistics.js';
import { atMost, type Row, skipped } from '../table.js';
import { type ApiServer, withApiServer } from '../tls/live-cluster.js';
import { inTurn, timeCreate, timeDelete, timeEndpointChange } from './applications.js';
import { runRendergate, timeStart, whyNoDynamicBackends } from './controllers.js';
import { GrowingCluster } from './growing-cluster.js';

/** In milliseconds. */
type Samples = Record<'create' | 'endpoint' | 'start', number[]>;

interface Pair {
  readonly ours: Samples;
  readonly theirs: Samples;
}

const ROUNDS = 3;
const MORE_SMALL_STARTS = 8;
const CHANGES_PER_ROUND = 7;

/** This checkout and release 0.3.0, in turn, on one API server with the same objects. */
export async function latestReleaseRows(names: readonly string[]): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets === undefined) return names.map((name) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  const obstacle = whyNoRelease(LATEST_RELEASE) ?? whyNoDynamicBackends();
  if (obstacle !== undefined) return names.map((name) => skipped(name, obstacle));
  const released = join(buildRelease(LATEST_RELEASE), PROGRAM);
  return withApiServer(assets, async (api) => {
    const cluster = new GrowingCluster(api.store);
    const small = await compare(api, cluster, 300, released);
    // A short start varies most, and the first one fills the compile cache.
    for (let start = 0; start < MORE_SMALL_STARTS; start++) {
      small.ours.start.push(await timeStart(api, 299));
      small.theirs.start.push(await timeStart(api, 299, released));
    }
    const large = await compare(api, cluster, 3_000, released);
    return [
      ratio('endpoint-300-to-0.3', small, 'endpoint', 0.65),
      ratio('endpoint-3000-to-0.3', large, 'endpoint', 0.65),
      ratio('create-300-to-0.3', small, 'create', 0.75),
      ratio('create-3000-to-0.3', large, 'create', 0.75),
      ratio('start-300-to-0.3', small, 'start', 0.8),
      ratio('start-3000-to-0.3', large, 'start', 1.1),
    ];
  });
}

async function compare(api: ApiServer, cluster: GrowingCluster, size: number, released: string): Promise<Pair> {
  const spare = await cluster.growTo(size, 2 * ROUNDS * CHANGES_PER_ROUND);
  const measure = async (samples: Samples, cli?: string): Promise<void> => {
    const numbers = spare.splice(0, CHANGES_PER_ROUND);
    const controller = await runRendergate(api, size - 1, cli);
    try {
      samples.start.push(controller.startMs);
      samples.create.push(...(await inTurn(numbers, (number) => timeCreate(api.store, number))));
      samples.endpoint.push(
        ...(await inTurn(numbers, (number) => timeEndpointChange(api.store, number, '10.200.0.1'))),
      );
      await inTurn(numbers, (number) => timeDelete(api.store, number));
    } finally {
      await controller.stop();
    }
  };
  const pair = { ours: noSamples(), theirs: noSamples() };
  for (let round = 0; round < ROUNDS; round++) {
    await measure(pair.ours);
    await measure(pair.theirs, released);
  }
  return pair;
}

function noSamples(): Samples {
  return { create: [], endpoint: [], start: [] };
}

function ratio(name: string, { ours, theirs }: Pair, figure: keyof Samples, bound: number): Row {
  const [now, before] = [median(ours[figure]), median(theirs[figure])];
  const note = `${now.toFixed(0)} ms against ${before.toFixed(0)} ms; medians of ${ours[figure].length}`;
  return atMost(name, now / before, bound, 'x 0.3.0', note);
}
