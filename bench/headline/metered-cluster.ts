import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { TestCluster } from '../../test/e2e/setup/test-cluster.js';
import type { Meter } from './meter.js';

const PROGRAM = fileURLToPath(new URL('./meter-process.js', import.meta.url));

type Result<Method extends keyof Meter> = Awaited<ReturnType<Meter[Method]>>;

/** A test cluster with a Meter in its network, which this process cannot reach. The Meter ends with the cluster. */
export class MeteredCluster {
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #results: AsyncIterator<string>;
  readonly #errors: Promise<string>;

  constructor(readonly cluster: TestCluster) {
    this.#process = cluster.spawn(process.execPath, [PROGRAM, String(cluster.pid)]);
    // The next result reports why the process has ended.
    this.#process.stdin.on('error', () => undefined);
    this.#results = createInterface(this.#process.stdout)[Symbol.asyncIterator]();
    this.#errors = text(this.#process.stderr);
  }

  async call<Method extends keyof Meter>(method: Method, ...args: Parameters<Meter[Method]>): Promise<Result<Method>> {
    this.#process.stdin.write(`${JSON.stringify([method, ...args])}\n`);
    const line = await this.#results.next();
    if (line.done === true)
      throw new Error(`${await this.#errors}The cluster's logs are in ${this.cluster.saveLogs()}`);
    return (JSON.parse(line.value) as { result: Result<Method> }).result;
  }
}
