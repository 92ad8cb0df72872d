import pino from 'pino';
import type { ConfigVerdict } from '../admission/config-review.js';
import type { Checker } from '../check/checker.js';
import type { RenderConfig } from '../config/render-config.js';
import { timeAdvice } from '../haproxy/time-advice.js';
import { OfflineCluster } from '../manifests/offline-cluster.js';
import { type ReconcileReport, STAYS } from '../reconcile/coordinator.js';
import { unlessAborted } from '../util/limited-signal.js';
import { NO_CONTENT } from '../store/http-store.js';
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
  let lacksContent = false;
  const runtime = createRuntime({
    config: { ...config, render: { ...config.render, heapMiB: HEAP_MIB } },
    cluster: new OfflineCluster(),
    output: undefined,
    boundsCold: true,
    log: pino({ level: 'silent' }),
    urls: {
      provide(needs) {
        // Templates have to do without a persistent URL that does not answer.
        lacksContent ||= needs.some(({ isPersistent }) => isPersistent !== true);
        return Promise.resolve(needs.map(({ key }) => ({ kind: 'http', key, content: NO_CONTENT })));
      },
    },
    ...(checker === undefined ? {} : { checker }),
    onReconcile: ({ result }) => end(result),
    onThreadLost: (reason) => end(new Error(`its render thread ended: ${reason}`)),
  });
  try {
    runtime.coordinator.start();
    if (!(await unlessAborted(ended, signal))) return { kind: 'unchecked', message: 'it took too long' };
    const ending = await ended;
    if (ending instanceof Error) return { kind: 'unchecked', message: ending.message };
    return verdictOf(ending, runtime.coordinator.renderProblem?.replace(STAYS, ''), lacksContent);
  } finally {
    await runtime.close();
  }
}

function verdictOf(
  result: ReconcileReport['result'],
  problem: string | undefined,
  lacksContent: boolean,
): ConfigVerdict {
  if (problem === undefined)
    return lacksContent
      ? { kind: 'unchecked', message: 'it reads a URL, which a review does not fetch' }
      : { kind: 'passed' };
  const cause = problem.replace(', and the error cannot be traced to an object', '');
  const advice = timeAdvice(cause);
  const message = advice === undefined ? cause : `${cause}; ${advice}`;
  // Objects may add the listeners, and URLs the missing values.
  const needsInputs = lacksContent || (result === 'refused' && message.includes('no section has a bind line'));
  return { kind: result === 'unchecked' || needsInputs ? 'unchecked' : 'refused', message };
}
