import { Script } from 'node:vm';
import { cpuTimeMs, hasUsedLimit, wallTimeFor } from '../../util/cpu-time.js';

/** The task was interrupted at an arbitrary point. */
export class TimedOut extends Error {
  override readonly name = 'TimedOut';
  readonly code = 'RENDER_TIMED_OUT';
}

declare global {
  var rendergateTask: (() => unknown) | undefined;
}

const script = new Script('rendergateTask()', { filename: 'rendergate-task' });

/** The `performance.now()` at which the innermost running task times out. */
let stopsAt: number | undefined;

/**
 * Runs a synchronous task, and throws TimedOut when its time is up, even in an endless loop or a backtracking regular
 * expression. V8 offers that only for a script (docs/internals/architecture.md#threads), and starts a thread each time, which takes
 * 0.1 to 0.3 ms. So if an enclosing task times out between `timeoutMs` and `latestMs`, that timeout is used, and the
 * enclosing call throws. An interrupted task does not run its `finally` blocks, so it must write only to state that is
 * dropped.
 */
export function runBounded<T>(task: () => T, timeoutMs: number | undefined, latestMs = timeoutMs): T {
  if (timeoutMs === undefined || isBounded(timeoutMs, latestMs)) return task();
  const bound = Math.max(1, Math.floor(timeoutMs));
  const outer = stopsAt;
  stopsAt = performance.now() + bound;
  globalThis.rendergateTask = task;
  try {
    return script.runInThisContext({ timeout: bound }) as T;
  } catch (error) {
    const { code } = error as { readonly code?: string };
    throw code === 'ERR_SCRIPT_EXECUTION_TIMEOUT' ? new TimedOut(`stopped after ${timeoutMs} ms`) : error;
  } finally {
    stopsAt = outer;
    globalThis.rendergateTask = undefined;
  }
}

/** Like `runBounded`, but the limit is CPU time: a task that a slow machine has held up starts again with more wall time. */
export function runWithinCpuTime<T>(task: () => T, limitMs: number, wallMs = limitMs): T {
  const cpuBefore = cpuTimeMs();
  try {
    return runBounded(task, wallMs);
  } catch (error) {
    const cpuMs = cpuTimeMs() - cpuBefore;
    if (!(error instanceof TimedOut) || hasUsedLimit(cpuMs, limitMs)) throw error;
    return runWithinCpuTime(task, limitMs, wallTimeFor(limitMs, cpuMs, wallMs));
  }
}

function isBounded(timeoutMs: number, latestMs: number | undefined): boolean {
  if (stopsAt === undefined || latestMs === undefined) return false;
  const leftMs = stopsAt - performance.now();
  return timeoutMs <= leftMs && leftMs <= latestMs;
}
