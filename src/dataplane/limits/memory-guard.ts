import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { Counter, type Registry } from 'prom-client';
import { PROXY_LIMITS } from '../../config/shipped-contract.js';
import type { MasterTarget } from '../reload/master-socket.js';
import { STATUS_CLASSES } from '../route-metrics/worker-connection.js';
import { GuardedWorker } from './guarded-worker.js';
import { type Holder, holdersAboveShare, type Holding, mayBeScarce, streamsToEnd } from './memory-shares.js';

/** The pauses between two measurements. The short one applies while the pools grow by this much. */
const SHORT_PAUSE_MS = 50;
const LONG_PAUSE_MS = 500;
const GROWTH_BYTES = 256 * 1024;
/** Listing many streams is slow, so a pause is this many times as long as its measurement. */
const PAUSE_FACTOR = 3;
/** If the pools grow by this share of the limit, new transfers are still filling them, and stay counted. */
const FILLING = 0.05;
const LOG_INTERVAL_MS = 60_000;
const ENDED = 'blocked-transfers';

/**
 * Measures what the traffic of a local HAProxy holds, and tells it whose transfers to refuse
 * (docs/internals/data-plane.md#memory-guard). It follows every worker to its end, so it also exports the totals
 * that have to continue across reloads: all responses, and the refusals of the proxy's own limits.
 */
export class MemoryGuard {
  readonly #createdAt = performance.now();
  readonly #workers = new Set<GuardedWorker>();
  readonly #refusals: Counter<'limit'>;
  readonly #responses: Counter<'code'>;
  #pause = new AbortController();
  #lastIdentity: string | undefined;
  #poolBytes = 0;
  #loggedAt = -Infinity;
  #isClosed = false;

  constructor(
    private readonly target: MasterTarget,
    registry: Registry,
    private readonly log: Pick<Logger, 'warn'>,
  ) {
    this.#refusals = new Counter({
      name: 'rendergate_proxy_refusals_total',
      help: "Requests and connections that the proxy's own limits have refused or ended.",
      labelNames: ['limit'],
      registers: [registry],
    });
    this.#responses = new Counter({
      name: 'rendergate_proxy_responses_total',
      help: 'Responses to all HTTP requests of clients, by status class.',
      labelNames: ['code'],
      registers: [registry],
    });
    for (const code of STATUS_CLASSES) this.#responses.inc({ code }, 0);
    for (const limit of [...Object.keys(PROXY_LIMITS.refusalVariables), ENDED]) this.#refusals.inc({ limit }, 0);
    void this.#run();
  }

  /** Call it when a worker has started. */
  poll(): void {
    this.#pause.abort();
  }

  close(): void {
    this.#isClosed = true;
    this.poll();
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      const { signal } = (this.#pause = new AbortController());
      await this.#eachWorker((worker) => this.#read(worker));
      await this.#connect().catch(() => undefined);
      const started = performance.now();
      const isGrowing = (await this.#guard()) > GROWTH_BYTES;
      const shortPauseMs = Math.max(SHORT_PAUSE_MS, PAUSE_FACTOR * (performance.now() - started));
      const pauseMs = Math.min(isGrowing ? shortPauseMs : Infinity, LONG_PAUSE_MS);
      await delay(pauseMs, undefined, { signal, ref: false }).catch(() => undefined);
    }
    for (const worker of this.#workers) this.#drop(worker);
  }

  async #read(worker: GuardedWorker): Promise<void> {
    await worker.refresh();
    if (worker.isIdle) return;
    for (const [limit, count] of await worker.takeRefusals()) this.#refusals.inc({ limit }, count);
    for (const [code, count] of await worker.takeResponses()) this.#responses.inc({ code }, count);
    // The connection would keep a replaced worker from exiting.
    if (worker.info.isStopping && worker.info.connections === 0) this.#drop(worker);
  }

  /** Rejects while HAProxy is not running, or if its configuration has no socket for the guard. */
  async #connect(): Promise<void> {
    if ([...this.#workers].some(({ info }) => !info.isStopping)) return;
    const worker = await GuardedWorker.open(this.target);
    if (worker.info.isStopping) return worker.close();
    // An earlier connection or process has exported the totals so far.
    const isKnown = worker.info.identity === this.#lastIdentity;
    if (isKnown || worker.info.uptimeMs > performance.now() - this.#createdAt) {
      await worker.takeRefusals();
      await worker.takeResponses();
    }
    this.#lastIdentity = worker.info.identity;
    this.#workers.add(worker);
  }

  /** Returns the growth of the pools since the last time. */
  async #guard(): Promise<number> {
    const workers = [...this.#workers];
    const limit = workers.at(-1)?.memoryLimit;
    if (limit === undefined) return 0;
    const holdings: (Holding & { readonly worker: GuardedWorker })[] = [];
    const use = {
      limit,
      workerBytes: workers.reduce((sum, { idleBytes }) => sum + idleBytes, 0),
      poolBytes: workers.reduce((sum, { info }) => sum + info.poolBytes, 0),
      holdings,
    };
    const growth = use.poolBytes - this.#poolBytes;
    this.#poolBytes = use.poolBytes;
    const unmeasured = new Set<GuardedWorker>();
    if (mayBeScarce(use)) {
      await this.#eachWorker(async (worker) => {
        const listed = await worker.holdings();
        if (listed === undefined) unmeasured.add(worker);
        for (const holding of listed ?? []) holdings.push({ ...holding, worker });
      });
    }

    const holders = holdersAboveShare(use);
    const ended = streamsToEnd(use);
    await this.#eachWorker(async (worker) => {
      await worker.refuse(holders);
      await worker.end(ended.filter((stream) => stream.worker === worker));
      if (growth < FILLING * limit && !unmeasured.has(worker) && !worker.isIdle) await worker.startPeriod();
    });
    this.#refusals.inc({ limit: ENDED }, ended.length);
    if (holders.length + ended.length > 0) this.#report(holders);
    return growth;
  }

  #report(holders: readonly Holder[]): void {
    if (performance.now() - this.#loggedAt < LOG_INTERVAL_MS) return;
    this.#loggedAt = performance.now();
    const fields = {
      holders: holders.map(({ namespace, direction, bytes }) => ({
        namespace,
        direction,
        mib: Math.round(bytes / 2 ** 20),
      })),
      effect: 'their further transfers get a 503, and blocked ones are ended if memory use keeps rising',
      fix: 'look for an application or clients that do not read; add proxies, or raise haproxy.resources.limits.memory',
    };
    this.log.warn(fields, "the proxy's memory is scarce");
  }

  async #eachWorker(work: (worker: GuardedWorker) => Promise<void>): Promise<void> {
    await Promise.all([...this.#workers].map((worker) => work(worker).catch(() => this.#drop(worker))));
  }

  #drop(worker: GuardedWorker): void {
    worker.close();
    this.#workers.delete(worker);
  }
}
