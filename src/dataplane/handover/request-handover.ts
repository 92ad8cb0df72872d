import { HANDOVER_VARIABLE } from '../../config/shipped-contract.js';
import { orTimeout } from '../../util/limited-signal.js';
import { askMaster } from '../reload/master-socket.js';

/** For this long at most, an old worker still answers the requests that it cannot pass on. Busy clients have left by then. */
const GRACE_SECONDS = 3;

/** A worker that hangs must not hold up reloads for long. */
const TIMEOUT_MS = 2_000;

/**
 * A stopping worker refuses commands for its servers, and has none that closes idle connections. So the shipped
 * haproxy.cfg makes it pass their requests to the new worker, once HANDOVER_VARIABLE is set. HAProxy's own `stopping`
 * is not enough, because it is also true in a shutdown, when there is no new worker.
 *
 * Call just after a reload. Resolves with a problem, if any. The next reload tries every old worker again.
 */
export async function startHandover(
  socket: string,
  oldWorkers: readonly number[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const deadline = Math.floor(Date.now() / 1000) + GRACE_SECONDS;
  // The default applies only to a worker that has no deadline from an earlier reload.
  const assignment = `${HANDOVER_VARIABLE} var(${HANDOVER_VARIABLE},${deadline}),add(0)`;
  const failed: number[] = [];
  for (const worker of oldWorkers) {
    if (!(await setVariable(socket, worker, assignment, signal))) failed.push(worker);
  }
  if (failed.length === 0) return undefined;
  return `idle connections may not reach the new worker: cannot set a variable in worker ${failed.join(', ')}`;
}

async function setVariable(socket: string, worker: number, assignment: string, signal: AbortSignal): Promise<boolean> {
  const limit = orTimeout(signal, TIMEOUT_MS);
  // HAProxy 2.6 and 3.0 have `set var` only in experimental mode.
  const command = `experimental-mode on; @!${worker} set var ${assignment}`;
  try {
    const answer = await askMaster(socket, command, limit);
    // An old worker can exit at any time.
    return /^\s*($|Can't (find|connect to) the target)/.test(answer.toString());
  } catch {
    return false;
  }
}
