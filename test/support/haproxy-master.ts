import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';

import { askMaster, parseProcesses, type MasterState } from '../../src/dataplane/reload/master-socket.js';
import { killGroup } from '../../src/check/run-program.js';
import { findHaproxy } from '../cases/checker-shim.js';

/** After this long nothing good is to be expected any more. */
const STOP_MS = 5_000;

export interface HaproxyMaster {
  readonly pid: number;
  state(): Promise<MasterState>;
  /** What it wrote to its log. */
  said(): string;
  /** What it wrote to stdout. */
  printed(): string;
  /** Resolves when no process of it is left. */
  stop(): Promise<void>;
}

/**
 * A real HAProxy in master-worker mode, begun as the README says. `socket` may carry options: `PATH,level,user`. `more`:
 * paths of files that it reads as well.
 */
export function startHaproxyMaster(
  directory: string,
  socket: string,
  ...more: readonly string[]
): Promise<HaproxyMaster> {
  return startHaproxyMasterWith({}, directory, socket, more);
}

/** The same with more environment variables, such as those of a Pod. */
export async function startHaproxyMasterWith(
  variables: Readonly<Record<string, string>>,
  directory: string,
  socket: string,
  more: readonly string[] = [],
): Promise<HaproxyMaster> {
  const env = { ...process.env, ...variables };
  const args = ['-W', '-S', socket, '-C', directory, ...['haproxy.cfg', ...more].flatMap((file) => ['-f', file])];
  // A process group of its own: workers of earlier reloads would outlive a master that is killed.
  const child = spawn(findHaproxy() ?? 'haproxy', args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true, env });
  let printed = '';
  child.stdout.on('data', (data: Buffer) => (printed += data.toString()));
  let said = '';
  child.stderr.on('data', (data: Buffer) => (said += data.toString()));
  const stop = async (): Promise<void> => {
    // At SIGTERM a master ends all its workers, those of earlier reloads too, and then itself.
    if (child.exitCode === null && child.signalCode === null && child.kill('SIGTERM'))
      await Promise.race([once(child, 'exit'), delay(STOP_MS, undefined, { ref: false })]);
    killGroup(child.pid);
  };
  const path = socket.split(',')[0] ?? '';
  const state = async (): Promise<MasterState> => {
    const found = parseProcesses(await answer(path));
    if (found !== undefined) return found;
    if (child.exitCode !== null) throw new Error(`HAProxy ended: ${said}`);
    await delay(20);
    return state();
  };
  try {
    // Before 3.1 the socket answers only after that, and since then it does before anything is served.
    while (!said.includes('Loading success') || (await answer(path)) === '') {
      if (child.exitCode !== null) throw new Error(`HAProxy ended: ${said}`);
      await delay(20);
    }
  } catch (error) {
    await stop();
    throw error;
  }
  return { pid: child.pid ?? 0, state, said: () => said, printed: () => printed, stop };
}

/** '' while it does not answer. */
async function answer(path: string): Promise<string> {
  const asked = askMaster(path, 'show proc', new AbortController().signal);
  return (await asked.catch(() => '')).toString();
}
