// Measures the CPU time of this process and all its descendants, on Linux.
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';

const TICKS_PER_SECOND = 100;
const SAMPLE_MS = 2_000;

/** Its parent, and the time of the process and of the children that it has waited for. See proc_pid_stat(5). */
function readProcess(pid) {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
    return [{ pid: Number(pid), parent: Number(fields[1]), ticks }];
  } catch {
    // It has ended meanwhile.
    return [];
  }
}

function secondsOfTree() {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(readProcess);
  const tree = processes.filter(({ pid }) => pid === process.pid);
  for (const { pid } of tree) tree.push(...processes.filter(({ parent }) => parent === pid));
  return tree.reduce((sum, { ticks }) => sum + ticks, 0) / TICKS_PER_SECOND;
}

/**
 * Returns a function that ends the measurement, and gives its seconds. A process that is killed together with its
 * parent takes its time out of the tree, so this adds up the increases between samples.
 */
export function startMeasuring() {
  let previous = secondsOfTree();
  let total = 0;
  const sample = () => {
    const current = secondsOfTree();
    total += Math.max(0, current - previous);
    previous = current;
  };
  const timer = setInterval(sample, SAMPLE_MS).unref();
  return () => {
    clearInterval(timer);
    sample();
    return total;
  };
}

/** Adds the cost of a test file to the file that RENDERGATE_CPU_LOG names, if it is set. */
export async function withCpuLog(testFile, run) {
  const log = process.env.RENDERGATE_CPU_LOG;
  if (!log || process.platform !== 'linux') return run();
  const stop = startMeasuring();
  try {
    return await run();
  } finally {
    appendFileSync(log, `${stop().toFixed(1).padStart(7)}  ${relative('', testFile)}\n`);
  }
}
