import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { Admission } from '../admission/admission.js';
import type { Checker, CheckLane, CheckOutcome } from '../check/checker.js';
import { CheckerHealth } from '../check/checker-health.js';
import { createHaproxyChecker, type HaproxyChecker } from '../check/haproxy-checker.js';
import { createRemoteChecker } from '../check/remote/remote-runner.js';
import { type PlannedCheck, ScopePolicy } from '../check/scope-policy.js';
import { VerdictCache } from '../check/verdict-cache.js';
import type { Cluster } from '../cluster/cluster.js';
import type { RenderConfig } from '../config/render-config.js';
import { Audit, type AuditOptions } from '../reconcile/audit.js';
import { Coordinator, type ReconcileReport, STAYS } from '../reconcile/coordinator.js';
import { ReconcileChecker } from '../reconcile/reconcile-checker.js';
import type { OutcomeSink } from '../reconcile/outcome.js';
import type { Fallback } from '../dataplane/fallback/fallback.js';
import { type PublishTarget, withTargets } from '../dataplane/publish/publish-targets.js';
import { createPublisher, type Publisher } from '../dataplane/publish/publish-directory.js';
import type { Reloader } from '../dataplane/reload/reload.js';
import type { Applier, ApplyReport } from '../reconcile/rollout/applier.js';
import { type QuarantineRecord, verdictIn } from '../render/protocol/objects.js';
import type { ApiServerReader } from '../http/cluster-keys.js';
import { HttpInputs, type UrlBounds } from '../http/http-inputs.js';
import type { PersistentStore } from '../http/persistent-contents.js';
import { RenderHost, type StartThread } from '../render/host/render-host.js';
import { answerNeeds, type AnswerSources } from './answer-needs.js';
import { quarantineBeside, quarantineInMemory, type QuarantineStore } from './quarantine-store.js';

export interface RuntimeOptions {
  readonly config: RenderConfig;
  readonly cluster: Pick<Cluster, 'objects' | 'absent' | 'read'> & Partial<Pick<Cluster, 'problems'>>;
  /** Output directory; undefined for commands that publish nothing. */
  readonly output: string | undefined;
  /** Further places that accepted configurations are published to. */
  readonly publishTo?: readonly PublishTarget[];
  /** Replaces the publisher of the output directory. */
  readonly directory?: Publisher | undefined;
  /** Keeps the last fully checked output for proxies that start. */
  readonly fallback?: Pick<Fallback, 'save' | 'clear'> | undefined;
  readonly isVerifiedElsewhere?: AuditOptions['isVerifiedElsewhere'];
  /** Updates HAProxy after each publication. */
  readonly reloader?: Reloader | undefined;
  /** Applies rendered resources to the cluster. */
  readonly applier?: Applier | undefined;
  readonly onApply?: (report: ApplyReport) => void;
  /** Receives the outcome of each reconcile, for statuses and Events. */
  readonly outcome?: OutcomeSink;
  /** Where quarantined objects are kept; by default beside the output. */
  readonly quarantine?: QuarantineStore | undefined;
  readonly log: Logger;
  /** Unix socket of a `rendergate checker`. Without it, checks run in child processes. */
  readonly checkerSocket?: string | undefined;
  /** Directory of the files with credentials that `spec.http.origins` names. */
  readonly credentials?: string | undefined;
  /** Fetches the keys of the cluster's service accounts. */
  readonly apiServer?: ApiServerReader | undefined;
  /** Called with the result of each fetch. */
  readonly onFetch?: ((result: 'text' | 'none' | 'unchanged' | 'failed') => void) | undefined;
  /** Keeps the contents of persistent URLs for later processes. */
  readonly urlStore?: PersistentStore | undefined;
  /** Overrides the limits on the URLs that templates read. */
  readonly urlBounds?: Partial<UrlBounds> | undefined;
  /** Replaces the HTTP client that answers `http.fetch`. */
  readonly urls?: AnswerSources['inputs'];
  /** Texts by URL, for which no request is made. */
  readonly assumedUrls?: AnswerSources['assumed'];
  /** Replaces the configured checker. The runtime closes it. */
  readonly checker?: Checker;
  /** Replaces the start of a new render thread. */
  readonly startThread?: StartThread | undefined;
  /** The coordinator publishes only during the terms passed to `lead`. */
  readonly isElected?: boolean;
  /** Whether another configuration answers the reviews. */
  readonly isOnTrial?: () => boolean;
  /** Cold renders and their checks have a timeout too, and there is no audit. */
  readonly boundsCold?: boolean;
  readonly onCheck?: (lane: CheckLane, outcome: CheckOutcome, plan?: PlannedCheck) => void;
  readonly onReconcile?: (report: ReconcileReport) => void;
  /** The render thread was lost at this instance (`backends of ingresses shop/web`, or empty) and is replaced. */
  readonly onThreadLost?: (reason: string, instance: string) => void;
}

