import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../src/cluster/client/api-client.js';
import { findAssets, HOW_TO_GET } from '../test/e2e/setup/assets.js';
import { type ControlPlane, startControlPlane } from '../test/e2e/setup/control-plane.js';
import { SHIPPED_CONFIG } from '../test/support/project.js';
import { makeScratch } from '../test/support/scratch.js';
import { type ServeProcess, startServe } from '../test/support/server.js';
import { application, ingress, ingressClass, placeOf, withoutClusterIp } from './data.js';
import { KubeStore } from './kube-store.js';
import { atMost, type Row, skipped } from './table.js';

const SIZE = 3_000;
const LARGE = 10_000;
const START_LIMIT_MS = 900_000;
const CHANGES = 33;
const MIB = 1024;

/** The memory of a replica on a real kube-apiserver. */
export async function clusterRows(names: readonly string[]): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets === undefined) return names.map((name) => skipped(name, `there is no control plane: ${HOW_TO_GET}`));
  const plane = await startControlPlane(assets, ['--service-cluster-ip-range', '10.0.0.0/12']);
  const client = new ApiClient({ kubeconfig: plane.kubeconfig });
  const world = new World(plane, client);
  try {
    await world.grow(0);
    return [await world.residentRow(SIZE, 350), await world.residentRow(LARGE, 500)];
  } finally {
    await client.close();
    await plane.stop();
    world.close();
  }
}

class World {
  readonly #scratch = makeScratch('rendergate-bench-cluster-');
  readonly #store: KubeStore;
  #version = 0;
  #size = 0;

  constructor(
    private readonly plane: ControlPlane,
    client: ApiClient,
  ) {
    this.#store = new KubeStore(client);
  }

  /** Up to so many applications. */
  async grow(size: number): Promise<void> {
    const more = Array.from({ length: size - this.#size }, (_, at) => application(this.#size + at)).flat();
    await this.#store.create(size === 0 ? [ingressClass()] : more.map(withoutClusterIp));
    this.#size = size;
  }

  async residentRow(size: number, limit: number): Promise<Row> {
    await this.grow(size);
    const server = await this.#serve();
    try {
      for (let round = 0; round < CHANGES; round++) await this.#change(server, (round * 71) % size);
      return atMost(`resident-${size}`, residentMiB(server.pid), limit, 'MiB', `the process, after ${CHANGES} changes`);
    } finally {
      await server.stop();
    }
  }

  close(): void {
    this.#scratch.remove();
  }

  async #change({ log }: ServeProcess, number: number): Promise<void> {
    const from = log.lines.length;
    await this.#store.put(ingress(placeOf(number), ++this.#version));
    await log.wait(({ msg }) => msg === 'published', from);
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

function residentMiB(pid: number): number {
  return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / MIB;
}
