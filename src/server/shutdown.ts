import type { Logger } from 'pino';

export interface ShutdownSteps {
  /** Makes readiness fail, while requests are still served. */
  startDraining(): void;
  /**
   * How long to keep serving after that, until every node has removed this replica from its Service. 0 if there is no
   * load balancing.
   */
  readonly propagationMs: number;
  /** Waits for the requests in flight, and then stops everything. */
  close(): Promise<void>;
}

const SIGNALS = { SIGTERM: 15, SIGINT: 2 } as const;
type Signal = keyof typeof SIGNALS;

/**
 * Exits on SIGTERM or SIGINT until `installShutdown` takes over. Process 1 of a container ignores signals that it does
 * not handle, so a Pod that waits for its first configuration would otherwise use its whole grace period.
 */
export function endAtSignals(): void {
  for (const signal of ['SIGTERM', 'SIGINT'] as const)
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(128 + SIGNALS[signal]);
    });
}

/**
 * Shuts down gracefully on SIGTERM or SIGINT: fails readiness, serves for the propagation time, drains, and exits with
 * 0, or with 1 if `close` rejects. A second signal exits at once with 128 plus its number.
 */
export function installShutdown(steps: ShutdownSteps, log: Logger): void {
  let begun = false;
  const onSignal = (signal: Signal): void => {
    if (begun) {
      log.warn({ signal }, 'second signal: exiting at once');
      process.exit(128 + SIGNALS[signal]);
    }
    begun = true;
    log.info({ signal, propagationMs: steps.propagationMs }, 'shutting down: not ready any more, still serving');
    void shutDown(steps, log).then((code) => process.exit(code));
  };
  process.on('SIGTERM', onSignal);
  process.on('SIGINT', onSignal);
}

/** Returns the exit code. Never rejects. */
async function shutDown(steps: ShutdownSteps, log: Logger): Promise<0 | 1> {
  try {
    steps.startDraining();
    await new Promise((resolve) => setTimeout(resolve, steps.propagationMs));
    await steps.close();
    log.info('drained');
    return 0;
  } catch (error) {
    log.error({ err: error }, 'shutdown failed');
    return 1;
  }
}
