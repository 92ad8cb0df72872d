import { readdir, readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { until } from '../../test/support/until.js';

export interface Usage {
  /** User and system time, including that of children that have ended. */
  readonly cpuMs: number;
  /** Proportional set size. */
  readonly mib: number;
}

interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly cpuMs: number;
}

const TICK_MS = 10;
const IDLE_WINDOW_MS = 1_000;
const IDLE_CPU_SHARE = 0.1;

/** Of these processes and their descendants. `own` leaves out running checkers, which have process groups of their own. */
export async function usageOf(pids: readonly number[]): Promise<{ readonly own: Usage; readonly all: Usage }> {
  const processes = await allProcesses();
  const tree = processes.filter(({ pid }) => pids.includes(pid));
  if (tree.length < pids.length) throw new Error('a measured process has ended');
  const groups = tree.map(({ group }) => group);
  for (const { pid } of tree) tree.push(...processes.filter(({ parent }) => parent === pid));
  const measured = await Promise.all(tree.map(async (one) => ({ ...one, mib: await proportionalMiB(one.pid) })));
  return { own: total(measured.filter(({ group }) => groups.includes(group))), all: total(measured) };
}

export async function untilIdle(pids: readonly number[]): Promise<void> {
  const isIdle = async (): Promise<boolean> => {
    const before = (await usageOf(pids)).all.cpuMs;
    await setTimeout(IDLE_WINDOW_MS);
    return (await usageOf(pids)).all.cpuMs - before < IDLE_CPU_SHARE * IDLE_WINDOW_MS;
  };
  await until(isIdle, 300_000, 'an idle controller');
}

function total(usages: readonly Usage[]): Usage {
  return usages.reduce((sum, one) => ({ cpuMs: sum.cpuMs + one.cpuMs, mib: sum.mib + one.mib }), { cpuMs: 0, mib: 0 });
}

async function allProcesses(): Promise<Process[]> {
  const pids = (await readdir('/proc')).map(Number).filter(Number.isInteger);
  const stats = await Promise.all(pids.map((pid) => procFile(pid, 'stat')));
  return stats.filter(Boolean).map((stat) => {
    // The fields after the name, from the state on. See proc_pid_stat(5).
    const [, parent = 0, group = 0, ...rest] = stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number);
    const ticks = rest.slice(8, 12).reduce((sum, count) => sum + count, 0);
    return { pid: Number.parseInt(stat), parent, group, cpuMs: ticks * TICK_MS };
  });
}

async function proportionalMiB(pid: number): Promise<number> {
  return Number(/^Pss:\s+(\d+)/m.exec(await procFile(pid, 'smaps_rollup'))?.[1] ?? 0) / 1024;
}

/** Empty if the process has ended. */
function procFile(pid: number, name: string): Promise<string> {
  return readFile(`/proc/${pid}/${name}`, 'utf8').catch(() => '');
}
