import { containerMemory } from '../../config/container-memory.js';
import { askMaster, type MasterTarget } from './master-socket.js';
import { parseWorkerInfo, workerBytes, type WorkerInfo } from './worker-memory.js';

/** Enough for any download, also where memory would do for more. */
const MOST = 40;

/**
 * Each reload leaves a worker to the connections that are open then, and one of them keeps it. Where more are left than
 * memory has room for the oldest end, with what they still have, before all connections end with HAProxy. HAProxy's own
 * mworker-max-reloads counts reloads and not workers, so that a busy minute would end the only download there is.
 * `oldWorkers`: their process numbers, the youngest first. Never rejects: the next reload tries again.
 */
export async function endOldWorkers(
  { socket, directory }: MasterTarget,
  oldWorkers: readonly number[],
  signal: AbortSignal,
  memory = haproxyMemory(),
): Promise<void> {
  // The youngest always stays.
  if (oldWorkers.length < 2) return;
  try {
    const info = await askMaster(socket, '@1 show info', signal);
    const most = await mostOldWorkers(directory, memory, parseWorkerInfo(info.toString()));
    // The master has no other way to end one of them. `exit` is for experts since it could be the worker that serves.
    for (const pid of oldWorkers.slice(most))
      await askMaster(socket, `expert-mode on; @!${pid} debug dev exit 0`, signal);
  } catch {
    // HAProxy has been reloaded, and that is what counts.
  }
}

/** Half of HAProxy's memory is theirs: the other half is for the worker that serves and the one that a reload starts. */
export async function mostOldWorkers(directory: string, memory: number, worker: WorkerInfo): Promise<number> {
  const fitting = Math.floor(memory / 2 / (await workerBytes(directory, worker)));
  return Math.min(Math.max(fitting, 1), MOST);
}

/** HAProxy may have a container of its own beside ours: then its manifest says how much that has. */
function haproxyMemory(): number {
  return Number(process.env['HAPROXY_MEMORY']) || containerMemory();
}
