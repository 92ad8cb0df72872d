// CPU time and memory of process trees, from /proc.
import { readdirSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';

export interface Memory {
  /** Proportional set size. */
  readonly mib: number;
  /** The part of it that no file backs. */
  readonly anonymousMib: number;
}

export interface Process {
  readonly pid: number;
  readonly name: string;
  readonly parent: number;
  readonly ownCpuMs: number;
  /** Of the children that have ended. */
  readonly childrenCpuMs: number;
  /** Since the machine started. */
  readonly startedMs: number;
}

const TICK_MS = 10;
const IDLE_WINDOW_MS = 1_000;
const IDLE_STEPS = 4;
const IDLE_CPU_SHARE = 0.1;
const IDLE_LIMIT_MS = 300_000;

/** User and system time of these processes and their descendants, including those that have ended. */
export function cpuMsOf(pids: readonly number[]): number {
  return sum(treeOf(pids).map((one) => preciseCpuMs(one) + one.childrenCpuMs));
}

/** Of these processes and their descendants. Reading it holds them up. */
export async function memoryOf(pids: readonly number[]): Promise<Memory> {
  const rollups = await Promise.all(
    treeOf(pids).map(({ pid }) => readFile(`/proc/${pid}/smaps_rollup`, 'utf8').catch(() => '')),
  );
  const mibOf = (field: RegExp): number => sum(rollups.map((text) => Number(field.exec(text)?.[1] ?? 0))) / 1024;
  return { mib: mibOf(/^Pss:\s+(\d+)/m), anonymousMib: mibOf(/^Pss_Anon:\s+(\d+)/m) };
}

export async function untilIdle(pids: readonly number[]): Promise<void> {
  const deadline = performance.now() + IDLE_LIMIT_MS;
  const earlier: number[] = [];
  while (performance.now() < deadline) {
    const cpuMs = cpuMsOf(pids);
    if (cpuMs - (earlier.at(-IDLE_STEPS) ?? -Infinity) < IDLE_CPU_SHARE * IDLE_WINDOW_MS) return;
    earlier.push(cpuMs);
    await setTimeout(IDLE_WINDOW_MS / IDLE_STEPS);
  }
  throw new Error(`the controller was not idle within ${IDLE_LIMIT_MS} ms`);
}

export function ageMsOf({ startedMs }: Process): number {
  return 1000 * Number.parseFloat(readFileSync('/proc/uptime', 'utf8')) - startedMs;
}

export function allProcesses(): Process[] {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  const stats = pids.map((pid) => procFile(pid, 'stat'));
  return stats.filter(Boolean).map(processOf);
}

function processOf(stat: string): Process {
  const nameEnd = stat.lastIndexOf(')');
  const afterName = stat.slice(nameEnd + 2).split(' ');
  // As proc_pid_stat(5) numbers them.
  const field = (number: number): number => Number(afterName[number - 3]);
  return {
    pid: Number.parseInt(stat),
    name: stat.slice(stat.indexOf('(') + 1, nameEnd),
    parent: field(4),
    ownCpuMs: (field(14) + field(15)) * TICK_MS,
    childrenCpuMs: (field(16) + field(17)) * TICK_MS,
    startedMs: field(22) * TICK_MS,
  };
}

function treeOf(pids: readonly number[]): Process[] {
  const processes = allProcesses();
  const tree = processes.filter(({ pid }) => pids.includes(pid));
  if (tree.length < pids.length) throw new Error('a measured process has ended');
  for (const { pid } of tree) tree.push(...processes.filter(({ parent }) => parent === pid));
  return tree;
}

/** The scheduler counts nanoseconds, but forgets a thread that has ended. The count in ticks keeps it. */
function preciseCpuMs({ pid, ownCpuMs }: Process): number {
  const nanoseconds = threadsOf(pid).map((thread) => Number(procFile(pid, `task/${thread}/schedstat`).split(' ')[0]));
  return Math.max(ownCpuMs, sum(nanoseconds) / 1e6);
}

/** Empty if the process has ended. */
function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch {
    return [];
  }
}

/** Empty if the process has ended. */
function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
