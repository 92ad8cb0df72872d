import pino from 'pino';
import { Admission } from '../../admission/admission.js';
import type { Judgement } from '../../admission/decision.js';
import { createRuntime, type Runtime } from '../../app/runtime.js';
import { ScopePolicy } from '../../check/scope-policy.js';
import { VerdictCache } from '../../check/verdict-cache.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { OfflineCluster } from '../../input/offline-cluster.js';
import { singleLine } from '../../input/summary.js';
import type { Rendered } from '../../reconcile/settle.js';
import { objectLabel } from '../../render/protocol/keys.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { UsageError } from '../../util/usage-error.js';
import { problemOf } from '../offline/offline.js';
import type { Sample } from './report.js';

/** A slow check is a result to report. Renders keep their configured timeouts. */
const CHECK_TIMEOUT_MS = 30 * 60_000;

/** Runs the server's render thread, checker and admission one timed step at a time. Publishes nothing. */
export class Driver {
  readonly runtime: Runtime;
  readonly #signal = new AbortController().signal;
  #fullCheck: Sample | undefined;

  constructor(
    private readonly config: RenderConfig,
    private readonly cluster: OfflineCluster,
    credentials: string | undefined,
  ) {
    this.runtime = createRuntime({
      config: { ...config, check: { ...config.check, timeoutMs: CHECK_TIMEOUT_MS } },
      cluster,
      credentials,
      output: undefined,
      log: pino({ enabled: false }),
      boundsCold: true,
      onCheck: (_lane, { kind, durationMs }, plan) => {
        if (kind === 'passed' && (plan?.scope ?? 'full') === 'full') this.#fullCheck = { ms: durationMs };
      },
      // The coordinator would otherwise start over without end.
      onThreadLost: () => void this.runtime.coordinator.close(),
    });
  }

  async render(changes: readonly ObjectChange[] = []): Promise<Rendered & Sample> {
    const { host } = this.runtime;
    this.cluster.apply(changes);
    const started = performance.now();
    if (changes.length > 0) await host.request('store', { changes });
    const reply = await host.reconcile({ timeoutMs: this.config.render.timeoutMs, boundsCold: true }, this.#signal);
    if (reply.kind === 'rendered') return { ...reply, ms: performance.now() - started };
    throw notMeasured(reply.kind === 'stopped' ? reply.message : reply.faults.map(({ reason }) => reason).join('; '));
  }

  /** Renders the changes and makes the result the base of the next step. */
  async apply(changes: readonly ObjectChange[]): Promise<Rendered & Sample> {
    const rendered = await this.render(changes);
    await this.runtime.host.accept(rendered.render);
    this.runtime.host.tell('release', { render: rendered.render });
    return rendered;
  }

  /** Checks the first render and quarantines faulty objects, as the server does at startup. */
  async checkInFull(): Promise<readonly Sample[]> {
    const { coordinator, host } = this.runtime;
    coordinator.start();
    await coordinator.settled();
    if (!host.rooted) throw notMeasured(problemOf(coordinator) ?? 'the render thread was lost; raise render.heap');
    await coordinator.close();
    return this.#fullCheck === undefined ? [] : [this.#fullCheck];
  }

  /** Reviews the creation of an object. The verdict cache is empty, so the checker runs every time. */
  async review(change: ObjectChange): Promise<Judgement & Sample> {
    const { host, checker } = this.runtime;
    const { alias, namespace, name } = change;
    const policy = new ScopePolicy(host, checker);
    const admission = new Admission({
      config: this.config,
      host,
      checker,
      policy,
      verdicts: new VerdictCache(),
      onReview: () => undefined,
    });
    const label = objectLabel(alias, namespace, name);
    const title = namespace === '' ? name : `${namespace}/${name}`;
    const receivedAt = performance.now();
    const judgement = await admission.judge(
      { change, label, title, operation: 'CREATE', objectUid: '', dying: false, dryRun: true },
      { receivedAt, deadline: receivedAt + CHECK_TIMEOUT_MS, signal: this.#signal },
    );
    const ms = performance.now() - receivedAt;
    if (judgement.render !== undefined) host.tell('release', { render: judgement.render });
    return { ...judgement, ms };
  }
}

function notMeasured(cause: string): UsageError {
  return new UsageError(`nothing was measured: ${singleLine(cause)}`);
}
