import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import type { PodNetwork } from '../e2e/setup/node/network.js';

export const PROCESS_MODES = ['dead', 'frozen'] as const;
export type ProcessMode = (typeof PROCESS_MODES)[number];

export interface ProcessOptions {
  readonly network: PodNetwork;
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly logFile: string;
}

/** The processes of one container. Only `repair` restarts them, so a crash shows as a failure to recover. */
export class PodProcess {
  #child: ChildProcess;
  #mode: ProcessMode | undefined;

  constructor(private readonly options: ProcessOptions) {
    this.#child = this.#start();
  }

  fail(mode: ProcessMode): void {
    this.#mode = mode;
    this.#signal(mode === 'dead' ? 'SIGKILL' : 'SIGSTOP');
  }

  repair(): void {
    if (this.#mode === 'dead') this.#child = this.#start();
    if (this.#mode === 'frozen') this.#signal('SIGCONT');
    this.#mode = undefined;
  }

  /** Tells a crash, an endless loop and a wait for the disk apart. */
  get condition(): string {
    const { pid, exitCode, signalCode } = this.#child;
    const ending = exitCode ?? signalCode;
    if (ending !== null) return `ended with ${ending}`;
    const read = (file: string): string => readFileSync(`/proc/${pid}/task/${pid}/${file}`, 'utf8');
    return `is ${/^State:\s*(.*)/m.exec(read('status'))?.[1]} in ${read('wchan')}`;
  }

  #start(): ChildProcess {
    const { network, command, env, logFile } = this.options;
    const log = openSync(logFile, 'a');
    const child = spawn('nsenter', [`--net=${network.path}`, ...command], {
      env: { PATH: process.env['PATH'], ...env },
      stdio: ['ignore', log, log],
      detached: true,
    });
    closeSync(log);
    return child;
  }

  #signal(signal: NodeJS.Signals): void {
    if (this.#child.pid === undefined) throw new Error(`${this.options.command.join(' ')} did not start`);
    process.kill(-this.#child.pid, signal);
  }
}
