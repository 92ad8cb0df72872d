import { setTimeout } from 'node:timers/promises';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import type { KubeStore } from '../kube-store.js';
import { median } from '../statistics.js';
import { atMost, type Row, skipped } from '../table.js';
import { withApiServer } from '../tls/live-cluster.js';
import { inTurn, timeCreate, timeDelete, timeEndpointChange } from './applications.js';
import {
  type Controller,
  findTraefik,
  NO_TRAEFIK,
  runRendergate,
  runTraefik,
  whyNoDynamicBackends,
} from './controllers.js';
import { GrowingCluster } from './growing-cluster.js';
import { untilIdle, usageOf } from './process-usage.js';

interface Figures {
  readonly create: number;
  readonly endpoint: number;
  readonly delete: number;
  readonly cpu: number;
  readonly memory: number;
  readonly start: number;
  readonly reloads: number;
  /** With the checks that are still running, or that follow the last change. */
  readonly cpuUntilIdle: number;
  readonly memoryWithCheckers: number;
}

interface Pair {
  readonly ours: Figures;
  readonly theirs: Figures;
}

const SAMPLES = 5;
const MEMORY_SAMPLE_MS = 1_000;
/** These bounds hold whether or not a new backend needs a reload. */
const ON_ANY_HAPROXY = ['traefik-endpoint-3000', 'traefik-start-3000'];

/** rendergate and Traefik, one after the other, on one API server with the same objects. */
export async function traefikRows(names: readonly string[], small = 300, large = 3_000): Promise<readonly Row[]> {
  const [assets, traefik, tooOld] = [findAssets(), findTraefik(), whyNoDynamicBackends()];
  if (assets === undefined) return names.map((name) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  if (traefik === undefined) return names.map((name) => skipped(name, NO_TRAEFIK));
  const rows = await withApiServer(assets, async (api) => {
    const cluster = new GrowingCluster(api.store);
    const compareAt = async (size: number): Promise<Pair> => {
      const spare = await cluster.growTo(size, 2 * SAMPLES);
      return {
        ours: await measure(api.store, await runRendergate(api, size - 1), spare.slice(0, SAMPLES)),
        theirs: await measure(api.store, await runTraefik(api, size - 1, traefik), spare.slice(SAMPLES)),
      };
    };
    return rowsOf(await compareAt(small), await compareAt(large));
  });
  return rows.map((row) =>
    tooOld === undefined || ON_ANY_HAPROXY.includes(row.name) ? row : skipped(row.name, tooOld),
  );
}

function rowsOf(small: Pair, large: Pair): readonly Row[] {
  const { reloads, cpuUntilIdle, memoryWithCheckers } = large.ours;
  const ratio = (name: string, { ours, theirs }: Pair, figure: keyof Figures, bound: number, note: string): Row => {
    const unit = figure === 'memory' ? 'MiB' : 'ms';
    const both = `${ours[figure].toFixed(0)} ${unit}, Traefik ${theirs[figure].toFixed(0)} ${unit}`;
    return atMost(`traefik-${name}`, ours[figure] / theirs[figure], bound, 'x Traefik', `${both}; ${note}`);
  };
  const created = `until the first 200 with its certificate, median of ${SAMPLES}`;
  return [
    ratio('create-3000', large, 'create', 1 / 10, created),
    ratio('delete-3000', large, 'delete', 1 / 8, 'until the first 404'),
    ratio('endpoint-3000', large, 'endpoint', 1 / 10, 'until the new Pod answers'),
    ratio('cpu-3000', large, 'cpu', 1 / 5, `for each change; ${cpuUntilIdle.toFixed(0)} ms until idle again`),
    ratio('memory-3000', large, 'memory', 1.15, `peak; ${memoryWithCheckers.toFixed(0)} MiB with running checkers`),
    ratio('start-3000', large, 'start', 2.75, 'until the last host answers'),
    ratio('create-300', small, 'create', 1, created),
    atMost('traefik-reloads', small.ours.reloads + reloads, 0, 'reloads', "HAProxy's, during all these changes"),
  ];
}

/** Creates an Ingress for each application, moves its endpoint, deletes it, and stops the controller. */
async function measure(store: KubeStore, controller: Controller, numbers: readonly number[]): Promise<Figures> {
  const { pids, startMs } = controller;
  try {
    const reloads = await controller.reloads();
    const before = await usageOf(pids);
    const samples = [before];
    let isChanging = true;
    const sampling = (async () => {
      for (await setTimeout(MEMORY_SAMPLE_MS); isChanging; await setTimeout(MEMORY_SAMPLE_MS))
        samples.push(await usageOf(pids));
    })();
    const times = await timeChanges(store, numbers).finally(() => (isChanging = false));
    const after = await usageOf(pids);
    await sampling;
    await untilIdle(pids);
    const changes = 3 * numbers.length;
    return {
      ...times,
      cpu: (after.own.cpuMs - before.own.cpuMs) / changes,
      cpuUntilIdle: ((await usageOf(pids)).all.cpuMs - before.all.cpuMs) / changes,
      memory: Math.max(...[...samples, after].map(({ own }) => own.mib)),
      memoryWithCheckers: Math.max(...[...samples, after].map(({ all }) => all.mib)),
      start: startMs,
      reloads: (await controller.reloads()) - reloads,
    };
  } finally {
    await controller.stop();
  }
}

async function timeChanges(
  store: KubeStore,
  numbers: readonly number[],
): Promise<Pick<Figures, 'create' | 'endpoint' | 'delete'>> {
  return {
    create: median(await inTurn(numbers, (number) => timeCreate(store, number))),
    endpoint: median(await inTurn(numbers, (number) => timeEndpointChange(store, number, '10.200.0.1'))),
    delete: median(await inTurn(numbers, (number) => timeDelete(store, number))),
  };
}
