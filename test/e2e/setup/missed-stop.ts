import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { TestCluster } from './test-cluster.js';

/** These send HAProxy one stop signal, which a reload discards. An upgrade cannot change that in their running Pods. */
const RELEASES_THAT_SIGNAL_ONCE = ['b392e9e', 'b192184', '2b0ffa6f', 'f4339e16'];

function hasNoStopAfterReload(log: string): boolean {
  return log.lastIndexOf('Reloading HAProxy') > log.lastIndexOf('Exiting Master process');
}

/**
 * Call this while only the release's Pods have run. The result lists the failures of containers, except the kill of
 * one of those Pods' HAProxy that missed its stop signal.
 */
export function watchContainerFailures(
  cluster: Pick<TestCluster, 'logs' | 'containerFailures'>,
  release: string,
): () => string {
  const oldProxyLogs = RELEASES_THAT_SIGNAL_ONCE.includes(release)
    ? readdirSync(cluster.logs).filter((file) => file.endsWith('_haproxy.log'))
    : [];

  return () => {
    const missedStops = oldProxyLogs
      .filter((file) => hasNoStopAfterReload(readFileSync(join(cluster.logs, file), 'utf8')))
      .map((file) => `${basename(file, '.log')} stopped with code 137`);
    const lines = cluster.containerFailures().split('\n');
    return lines.filter((line) => !missedStops.includes(line)).join('\n');
  };
}
