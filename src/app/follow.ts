import pino, { type Logger } from 'pino';
import type { FollowerReport } from '../dataplane/follow/followers.js';
import type { OccurrenceFile, OccurrenceIndex } from '../dataplane/publish/published-occurrence.js';
import { publicationOf } from '../dataplane/publish/publication.js';
import { createPublisher } from '../dataplane/publish/publish-directory.js';
import { ReloadLoop } from '../dataplane/reload/reload-loop.js';
import type { HealthResult } from '../server/contract.js';
import { startHealthServer } from '../server/https-server.js';
import { createMetrics } from '../server/metrics.js';
import { installShutdown } from '../server/shutdown.js';
import { apiClient } from './startup/open-cluster.js';
import { openFolder } from './startup/open-folder.js';
import { orClose } from '../util/or-close.js';
import { openReloader, type ReloadFlags } from './startup/open-reloader.js';
import { ownNamespace } from '../util/own-namespace.js';

export interface FollowOptions extends ReloadFlags {
  readonly namespace?: string;
  readonly secret: string;
  readonly once: boolean;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly apiTimeout?: number;
  readonly host?: string;
  readonly healthPort: number;
  readonly logLevel: string;
}

/** Beside a HAProxy: keeps its directory at the occurrence that the leader published. */
export async function follow(options: FollowOptions): Promise<void> {
  openFolder('--output', options.output);
  const log = pino({ level: options.logLevel, base: null });
  const { OccurrenceFollower } = await import('../dataplane/follow/occurrence-follower.js');
  const { secret, once } = options;
  const namespace = ownNamespace(options.namespace);
  let version: string | undefined;
  const reloader = openReloader(options, log, (running) => (version = running));
  const client = await apiClient(options);
  const closing = new AbortController();
  const reloads = reloader === undefined ? undefined : new ReloadLoop(reloader, log);
  const publish = taker(options, () => reloads?.reload(closing.signal), log);
  let isTaking = false;
  const take = async (...given: Parameters<typeof publish>): Promise<void> => {
    isTaking = true;
    await publish(...given).finally(() => (isTaking = false));
  };
  const follower = new OccurrenceFollower({ client, namespace, secret, log, take });
  const close = async (): Promise<void> => {
    closing.abort();
    reloads?.reset();
    await follower.close();
    await client.close();
  };
  follower.start();
  log.info({ secret: `${namespace}/${secret}`, output: options.output, server: client.server }, 'following');
  if (once) return follower.taken.then(close);
  const problem = (): string | undefined => follower.problem ?? reloads?.problem;
  const check = (): HealthResult => readiness(follower.running, problem());
  const metrics = createMetrics();
  metrics.addCondition('rendergate_proxy_stale', () => problem() !== undefined);
  const health = await orClose({ close }, () =>
    startHealthServer({
      host: options.host,
      healthPort: options.healthPort,
      live: [{ name: 'ping', check: () => ({ ok: true }) }],
      ready: [{ name: 'configuration', check }],
      // While HAProxy is given another, nobody knows which it runs.
      occurrence: () => (isTaking ? {} : { ...report(follower.running, reloads?.problem), version }),
      metrics,
      log,
    }),
  );
  log.info({ host: options.host, healthPort: health.healthPort }, 'listening');
  const ended = async (): Promise<void> => void (await Promise.all([health.close(), close()]));
  installShutdown({ startDraining: () => health.drain.start(), propagationMs: 0, close: ended }, log);
}

function taker(options: FollowOptions, reload: () => Promise<void> | undefined, log: Logger) {
  const publisher = createPublisher({ directory: options.output, log });
  return async (files: readonly OccurrenceFile[], { occurrence }: OccurrenceIndex): Promise<void> => {
    const { path } = await publisher.publish(publicationOf(files), occurrence);
    log.debug({ path }, 'written');
    await reload();
  };
}

/** That the API server is away, say, is no reason why HAProxy would not run what it has: only a reload's problem counts. */
function report(running: OccurrenceIndex | undefined, problem: string | undefined): FollowerReport {
  return { occurrence: running?.occurrence, digest: running?.digest, problem };
}

/** Ready while HAProxy has a configuration: an old one serves better than none. */
function readiness(running: OccurrenceIndex | undefined, problem: string | undefined): HealthResult {
  if (running === undefined) return { ok: false, reason: problem ?? 'loading the first published configuration' };
  const inForce = `${running.occurrence} (${running.digest.slice(0, 16)})`;
  return { ok: true, note: problem === undefined ? inForce : `${inForce}; ${problem}` };
}