/** The render thread, checker, reconcile loop and admission of one configuration. The server and every tool use it. */
export interface Runtime {
  readonly host: RenderHost;
  readonly coordinator: Coordinator;
  readonly admission: Admission;
  /** Undefined in offline commands. */
  readonly audit: Audit | undefined;
  readonly checker: Checker;
  readonly checkerHealth: Pick<CheckerHealth, 'isFailing'>;
  /** Undefined if the configuration fetches no URL. */
  readonly inputs: Pick<HttpInputs, 'staleSeconds'> | undefined;
  /** Another Admission on the same render thread, without cached verdicts or any memory of earlier reviews. */
  isolatedAdmission(): Admission;
  close(): Promise<void>;
}

const AFTER_LOSS = {
  effect: 'a new thread starts with a full render; reviews wait for it',
  fix: 'if it happens again, raise render.heap and the memory of the container',
};

export function createRuntime(options: RuntimeOptions): Runtime {
  const { config, cluster, output, log } = options;
  // Steps that can throw come first, while there is nothing to close.
  const isBeside = options.quarantine === undefined && output !== undefined;
  const state = isBeside ? quarantineBeside(output, log) : quarantineInMemory(options.quarantine);
  const inputs = options.urls === undefined ? openInputs(options, () => coordinator) : undefined;
  const host = new RenderHost({
    config,
    startThread: options.startThread,
    onContents: (verdicts) => inputs?.settled(verdicts),
    objects: () => cluster.objects(),
    absent: () => cluster.absent,
    provide: (needs, signal) =>
      answerNeeds(needs, { cluster, inputs: options.urls ?? inputs, assumed: options.assumedUrls }, signal),
    quarantine: state.read,
    onRetries: () => coordinator.retryQuarantined(),
    onRestart: ({ reason, progress: { instance }, reconciling }) => {
      log.error({ reason, instance, ...AFTER_LOSS }, 'render thread lost');
      coordinator.threadLost(reconciling);
      options.onThreadLost?.(reason, instance);
    },
  });
  const checker = options.checker ?? openChecker({ ...options, startsAhead: options.output !== undefined });
  const checkerHealth = new CheckerHealth();
  const observed = observedChecker(checker, checkerHealth, options);
  const verdicts = new VerdictCache();
  const policy: ScopePolicy = new ScopePolicy(host, checker, () => audit?.checkerChanged());
  const audit =
    options.boundsCold === true
      ? undefined
      : new Audit({
          host,
          checker: observed,
          verdicts,
          policy,
          log,
          timeoutMs: config.check.timeoutMs,
          fallback: options.fallback,
          isVerifiedElsewhere: options.isVerifiedElsewhere,
          onFailed: () => coordinator.inputsChanged(),
        });
  const { timeoutMs, concurrency } = config.check;
  const reconcileChecker =
    options.boundsCold === true
      ? undefined
      : new ReconcileChecker({ checker: observed, host, timeoutMs, concurrency, log });
  const createAdmission = (verdicts: VerdictCache): Admission =>
    new Admission({
      policy,
      config,
      host,
      checker: observed,
      verdicts,
      fullCheckTimeoutMs: () => reconcileChecker?.timeoutMs,
      renderProblem: () => coordinator.renderProblem?.replace(STAYS, ''),
      unlisted: () => (coordinator.isStarted ? [] : (cluster.problems ?? [])),
      onInternalError: (text) => log.error({ text }, 'review failed with an internal error'),
    });
  const admission = createAdmission(verdicts);
  const coordinator: Coordinator = new Coordinator({
    policy,
    audit,
    host,
    checker: reconcileChecker ?? observed,
    verdicts,
    settings: config.render,
    publisher:
      output === undefined
        ? undefined
        : withTargets(options.directory ?? createPublisher({ directory: output, log }), options.publishTo ?? []),
    reloader: options.reloader,
    applier: options.applier,
    onApply: options.onApply,
    resyncMs: config.apply.resyncMs,
    restored: state.read()?.entries.filter(mayBeRetried) ?? [],
    isElected: options.isElected === true,
    isOnTrial: options.isOnTrial,
    boundsCold: options.boundsCold,
    ...(options.outcome === undefined ? {} : { outcome: options.outcome }),
    saveQuarantine: state.write,
    log,
    onChange: (changes, revision, relist) => admission.backlog.add(changes, revision, relist),
    onAccepted: (revision) => {
      admission.ledger.accepted(revision);
      admission.backlog.accepted(revision);
    },
    ...(options.onReconcile === undefined ? {} : { onReport: options.onReconcile }),
  });
  return {
    host,
    coordinator,
    admission,
    audit,
    checker,
    checkerHealth,
    inputs,
    isolatedAdmission: () => createAdmission(new VerdictCache()),
    close: () => {
      admission.close();
      return closeAll(coordinator, host, checker, inputs);
    },
  };
}

