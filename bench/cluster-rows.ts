import { fork } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ApiClient } from '../src/cluster/client/api-client.js';
import { findAssets, HOW_TO_GET } from '../test/e2e/setup/assets.js';
import { type ControlPlane, startControlPlane } from '../test/e2e/setup/control-plane.js';
import { SHIPPED_CONFIG } from '../test/support/project.js';
import { makeScratch } from '../test/support/scratch.js';
import { type ServeProcess, startServe } from '../test/support/server.js';
import { bareCheckMs } from './counted-checker.js';
import { application, ingressClass, withoutClusterIp } from './data.js';
import { shippedConfig } from './engine.js';
import { IngressChanges } from './ingress-changes.js';
import { KubeStore } from './kube-store.js';
import { type Served, serveKube } from './served.js';
import { median, medianRatio } from './statistics.js';
import { atMost, reported, type Row, skipped } from './table.js';

const SIZE = 3_000;
const LARGE = 10_000;
const STARTS = 3;
const START_LIMIT_MS = 900_000;
const WARM_UP = 8;
const ROUNDS = 25;
const MIB = 1024;

/** What a replica takes on a real kube-apiserver: its start, a change of an object, its memory. */
export async function clusterRows(names: readonly string[]): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets === undefined) return names.map((name) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  const plane = await startControlPlane(assets, ['--service-cluster-ip-range', '10.0.0.0/12']);
  const client = new ApiClient({ kubeconfig: plane.kubeconfig });
  const world = new World(plane, client);
  try {
    await world.grow(0);
    const empty = await world.starts();
    await world.grow(SIZE);
    return [
      ...startRows(empty, await world.starts(), await bareStarts(plane.kubeconfig)),
      ...(await world.changeRows()),
      ...(await world.uncheckedRows()),
      await world.residentRow(LARGE, 500),
    ];
  } finally {
    await client.close();
    await plane.stop();
    world.close();
  }
}

class World {
  readonly #scratch = makeScratch('rendergate-bench-cluster-');
  readonly #store: KubeStore;
  readonly #changes: IngressChanges;
  #size = 0;

  constructor(
    private readonly plane: ControlPlane,
    client: ApiClient,
  ) {
    this.#store = new KubeStore(client);
    this.#changes = new IngressChanges(client, this.#store);
  }

  /** Up to so many applications. */
  async grow(size: number): Promise<void> {
    const more = Array.from({ length: size - this.#size }, (_, at) => application(this.#size + at)).flat();
    await this.#store.create(size === 0 ? [ingressClass()] : more.map(withoutClusterIp));
    this.#size = size;
  }

  /** Milliseconds from the start of the process until its first configuration is published: reviews are judged from then on. */
  async starts(): Promise<readonly number[]> {
    const times: number[] = [];
    for (let round = 0; round < STARTS; round++) {
      const started = performance.now();
      const server = await this.#serve();
      times.push(performance.now() - started);
      await server.stop();
    }
    return times;
  }

  async changeRows(): Promise<readonly Row[]> {
    const server = await this.#serve();
    try {
      const { published, bare } = await this.#measure(server.current, () => bareCheckMs(server.current));
      const note = `JIT warm (${WARM_UP} first), real checker; watch delivery and the declared debounce are taken off`;
      return [
        atMost('object-to-output-3000', medianRatio(published, bare), 1.6, 'x a bare haproxy -c', note),
        reported('object-to-output-3000-ms', median(published), 'ms', 'the same'),
        atMost('resident-3000', residentMiB(server.pid), 350, 'MiB', `the process, after ${WARM_UP + ROUNDS} changes`),
      ];
    } finally {
      await server.stop();
    }
  }

  async uncheckedRows(): Promise<readonly Row[]> {
    const served: Served = await serveKube(this.plane.kubeconfig);
    try {
      const { published } = await this.#measure(join(served.output, 'current'), () => 1);
      const note = 'as object-to-output-3000, with a checker that says yes at once';
      return [atMost('object-to-output-3000-unchecked', median(published), 30, 'ms', note)];
    } finally {
      await served.close();
    }
  }

  async residentRow(size: number, limit: number): Promise<Row> {
    await this.grow(size);
    const server = await this.#serve();
    try {
      await this.#measure(server.current, () => 1);
      return atMost(`resident-${size}`, residentMiB(server.pid), limit, 'MiB', 'as resident-3000');
    } finally {
      await server.stop();
    }
  }

  close(): void {
    this.#scratch.remove();
  }

  /** Of each change after the warm-up the time until it is published, and `bare` measured beside it. */
  async #measure(current: string, bare: () => number) {
    const { debounceMs } = shippedConfig().render;
    const times = { published: [] as number[], bare: [] as number[] };
    while (!existsSync(current)) await setTimeout(1);
    for (let round = 0; round < WARM_UP + ROUNDS; round++) {
      const ms = await this.#changes.untilPublished((round * 71) % this.#size, current);
      const bareMs = bare();
      if (round < WARM_UP) continue;
      times.published.push(ms - debounceMs);
      times.bare.push(bareMs);
    }
    return times;
  }

  async #serve(): Promise<ServeProcess> {
    const output = join(this.#scratch.path, 'output');
    rmSync(output, { recursive: true, force: true });
    const args = ['--kubeconfig', this.plane.kubeconfig];
    const server = await startServe({ config: SHIPPED_CONFIG, output, args });
    await server.log.wait(({ msg }) => msg === 'published', 0, START_LIMIT_MS);
    return server;
  }
}

function startRows(empty: readonly number[], full: readonly number[], bare: readonly number[]): readonly Row[] {
  const [ms, bareMs] = [median(full) - median(empty), median(bare)];
  const note = `fresh processes, median of ${STARTS}: until the first publication, less the same without Ingresses`;
  return [
    atMost('start-3000', ms / bareMs, 2, 'x bare', note),
    reported('start-3000-ms', ms, 'ms', `the same; without Ingresses ${Math.round(median(empty))} ms`),
    reported('bare-start-3000-ms', bareMs, 'ms', 'fresh process: paged lists, plain render, one haproxy -c'),
  ];
}

async function bareStarts(kubeconfig: string): Promise<readonly number[]> {
  const program = fileURLToPath(new URL('./bare-start-process.js', import.meta.url));
  const times: number[] = [];
  for (let round = 0; round < STARTS; round++) {
    const child = fork(program, [kubeconfig], { stdio: ['ignore', 2, 2, 'ipc'] });
    times.push(
      await new Promise<number>((resolve, reject) => {
        child.once('message', (ms) => resolve(Number(ms)));
        child.once('exit', (code) => reject(new Error(`the bare start ended with code ${code ?? 'none'}`)));
      }),
    );
  }
  return times;
}

function residentMiB(pid: number): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / MIB;
}
