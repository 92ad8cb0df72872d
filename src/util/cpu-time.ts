/** Work has had its time limit once it has used this share of it on a CPU. */
const FULL_SHARE = 0.9;
const HEADROOM = 1.25;
const MAX_STRETCH = 4;

/** The CPU time of this thread, which stands still while the process is paused or waits for a CPU. */
export function cpuTimeMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** Whether work that timed out is slow by itself. Otherwise the machine was. */
export function hasUsedLimit(cpuMs: number, limitMs: number): boolean {
  return cpuMs >= limitMs * FULL_SHARE;
}

/** The wall time in which work gets `limitMs` of CPU time, if it has got `cpuMs` in `wallMs`. */
export function wallTimeFor(limitMs: number, cpuMs: number, wallMs: number): number {
  return wallMs * Math.min(MAX_STRETCH, (HEADROOM * limitMs) / cpuMs);
}
