import pino from 'pino';
import type { ConfigVerdict } from '../admission/config-review.js';
import type { Checker } from '../check/checker.js';
import type { RenderConfig } from '../config/render-config.js';
import { OfflineCluster } from '../manifests/offline-cluster.js';
import { type ReconcileReport, STAYS } from '../reconcile/coordinator.js';
import { unlessAborted } from '../util/limited-signal.js';
import { createRuntime } from './runtime.js';

/** Enough for any configuration without objects. */
const HEAP_MIB = 256;

/**
 * Renders a configuration without objects and runs the checker on the result. It reads no URL. Without `checker`, it runs the
 * configuration's own `check.command`.
 */
export async function checkConfig(
  config: RenderConfig,
  signal: AbortSignal,
  checker?: Checker,
): Promise<ConfigVerdict> {
  let end: (ending: ReconcileReport['result'] | Error) => void = () => undefined;
  const ended = new Promise<Parameters<typeof end>[0]>((resolve) => (end = resolve));
  const runtime = createRuntime({
    config: { ...config, http: undefined, render: { ...config.render, heapMiB: HEAP_MIB } },
    ...{ cluster: new OfflineCluster(), output: undefined, boundsCold: true, log: pino({ level: 'silent' }) },
    ...(checker === undefined ? {} : { checker }),
    onReconcile: ({ result }) => end(result),
    onThreadLost: (reason) => end(new Error(`its render thread ended: ${reason}`)),
  });
  try {
    runtime.coordinator.start();
    if (!(await unlessAborted(ended, signal))) return { kind: 'unchecked', message: 'it took too long' };
    const ending = await ended;
    if (ending instanceof Error) return { kind: 'unchecked', message: ending.message };
    return verdictOf(ending, runtime.coordinator.renderProblem?.replace(STAYS, ''), config);
  } finally {
    await runtime.close();
  }
}

function verdictOf(
  result: ReconcileReport['result'],
  problem: string | undefined,
  config: RenderConfig,
): ConfigVerdict {
  if (problem === undefined) return { kind: 'passed' };
  const message = problem.replace(', and the error cannot be traced to an object', '');
  // Objects may add the listeners, and URLs the missing values.
  const needsInputs = result === 'refused' ? message.includes('no section has a bind line') : config.http !== undefined;
  return { kind: result === 'unchecked' || needsInputs ? 'unchecked' : 'refused', message };
}
