import { containerMemory } from '../../config/schema/container-memory.js';
import { askMaster, type MasterTarget } from './master-socket.js';
import { parseWorkerInfo, workerBytes, type WorkerInfo } from './worker-memory.js';

/** Connections that ended with an old worker. */
export interface CutConnections {
  readonly worker: number;
  readonly connections: number;
  readonly cause: 'old-worker-limit' | 'hard-stop-after';
}

/** The limit even if memory would allow more. It is enough for any download. */
const MAX_OLD_WORKERS = 40;

/**
 * Each reload leaves an old worker, which lives as long as one of its connections. This ends the oldest ones that do
 * not fit in memory, before HAProxy is killed with all its connections. HAProxy's own mworker-max-reloads counts
 * reloads instead of workers, so a busy minute would end even a single download. `oldWorkers` are PIDs, youngest first.
 * Never rejects: the next reload tries again.
 */
export async function endOldWorkers(
  { socket, directory }: MasterTarget,
  oldWorkers: readonly number[],
  signal: AbortSignal,
  memory = haproxyMemory(),
): Promise<readonly CutConnections[]> {
  const cuts: CutConnections[] = [];
  // The youngest always stays.
  if (oldWorkers.length < 2) return cuts;
  try {
    const info = await askMaster(socket, '@1 show info', signal);
    const most = await mostOldWorkers(directory, memory, parseWorkerInfo(info.toString()));
    for (const worker of oldWorkers.slice(most)) {
      const connections = await openConnections(socket, worker, signal);
      // The master has no other way to end one worker. The command needs expert mode.
      await askMaster(socket, `expert-mode on; @!${worker} debug dev exit 0`, signal);
      if (connections > 0) cuts.push({ worker, connections, cause: 'old-worker-limit' });
    }
  } catch {
    // The reload itself has succeeded.
  }
  return cuts;
}

/** Client connections of a worker; 0 if it has exited. */
export async function openConnections(socket: string, worker: number, signal: AbortSignal): Promise<number> {
  const info = await askMaster(socket, `@!${worker} show info`, signal);
  return Number(/^CurrConns: (\d+)/m.exec(info.toString())?.[1] ?? 0);
}

/** Old workers get half of HAProxy's memory. The rest is for the current worker and the one that a reload starts. */
export async function mostOldWorkers(directory: string, memory: number, worker: WorkerInfo): Promise<number> {
  const fitting = Math.floor(memory / 2 / (await workerBytes(directory, worker)));
  return Math.min(Math.max(fitting, 1), MAX_OLD_WORKERS);
}

/** If HAProxy has its own container, the manifest passes that container's limit in HAPROXY_MEMORY. */
function haproxyMemory(): number {
  return Number(process.env['HAPROXY_MEMORY']) || containerMemory();
}
