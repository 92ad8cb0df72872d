import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLI } from '../../test/support/project.js';
import { makeScratch, type Scratch } from '../../test/support/scratch.js';
import { type ServeOptions, type ServeProcess, startServe } from '../../test/support/server.js';
import { until } from '../../test/support/until.js';
import { bareCheckMs } from '../counted-checker.js';
import type { Manifest } from '../data.js';

const START_LIMIT_MS = 900_000;
const OBJECTS_PER_FILE = 40;

export interface Server extends ServeProcess {
  /** From the start of the process to its first publication. */
  readonly startMs: number;
}

const directories: Scratch[] = [];
process.once('exit', () => directories.forEach((directory) => directory.remove()));

export function temporaryDirectory(): Scratch {
  const scratch = makeScratch('rg-bench-');
  directories.push(scratch);
  return scratch;
}

/** Runs the built `rendergate serve` until this process exits. */
export async function serve(options: Omit<ServeOptions, 'output'>): Promise<Server> {
  const started = performance.now();
  const args = ['--host', '127.0.0.1', ...(options.args ?? [])];
  const server = await startServe({ ...options, args, output: temporaryDirectory().path });
  process.prependOnceListener('exit', () => server.kill());
  await until(() => existsSync(server.current), START_LIMIT_MS, 'the first publication');
  return { ...server, startMs: performance.now() - started };
}

/** Runs `rendergate checker` until this process exits, and returns its socket. */
export async function startChecker(cli: string = CLI): Promise<string> {
  const socket = join(temporaryDirectory().path, 'checker.sock');
  const child = spawn(process.execPath, [cli, 'checker', '--socket', socket], { stdio: ['ignore', 'ignore', 2] });
  process.prependOnceListener('exit', () => child.kill('SIGKILL'));
  await until(() => existsSync(socket), 30_000, "the checker's socket");
  return socket;
}

/** Writes a RenderConfig that extends the shipped one, and returns its path. */
export function configWith(settings: object): string {
  const path = join(temporaryDirectory().path, 'rendergate.yaml');
  const spec = { extends: 'shipped', ...settings };
  writeFileSync(path, JSON.stringify({ apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', spec }));
  return path;
}

export function manifestDirectory(objects: readonly Manifest[]): string {
  const { path } = temporaryDirectory();
  for (let at = 0; at < objects.length; at += OBJECTS_PER_FILE) {
    const items = objects.slice(at, at + OBJECTS_PER_FILE);
    writeFileSync(join(path, `${at}.json`), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }
  return path;
}

/** The faster of two runs, because the first can compete with the server's start and would flatter every ratio. */
export function fastestFullCheckMs(directory: string): number {
  return Math.min(bareCheckMs(directory), bareCheckMs(directory));
}

export function peakResidentMiB(pid: number): number {
  return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}
