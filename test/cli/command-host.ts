// A child process that runs one offline command after another, so that the program and the templates are loaded only once.
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { forgetStreams } from '../../src/input/read-input.js';
import { setDefaultThreadStart } from '../../src/render/host/render-host.js';
import { borrowThread, keepThreads } from '../support/shared-threads.js';
import type { Invocation, Outcome } from './command-runner.js';

// The program reads the name that it was started by while it loads.
process.argv[1] = process.argv[2] ?? '';
const { runCommand } = await import('../../src/cli/run.js');

keepThreads();
setDefaultThreadStart(borrowThread);

/**
 * Commands read descriptor 0 directly, and a file that is opened takes the lowest free descriptor. That is safe only
 * while no other thread opens files, so all commands share one file. Returns a descriptor that appends to it.
 */
function openStdin(): number {
  const folder = mkdtempSync(join(tmpdir(), 'rg-stdin-'));
  const file = join(folder, 'stdin');
  const writer = openSync(file, 'a');
  closeSync(0);
  if (openSync(file, 'r') !== 0) throw new Error('standard input could not be replaced');
  rmSync(folder, { recursive: true });
  return writer;
}

const stdinWriter = openStdin();

function replaceStdin(input: string): void {
  // An earlier command may have left its input unread.
  readFileSync(0);
  writeFileSync(stdinWriter, input);
  forgetStreams();
}

function capture(stream: NodeJS.WriteStream): () => string {
  const chunks: Buffer[] = [];
  stream.write = (chunk: string | Uint8Array) => {
    chunks.push(Buffer.from(chunk));
    return true;
  };
  return () => Buffer.concat(chunks).toString();
}

async function run({ args, input, env, cwd }: Invocation): Promise<Outcome> {
  for (const name of Object.keys(process.env)) delete process.env[name];
  Object.assign(process.env, env);
  process.chdir(cwd);
  replaceStdin(input);
  const stdout = capture(process.stdout);
  const stderr = capture(process.stderr);
  process.exitCode = 0;
  const started = performance.now();
  await runCommand(args);
  return { code: process.exitCode, stdout: stdout(), stderr: stderr(), seconds: (performance.now() - started) / 1000 };
}

process.on('message', (invocation: Invocation) => void run(invocation).then((outcome) => process.send?.(outcome)));
process.on('disconnect', () => process.exit());
