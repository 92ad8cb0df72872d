import { once } from 'node:events';
import { connect } from 'node:net';
import { BoundedOutput } from '../../check/bounded-output.js';

/** A HAProxy in master-worker mode. */
export interface MasterTarget {
  /** Path of its master's Unix socket. */
  readonly socket: string;
  /** What it reads its configuration from. */
  readonly directory: string;
}

/** The processes of a HAProxy in master-worker mode, as `show proc` lists them (2.6 and newer). */
export interface MasterState {
  /** Process number of the master: it keeps it over reloads, and has another one when HAProxy was started anew. */
  readonly pid: number;
  /** Reloads since the master was started, those that failed included. */
  readonly reloads: number;
  /** Reloads that failed since the last one that did not. */
  readonly failed: number;
  /** Process numbers of the workers that take new connections. */
  readonly workers: readonly number[];
  /** Version of those workers: `2.6.12-1+deb12u4`; undefined when there is none. */
  readonly version: string | undefined;
  /** Process numbers of workers that only serve what was open at an earlier reload, the youngest first. */
  readonly oldWorkers: readonly number[];
}

/** Kept of an answer: what counts stands at its beginning, the rest is dropped. */
const ANSWER_LIMIT_BYTES = 64 * 1024;

/**
 * Sends one command to a master's Unix socket and resolves with the answer: '' when the master closes without one, as it
 * does while it loads. Rejects when the connection cannot be made (`ENOENT`, `ECONNREFUSED`, `EACCES`), and when the
 * signal is aborted. The end of our side is the end of the session: without it the master waits for more commands.
 */
export async function askMaster(
  path: string,
  command: string,
  signal: AbortSignal,
  limitBytes = ANSWER_LIMIT_BYTES,
): Promise<Buffer> {
  signal.throwIfAborted();
  const socket = connect({ path });
  // Not as an option of the socket, which would stay with the signal for good: one question follows the other.
  const abort = (): void => void socket.destroy(new Error('given up'));
  signal.addEventListener('abort', abort, { once: true });
  try {
    const answer = new BoundedOutput(socket, limitBytes);
    // HAProxy 3.0 and 3.4 sometimes leave the connection open after this answer.
    socket.on('data', (data: Buffer) => {
      if (/^\s*Can't find the target PID/.test(data.toString('latin1', 0, 64))) socket.destroy();
    });
    await once(socket, 'connect');
    socket.end(`${command}\n`);
    await answer.closed();
    signal.throwIfAborted();
    return answer.bytes();
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

const MASTER = /^(\d+)\s+master\s+(\d+)\s+\[failed: (\d+)\]/m;
const WORKER = /^(\d+)\s+worker\s+(\d+)\s+\S+\s+(\S+)/gm;

/** Undefined when this is no answer to `show proc`. */
export function parseProcesses(answer: string): MasterState | undefined {
  const master = MASTER.exec(answer);
  if (master === null) return undefined;
  const [, pid, reloads, failed] = master.map(Number) as [number, number, number, number];
  const [current, old] = answer.split('# old workers').map(workersIn);
  return {
    ...{ pid, reloads, failed },
    workers: current?.map((worker) => worker.pid) ?? [],
    oldWorkers: old?.sort((a, b) => a.reloads - b.reloads).map((worker) => worker.pid) ?? [],
    version: current?.[0]?.version,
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
