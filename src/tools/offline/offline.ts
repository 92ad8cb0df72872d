import pino, { type Logger } from 'pino';
import type { OfflineCluster } from '../../input/offline-cluster.js';
import type { RenderConfig } from '../../config/render-config.js';
import { type Coordinator, type ReconcileReport, STAYS } from '../../reconcile/coordinator.js';
import type { OutcomeSink } from '../../reconcile/outcome.js';
import type { ObjectEvent, ReconcileReply } from '../../render/protocol/messages.js';
import { ThreadLost } from '../../render/host/render-thread.js';
import { showProgress } from './progress-bar.js';
import { createRuntime, type Runtime } from '../../app/runtime.js';

export interface Offline {
  readonly config: RenderConfig;
  readonly cluster: OfflineCluster;
  /** Events that templates recorded in the accepted renders. */
  readonly events: readonly ObjectEvent[];
  readonly runtime: Runtime;
  /** How the first render ended. */
  readonly result: ReconcileReport['result'];
}

/** Warnings and worse go to stderr as plain lines, but for those that the command itself tells; stdout is for the result. */
function stderrLog(told: readonly string[]): Logger {
  const write = (line: string): void => {
    const { msg, ...fields } = JSON.parse(line) as Record<string, unknown>;
    if (told.includes(String(msg))) return;
    const detail = Object.values(fields).filter((value) => typeof value === 'string');
    process.stderr.write(`warning: ${[msg, detail.join('; ')].filter((part) => part !== '').join(': ')}\n`);
  };
  return pino({ level: 'warn', base: null, timestamp: false }, { write });
}

/** Each command tells the coordinator's problem, which has both. */
const PROBLEMS = ['the checker gave no verdict', 'reconcile failed'];

/** Offline there is no accepted configuration that could stay. */
export function problemOf({ problem }: Coordinator): string | undefined {
  return problem?.replace(STAYS, '');
}

/** The search for who is to blame may have left objects out. */
export function renderAgain({ config, runtime }: Offline): Promise<ReconcileReply> {
  const bounds = { timeoutMs: config.render.timeoutMs, boundsCold: true };
  return runtime.host.reconcile(bounds, new AbortController().signal);
}

export interface OfflineOptions {
  readonly config: RenderConfig;
  readonly cluster: OfflineCluster;
  readonly credentials?: string;
  /** Messages of the log that the command tells in its own words. */
  readonly told?: readonly string[];
}

/** Brings the render to its first accepted state; `work` runs on top. */
export async function offline<T>(options: OfflineOptions, work: (offline: Offline) => Promise<T>): Promise<T> {
  const { config, cluster } = options;
  const events: ObjectEvent[] = [];
  let result: ReconcileReport['result'] = 'failed';
  const onReconcile = (report: ReconcileReport): void => void ({ result } = report);
  const losses = new Losses();
  const runtime = createRuntime({
    ...{ config, cluster, output: undefined, credentials: options.credentials },
    ...{
      log: stderrLog([...PROBLEMS, ...(options.told ?? [])]),
      boundsCold: true,
      onReconcile,
      outcome: eventCollector(events),
      onThreadLost: (reason, instance) => losses.add(reason, instance),
    },
  });
  const progress = showProgress(runtime.host);
  try {
    runtime.coordinator.start();
    await Promise.race([runtime.coordinator.settled(), losses.tooMany]);
    progress.stop();
    return await Promise.race([work({ config, cluster, events, runtime, result }), losses.tooMany]);
  } finally {
    progress.stop();
    await runtime.close();
  }
}

/** In a row at the same instance: who has ended a thread is put aside, and here nothing else changes. */
const MOST_LOSSES = 3;

class Losses {
  readonly tooMany: Promise<never>;
  #reject: (error: Error) => void = () => undefined;
  #count = 0;
  #last: string | undefined;

  constructor() {
    this.tooMany = new Promise((_resolve, reject) => (this.#reject = reject));
    this.tooMany.catch(() => undefined);
  }

  add(reason: string, instance: string): void {
    this.#count = instance === this.#last ? this.#count + 1 : 1;
    this.#last = instance;
    if (this.#count < MOST_LOSSES) return;
    this.#reject(new ThreadLost(`the render thread ended ${MOST_LOSSES} times, the last time with: ${reason}`));
  }
}

function eventCollector(events: ObjectEvent[]): OutcomeSink {
  return {
    accepted: ({ effects }) => effects.events.forEach((event) => events.push(event)),
    refused: () => undefined,
    deployed: () => undefined,
    notDeployed: () => undefined,
  };
}
