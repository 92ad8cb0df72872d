import { addAbortListener, once } from 'node:events';
import { connect } from 'node:net';
import { BoundedOutput } from '../../check/local/bounded-output.js';

/** An HAProxy in master-worker mode. */
export interface MasterTarget {
  /** Path of its master's Unix socket. */
  readonly socket: string;
  /** The directory that it loads its configuration from. */
  readonly directory: string;
}

/** The processes of an HAProxy in master-worker mode, as `show proc` lists them (2.6 and newer). */
export interface MasterState {
  /** The master's PID, which a reload does not change. */
  readonly pid: number;
  /** Reloads since the master was started, those that failed included. */
  readonly reloads: number;
  /** Failed reloads since the last successful one. */
  readonly failed: number;
  /** The PIDs of the workers that accept new connections. */
  readonly workers: readonly number[];
  /** The version of those workers, such as `2.6.12-1+deb12u4`. */
  readonly version: string | undefined;
  /** The PIDs of the workers that only finish connections from before a reload, youngest first. */
  readonly oldWorkers: readonly number[];
}

/** HAProxy 3.0 and 3.4 sometimes leave the connection open after this answer. */
export const NO_SUCH_WORKER = /^[\s+]*Can't find the target PID/;

/** The rest of a response is dropped. */
const ANSWER_LIMIT_BYTES = 64 * 1024;

/**
 * Sends one command to a master's socket and returns the response. It is empty if the master closes without one, as it
 * does while loading. Rejects if the connection fails or the signal aborts. The socket is half-closed after the
 * command, or the master would wait for more.
 */
export async function askMaster(
  path: string,
  command: string,
  signal: AbortSignal,
  limitBytes = ANSWER_LIMIT_BYTES,
): Promise<Buffer> {
  signal.throwIfAborted();
  const socket = connect({ path });
  // The socket's own `signal` option would leave a listener on the signal after every command.
  using _ = addAbortListener(signal, () => socket.destroy(new Error('given up')));
  const answer = new BoundedOutput(socket, limitBytes);
  socket.on('data', (data: Buffer) => {
    if (NO_SUCH_WORKER.test(data.toString('latin1', 0, 64))) socket.destroy();
  });
  await once(socket, 'connect');
  socket.end(`${command}\n`);
  await answer.closed();
  signal.throwIfAborted();
  return answer.bytes();
}

const MASTER = /^(\d+)\s+master\s+(\d+)\s+\[failed: (\d+)\]/m;
const WORKER = /^(\d+)\s+worker\s+(\d+)\s+\S+\s+(\S+)/gm;

/** Undefined if the text is not a response to `show proc`. */
export function parseProcesses(answer: string): MasterState | undefined {
  const master = MASTER.exec(answer);
  if (master === null) return undefined;
  const [, pid, reloads, failed] = master.map(Number) as [number, number, number, number];
  const [listed = [], old = []] = answer.split('# old workers').map(workersIn);
  old.sort((a, b) => a.reloads - b.reloads);
  // After a failed reload, HAProxy 3.4 lists the worker that still serves among the old ones.
  const current = failed > 0 && listed.length === 0 ? old.splice(0, 1) : listed;
  return {
    pid,
    reloads,
    failed,
    workers: current.map((worker) => worker.pid),
    oldWorkers: old.map((worker) => worker.pid),
    version: current[0]?.version,
  };
}

function workersIn(
  text: string,
): { readonly pid: number; readonly reloads: number; readonly version: string | undefined }[] {
  return [...text.matchAll(WORKER)].map(([, pid, reloads, version]) => ({
    pid: Number(pid),
    reloads: Number(reloads),
    version,
  }));
}
