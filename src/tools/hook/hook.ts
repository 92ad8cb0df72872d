// `rendergate hook`, the first process in the Pods of the chart's hooks (docs/guides/upgrade.md#when-a-hook-fails).
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';
import { oneLine } from './one-line.js';

export interface HookOptions {
  /** Seconds. */
  readonly timeout: number;
  readonly oneLine?: boolean;
  readonly namespace: string;
  readonly advice?: string;
}

/** The kubelet copies the last 4,096 bytes of this file into the Pod's status. */
const TERMINATION_LOG = '/dev/termination-log';

/** The command gets its own process, so that a template that never returns cannot hold up the deadline. */
export async function runHook(command: readonly string[], options: HookOptions): Promise<void> {
  const child = spawn(process.execPath, [process.argv[1] ?? '', ...command], {
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: Math.ceil(options.timeout * 1000),
    killSignal: 'SIGKILL',
  });
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  const ending = child.killed
    ? `has not ended within ${options.timeout} seconds; raise the chart value hookTimeoutSeconds and Helm's --timeout`
    : `was ended by ${child.signalCode}; if it lacks memory, raise the chart value server.resources.limits.memory`;
  const cause = child.exitCode === null ? `error: ${command[0]} ${ending}\n` : '';
  const advice = child.exitCode !== 0 && options.advice !== undefined ? `${options.advice}\n` : '';
  const errors = stderr + cause + advice;
  process.exitCode = child.exitCode ?? 2;
  if (options.oneLine === true) return report(stdout, errors, options.namespace);
  process.stdout.write(stdout);
  process.stderr.write(errors);
}

async function report(stdout: string, stderr: string, namespace: string): Promise<void> {
  // Only a kubelet creates the file.
  const isKept = await writeFile(TERMINATION_LOG, stdout + stderr, { flag: 'r+' }).then(
    () => process.exitCode !== 0,
    () => false,
  );
  const line = oneLine(
    stdout,
    isKept ? `${stderr}For more, run kubectl describe pod ${hostname()} -n ${namespace}` : stderr,
  );
  if (line !== '') process.stdout.write(`${line}\n`);
}
