import type { ReviewRecord } from '../../admission/review-record.js';
import { Webhook } from '../../admission/webhook.js';
import { DEFAULT_BODY_BYTES } from '../../config/schema/schema.js';
import { webhookOf } from '../../install/webhook-rules.js';
import { type ClientCheck, loadClientCa, watchClientCa } from '../../server/client-certificates.js';
import { type RunningServer, startServer } from '../../server/https-server.js';
import { ownNamespace } from '../../util/own-namespace.js';
import { UsageError } from '../../util/usage-error.js';
import { configCheck } from '../config-check.js';
import type { FollowedConfig } from '../iterations/followed-config.js';
import { parseCheckedObject } from '../load.js';
import { mountedConfig } from '../mounted-config.js';
import { LIVE, readyChecks, type ReadyParts } from '../ready-checks.js';
import { StepAside } from '../step-aside.js';
import { followedName } from './open-iterations.js';
import type { Replica } from './open-replica.js';
import type { ReconcileFlags } from './start-reconciling.js';

export interface ListenFlags extends ReconcileFlags {
  /** File with the CAs of callers. If it is set, /validate requires a client certificate. */
  readonly clientCa?: string;
  /** The common names that may call. */
  readonly clientName?: readonly string[];
}

interface ListenParts extends Replica {
  readonly iterations: FollowedConfig;
  readonly clients: ClientCheck | undefined;
  readonly onReview?: ((record: ReviewRecord) => void) | undefined;
}

/** Reviews in flight at SIGTERM get this long; the API server's own limit is 30 s. */
const DRAIN_MS = 30_000;

/** Throws UsageError for conflicting flags, and CertificateError for an unusable file. */
export function clientCheck({ clientCa: file, clientName: names = [] }: ListenFlags): ClientCheck | undefined {
  if (file === undefined && names.length > 0) throw new UsageError('--client-name needs --client-ca');
  return file === undefined ? undefined : { ca: loadClientCa(file), names };
}

/** Waits for a certificate, and serves reviews over HTTPS. `caFile` is set for the development certificate. */
export async function startListening(
  flags: ListenFlags,
  parts: ListenParts,
): Promise<{ server: RunningServer; caFile: string | undefined }> {
  const { opened, iterations, leaderTasks, ownTls, clients, siblings, health, metrics, log } = parts;
  const tls = ownTls ?? { ...(await leaderTasks.ready), caFile: undefined };
  const webhook = openWebhook(flags, parts);
  const readyParts = (): ReadyParts | undefined =>
    iterations.current && { ...iterations.current.runtime, cluster: iterations.current.cluster, siblings };
  const ready = [...iterations.checks, ...readyChecks(readyParts), ...leaderTasks.checks];
  const server = await startServer({
    host: flags.host,
    port: flags.port,
    health,
    tls,
    clients,
    get maxBodyBytes() {
      return iterations.current?.config.admission.maxBodyBytes ?? DEFAULT_BODY_BYTES;
    },
    review: (call) => webhook.handle(call),
    live: LIVE,
    ready,
    metrics,
    log,
    drainMs: DRAIN_MS,
  });
  opened.server = server;
  opened.parts.defer(() => server.close());
  leaderTasks.canReview = () => iterations.current?.runtime.host.rooted === true;
  leaderTasks.onPair = (pair) => server.setTls(pair);
  // The certificate may have changed while the server started.
  if (leaderTasks.certificate?.pair !== undefined) server.setTls(leaderTasks.certificate.pair);
  if (ownTls !== undefined) opened.watch(ownTls.follow(server));
  if (flags.clientCa !== undefined && clients !== undefined)
    opened.watch(watchClientCa(flags.clientCa, (ca) => server.setClientCa(ca), log, { served: clients.ca }));
  if (siblings !== undefined || flags.leaderElect === true)
    opened.watch(
      new StepAside({ partsInUse: () => iterations.current?.runtime, ready, siblings, drain: health.drain, log }),
    );
  return { server, caFile: tls.caFile };
}

function openWebhook(
  flags: ListenFlags,
  { iterations, clients, policies, reviews, onReview, log }: ListenParts,
): Webhook {
  const namespace = ownNamespace(flags.namespace);
  return new Webhook({
    parse: parseCheckedObject,
    followed: followedName(flags),
    mounted: flags.renderConfig === undefined ? mountedConfig(flags.config, namespace) : undefined,
    check: configCheck({
      inUse: () => {
        const { current } = iterations;
        return current?.runtime.host.rooted === true
          ? { config: current.config, checker: current.runtime.checker }
          : undefined;
      },
      trustsCallers: clients !== undefined,
      checkerSocket: flags.checkerSocket,
      log,
    }),
    admissionInUse: () => iterations.current?.runtime.admission,
    whyNone: () => iterations.whyNone,
    registration: flags.webhookConfiguration,
    failsOpen: (request) => {
      const { ownNames = {}, config } = iterations.current ?? {};
      return policies.ignores(webhookOf(request, namespace, ownNames, config?.watchedResources));
    },
    onReview: (record) => {
      onReview?.(record);
      reviews.add(record);
    },
  });
}
