import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { MasterTarget } from './master-socket.js';
import { type CutConnections, openConnections } from './old-workers.js';
import { MAX_TIMER_MS } from '../../util/max-timer.js';

/** A worker is queried this long before its deadline, because it is gone afterwards. */
const LEAD_MS = 1_000;
const UNIT_MS: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1e3, m: 60e3, h: 3_600e3, d: 86_400e3 };

/** Reports the connections that an old worker still has when `hard-stop-after` ends it. */
export class HardStopWatch {
  /** The setting of the current worker; undefined if this process has not reloaded it. */
  #limitMs: number | undefined;

  constructor(
    private readonly target: MasterTarget,
    private readonly onCut: (cut: CutConnections) => void,
  ) {}

  /** A reload has just replaced these workers. Never rejects. */
  async replaced(workers: readonly number[]): Promise<void> {
    const loadedMs = await hardStopMs(this.target.directory).catch(() => Infinity);
    const limitMs = this.#limitMs ?? loadedMs;
    this.#limitMs = loadedMs;
    if (limitMs > MAX_TIMER_MS) return;
    for (const worker of workers)
      setTimeout(() => void this.#count(worker), Math.max(limitMs - LEAD_MS, limitMs / 2)).unref();
  }

  async #count(worker: number): Promise<void> {
    const connections = await openConnections(this.target.socket, worker, AbortSignal.timeout(LEAD_MS)).catch(() => 0);
    if (connections > 0) this.onCut({ worker, connections, cause: 'hard-stop-after' });
  }
}

async function hardStopMs(directory: string): Promise<number> {
  let limitMs = Infinity;
  for (const name of (await readdir(directory)).filter((name) => name.endsWith('.cfg'))) {
    const text = await readFile(join(directory, name), 'latin1');
    for (const [, amount, unit = 'ms'] of text.matchAll(/^[ \t]*hard-stop-after[ \t]+(\d+)(us|ms|[smhd])?/gm))
      limitMs = Number(amount) * (UNIT_MS[unit] ?? 1);
  }
  return limitMs;
}
