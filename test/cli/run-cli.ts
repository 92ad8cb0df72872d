import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { type Invocation, type Outcome, runInNewProcess, runInSharedProcess } from './command-runner.js';

export interface CliResult {
  readonly code: number | null;
  readonly stdout: string;
  /** Without the summary. */
  readonly stderr: string;
  /** The closing lines of an offline command's stderr. */
  readonly summary?: string | undefined;
}

export interface CliOptions {
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  readonly nodeFlags?: readonly string[];
}

/** Comes every few seconds, so it is there only when the machine is busy. */
const PROGRESS = /^rendering: \d+ of \d+ instances\n/gm;

const SUMMARY = /^(?:(?:Resources|Review): .*\n(?: {2}.*\n)*)+$(?!\n)/m;

/** These end by themselves and leave nothing behind in the process. */
const OFFLINE_COMMANDS = new Set([
  'config',
  'diff',
  'explain',
  'host-ownership',
  'manifests',
  'migrate',
  'render',
  'review',
  'routes',
  'upgrade-check',
  'validate',
]);

/**
 * Runs a command to its end. The offline commands of a Jest worker share one process, unless they set `env` or `nodeFlags`.
 * Use `spawnRendergate` to test the process itself.
 */
export async function rendergate(args: readonly string[], options: CliOptions = {}): Promise<CliResult> {
  const hasOwnSettings = Object.keys(options.env ?? {}).length > 0 || options.nodeFlags !== undefined;
  if (hasOwnSettings || !OFFLINE_COMMANDS.has(args[0] ?? '')) return spawnRendergate(args, options);
  return resultOf(await runInSharedProcess(invocationOf(args, options)));
}

/** Runs the bundled program to its end in a new process. */
export async function spawnRendergate(args: readonly string[], options: CliOptions = {}): Promise<CliResult> {
  return resultOf(await runInNewProcess(invocationOf(args, options), options.nodeFlags));
}

export function invocationOf(args: readonly string[], { input = '', env, cwd }: CliOptions): Invocation {
  return { args, input, env: { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', ...env }, cwd: resolve(cwd ?? '.') };
}

function resultOf({ code, stdout, stderr }: Outcome): CliResult {
  return {
    code,
    stdout,
    stderr: stderr.replace(PROGRESS, '').replace(SUMMARY, ''),
    summary: SUMMARY.exec(stderr)?.[0],
  };
}

/**
 * Environment of a process that finds no haproxy: system folders are searched besides PATH, so that taking it out of PATH
 * hides nothing where Debian's package is installed.
 */
export function withoutHaproxy(): Readonly<Record<string, string>> {
  const hide = `import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
const { statSync } = fs;
fs.statSync = (path, ...rest) => {
  const stats = statSync(path, ...rest);
  return String(path).endsWith('/haproxy') && stats?.isFile() ? undefined : stats;
};
syncBuiltinESMExports();`;
  return { NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(hide)}` };
}

/** Writes objects as manifests of a folder, a file each, and gives its path. */
export function manifests(folder: string, objects: readonly object[]): string {
  mkdirSync(folder, { recursive: true });
  objects.forEach((object, at) => writeFileSync(join(folder, `${at}.json`), JSON.stringify(object)));
  return folder;
}

/** Several objects as one text of YAML documents. */
export function documents(objects: readonly object[]): string {
  return objects.map((object) => `---\n${JSON.stringify(object)}\n`).join('');
}
