import { PROXY_LIMITS, SUFFIXES } from '../../config/shipped-contract.js';
import type { MasterTarget } from '../reload/master-socket.js';
import { parseWorkerInfo, workerBytes } from '../reload/worker-memory.js';
import { STATUS_CLASSES, WorkerConnection, type WorkerInfo } from '../route-metrics/worker-connection.js';
import { type Holder, type Holding, holdingsOf } from './memory-shares.js';
import { parseStreams } from './streams.js';

/** A batch of commands has to fit in one of HAProxy's buffers. */
const BATCH_SIZE = 100;
/** A worker without connections is read in full only at every so many measurements. */
const IDLE_MEASUREMENTS = 6;

/** One HAProxy worker, as the memory guard reads and instructs it. A method rejects if the worker is gone. */
export class GuardedWorker {
  readonly #totals = new Map<string, number>();
  #idleMeasurements = 0;

  private constructor(
    private readonly connection: WorkerConnection,
    public info: WorkerInfo,
    /** The container's limit. Undefined if the operator has set limits of their own. */
    readonly memoryLimit: number | undefined,
    /** Its estimated size without traffic. */
    readonly idleBytes: number,
  ) {}

  static async open({ socket, directory }: MasterTarget): Promise<GuardedWorker> {
    const connection = await WorkerConnection.open(socket + SUFFIXES.limitsSocket);
    // HAProxy 2.6 needs this for `set var`.
    await connection.ask('experimental-mode on');
    const limit = valueOf(PROXY_LIMITS.memoryVariable, await connection.ask(`get var ${PROXY_LIMITS.memoryVariable}`));
    const build = parseWorkerInfo(await connection.ask('show info'));
    // A publication can replace the files meanwhile.
    const idleBytes = await workerBytes(directory, build).catch(() => 0);
    return new GuardedWorker(connection, await connection.info(), limit, idleBytes);
  }

  async refresh(): Promise<void> {
    this.info = await this.connection.info();
    const isIdle = this.info.connections === 0 && !this.info.isStopping;
    this.#idleMeasurements = isIdle ? (this.#idleMeasurements + 1) % IDLE_MEASUREMENTS : 0;
  }

  /** It has no transfers, and its totals can wait for a later measurement. */
  get isIdle(): boolean {
    return this.#idleMeasurements > 0;
  }

  /** By limit, the refusals since the last call. */
  async takeRefusals(): Promise<ReadonlyMap<string, number>> {
    const counters = Object.entries(PROXY_LIMITS.refusalVariables);
    const answer = await this.connection.askAll(counters.map(([, variable]) => `get var ${variable}`));
    return this.#added(counters.map(([limit, variable]) => [limit, valueOf(variable, answer) ?? 0]));
  }

  /** By status class, the responses since the last call. */
  async takeResponses(): Promise<ReadonlyMap<string, number>> {
    const responses = await this.connection.responses();
    return this.#added(STATUS_CLASSES.map((code, at) => [code, responses[at] ?? 0]));
  }

  /** Undefined if the list of streams has an unknown format. */
  async holdings(): Promise<readonly Holding[] | undefined> {
    const streams = parseStreams(await this.connection.ask('show sess'));
    // The list always has the stream that asks for it.
    if (streams.count === 0) return undefined;
    const table = await this.connection.ask(`show table ${PROXY_LIMITS.transferTable} data.conn_cur gt 0`);
    const windows = new Map<string, number>();
    for (const [, namespace = '', count] of table.matchAll(PROXY_LIMITS.windowEntry))
      windows.set(namespace, (windows.get(namespace) ?? 0) + Number(count));
    return holdingsOf(streams, this.info.poolBytes, windows);
  }

  /** The transfers so far are measured, so HAProxy stops counting them as if they were blocked. */
  startPeriod(): Promise<void> {
    return this.#send([`set var ${PROXY_LIMITS.periodVariable} int(${Date.now()})`]);
  }

  /** A refusal expires unless it is repeated. */
  refuse(holders: readonly Holder[]): Promise<void> {
    const keys = holders.map(({ namespace, direction }) => `${namespace}/${direction}`);
    return this.#send(keys.map((key) => `set table ${PROXY_LIMITS.transferTable} key ${key} data.conn_cur 0`));
  }

  end(streams: readonly Holding[]): Promise<void> {
    return this.#send(streams.map(({ id }) => `shutdown session ${id}`));
  }

  close(): void {
    this.connection.close();
  }

  #added(totals: readonly (readonly [name: string, total: number])[]): ReadonlyMap<string, number> {
    const added = new Map<string, number>();
    for (const [name, total] of totals) {
      added.set(name, Math.max(0, total - (this.#totals.get(name) ?? 0)));
      this.#totals.set(name, total);
    }
    return added;
  }

  async #send(commands: readonly string[]): Promise<void> {
    for (let at = 0; at < commands.length; at += BATCH_SIZE)
      await this.connection.askAll(commands.slice(at, at + BATCH_SIZE));
  }
}

function valueOf(variable: string, answer: string): number | undefined {
  const value = new RegExp(`${variable}: type=sint value=<(\\d+)>`).exec(answer)?.[1];
  return value === undefined ? undefined : Number(value);
}
