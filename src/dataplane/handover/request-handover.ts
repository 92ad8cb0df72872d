import { randomBytes } from 'node:crypto';
import { limitOf } from '../../util/limited-signal.js';
import { askMaster, type MasterState } from '../reload/master-socket.js';

/**
 * Proves to a new worker that a request, and the client address in it, come from an old one. Unused if
 * start-haproxy.sh has put a key in HAProxy's environment.
 */
const SET_KEY = `proc.handover_key str(${randomBytes(16).toString('hex')})`;
const SET_REPLACED = 'proc.replaced bool(1)';

/** For this long at most, an old worker still answers the requests that it cannot pass on. Busy clients have left by then. */
const GRACE_SECONDS = 3;

/** A worker that hangs must not hold up reloads for long. */
const TIMEOUT_MS = 2_000;

/**
 * A stopping worker refuses commands for its servers, and has none that closes idle connections. So the shipped
 * haproxy.cfg makes it pass their requests to the new worker. This sets the process variables that those rules read.
 * HAProxy's own `stopping` is not enough, because it is also true in a shutdown, when there is no new worker.
 *
 * Call just after a reload. Resolves with a problem, if any. The next reload tries every old worker again.
 */
export async function startHandover(
  socket: string,
  { workers, oldWorkers }: MasterState,
  signal: AbortSignal,
): Promise<string | undefined> {
  // The default applies only to a worker that has no deadline from an earlier reload.
  const setGrace = `proc.grace_ends var(proc.grace_ends,${Math.floor(Date.now() / 1000) + GRACE_SECONDS}),add(0)`;
  const failed: number[] = [];
  for (const worker of [...workers, ...oldWorkers]) {
    const assignments = workers.includes(worker) ? [SET_KEY] : [SET_KEY, SET_REPLACED, setGrace];
    if (!(await setVariables(socket, worker, assignments, signal))) failed.push(worker);
  }
  if (failed.length === 0) return undefined;
  return `idle connections may not reach the new worker: cannot set variables in worker ${failed.join(', ')}`;
}

async function setVariables(
  socket: string,
  worker: number,
  assignments: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const limit = limitOf(signal, TIMEOUT_MS);
  // HAProxy 2.6 and 3.0 have `set var` only in experimental mode.
  const commands = ['experimental-mode on', ...assignments.map((assignment) => `@!${worker} set var ${assignment}`)];
  try {
    const answer = await askMaster(socket, commands.join('; '), limit.signal);
    // An old worker can exit at any time.
    return /^\s*($|Can't (find|connect to) the target)/.test(answer.toString());
  } catch {
    return false;
  } finally {
    limit.lift();
  }
}
