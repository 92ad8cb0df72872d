import { type ChildProcess, fork, spawn } from 'node:child_process';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { CLI, PROJECT_ROOT, SHORT_LIVED } from '../support/project.js';

export interface Invocation {
  readonly args: readonly string[];
  readonly input: string;
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
}

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** Without the wait for earlier commands. */
  readonly seconds: number;
}

/** Runs the bundled program in a process of its own. */
export async function runInNewProcess(
  { args, input, env, cwd }: Invocation,
  nodeFlags: readonly string[] = SHORT_LIVED,
): Promise<Outcome> {
  const started = performance.now();
  const child = spawn(process.execPath, [...nodeFlags, CLI, ...args], { env, cwd });
  // It may end without having read its input.
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const code = new Promise<number | null>((resolve) => child.once('close', resolve));
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
  return { code: await code, stdout, stderr, seconds: (performance.now() - started) / 1000 };
}

const HOST = join(PROJECT_ROOT, 'dist/test/cli/command-host.js');

let host: ChildProcess | undefined;
let previous: Promise<unknown> = Promise.resolve();

/** Runs a command in the process that this test file shares, after the commands that were started before it. */
export function runInSharedProcess(invocation: Invocation): Promise<Outcome> {
  const outcome = previous.then(() => send(invocation));
  previous = outcome.catch(() => undefined);
  return outcome;
}

function send(invocation: Invocation): Promise<Outcome> {
  if (host?.connected !== true) {
    const stdio = ['ignore', 'ignore', 'inherit', 'ipc'] as const;
    host = fork(HOST, { execArgv: [...SHORT_LIVED], env: invocation.env, stdio: [...stdio] });
    // Only a command in progress keeps this process alive.
    host.channel?.unref();
  }
  const child = host;
  return new Promise((resolve, reject) => {
    const onExit = (code: number | null, signal: string | null): void =>
      reject(new Error(`"rendergate ${invocation.args.join(' ')}" ended its process with ${signal ?? code}`));
    child.ref();
    child.once('exit', onExit).once('message', (outcome: Outcome) => {
      child.off('exit', onExit).unref();
      resolve(outcome);
    });
    child.send(invocation);
  });
}

// A Jest worker outlives the test file. Outside Jest, the host ends with its parent.
(globalThis as { afterAll?: (hook: () => void) => void }).afterAll?.(() => {
  if (host?.connected === true) host.disconnect();
});