/** The HTTP client of templates. Undefined if the configuration allows no URL. */
function openInputs(
  {
    config: { http: settings },
    credentials = '',
    apiServer,
    log,
    onFetch,
    urlBounds: bounds,
    urlStore,
    isOnTrial,
  }: RuntimeOptions,
  coordinator: () => Coordinator,
): HttpInputs | undefined {
  if (settings === undefined) return undefined;
  const store: PersistentStore | undefined = urlStore && {
    read: () => urlStore.read(),
    // A configuration on trial may lack URLs that the one in use needs.
    write: (value) => (isOnTrial?.() === true ? undefined : urlStore.write(value)),
  };
  return new HttpInputs({
    settings,
    credentials,
    apiServer,
    log,
    onFetch,
    bounds,
    store,
    onChange: (answers) => coordinator().supply(answers),
    holds: (key) => coordinator().holdsContent(key),
  });
}

export function openChecker({
  config: { check: settings },
  checkerSocket: socket,
  log,
  startsAhead = false,
}: Pick<RuntimeOptions, 'config' | 'checkerSocket' | 'log'> & { readonly startsAhead?: boolean }): Checker {
  if (socket !== undefined) return createRemoteChecker({ settings, socket, log });
  return createHaproxyChecker({ settings, startsAhead, log: (message, fields) => log.warn(fields, message) });
}

function observedChecker(checker: Checker, health: CheckerHealth, { onCheck }: RuntimeOptions): Checker {
  return {
    get identity() {
      return checker.identity;
    },
    get problem() {
      return checker.problem;
    },
    probeVersion: async () => checker.probeVersion?.(),
    async check(request) {
      const outcome = await checker.check(request);
      health.record(request, outcome);
      onCheck?.(request.lane, outcome, request.plan);
      return outcome;
    },
  };
}

/**
 * An object that killed a render thread would do so again, and what it read is unknown, so it stays in quarantine until
 * it changes. Objects that the checker refused are retried in the background instead.
 */
function mayBeRetried(record: QuarantineRecord): boolean {
  return verdictIn(record) === undefined && !record.faults.some((fault) => fault.startsWith('thread '));
}

/** A cancelled render normally stops at its next instance, well within this time. */
const STOP_MS = 2_000;

async function closeAll(
  coordinator: Coordinator,
  host: RenderHost,
  checker: Checker,
  inputs: HttpInputs | undefined,
): Promise<void> {
  const stopped = coordinator.close();
  // An endless template ignores cancellation. Closing the host ends its render.
  await Promise.race([stopped, delay(STOP_MS, undefined, { ref: false })]);
  await host.close();
  await inputs?.close();
  await stopped;
  if ('close' in checker) await (checker as HaproxyChecker).close();
}
