import type { ApplyResult } from '../../cluster/apply/types.js';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import { messageOf } from '../../util/system-error.js';
import type { OutcomeSink } from '../outcome.js';
import { RetryTimer } from '../retry-timer.js';
import type { Role } from '../role.js';
import type { Rendered } from '../settle-steps.js';
import { ACKNOWLEDGED, type Applier, type ApplyReport, PUBLISHED } from './applier.js';
import { OutputPublisher, type OutputPublisherOptions, type Published } from './output-publisher.js';
import {
  type Effect,
  type Event,
  HELD_EFFECT,
  INITIAL,
  mayRender,
  problemOf,
  type Render,
  transition,
} from './state-machine.js';

export interface RolloutOptions extends Pick<OutputPublisherOptions, 'host' | 'reloader' | 'log'> {
  /** Undefined in offline commands. */
  readonly publisher: OutputPublisherOptions['publisher'] | undefined;
  /** Without one, rendered resources are published as files. */
  readonly applier?: Applier | undefined;
  readonly onApply?: ((report: ApplyReport) => void) | undefined;
  /** Resources are applied again this long after the last apply. */
  readonly resyncMs: number;
  readonly outcome?: OutcomeSink;
}

/** The longest that a starting HAProxy has to wait for a configuration that was deleted. */
const MAX_VERIFY_MS = 60_000;
const MAX_LOGGED_FAILURES = 20;
const FAILED_EFFECT = 'the failed resources are unchanged and will be retried';
const NOTHING: ApplyResult = { applied: 0, pruned: 0, failures: [] };

/** Drives the rollout state machine: turns the results of I/O into its events, and performs its effects. */
export class Rollout {
  #state = INITIAL;
  #term = AbortSignal.abort();
  #onTransition: (() => void) | undefined;
  /** Undefined if the current apply is that of a held render. */
  #applyStartedAt: number | undefined;
  readonly #outputs: OutputPublisher | undefined;
  readonly #retry: RetryTimer;
  readonly #logged = new LogDeduplicator();

  constructor(
    private readonly options: RolloutOptions,
    requestCycle: () => void,
  ) {
    const { publisher, applier, resyncMs } = options;
    this.#retry = new RetryTimer(requestCycle);
    this.#outputs =
      publisher &&
      new OutputPublisher({
        ...options,
        publisher,
        publishesResources: applier === undefined,
        verifyMs: Math.min(resyncMs, MAX_VERIFY_MS),
        onEvent: (event) => this.#dispatch(event),
        onStale: requestCycle,
      });
  }

  get problem(): string | undefined {
    return problemOf(this.#state);
  }

  /** Publishes an accepted render if this replica leads. Does not wait for its resources. */
  async deploy(rendered: Rendered, revision: number, { leads, signal: term }: Role): Promise<Published> {
    const { host, applier } = this.options;
    this.#dispatch({ type: 'accepted' });
    if (!leads || term.aborted) return {};
    this.#term = term;
    const published = await this.#outputs?.publish(rendered, term);
    if (published === undefined) return {};
    const resources = applier === undefined ? [] : await host.request('resources', { render: rendered.render });
    const render = { revision, occurrence: published.occurrence, resources, quarantined: rendered.quarantined };
    if (!term.aborted) this.#dispatch({ type: 'queued', render });
    return published;
  }

  /** Resolves when the next cycle may start. Only the reconcile loop waits here. */
  async ready(): Promise<void> {
    while (!mayRender(this.#state)) await new Promise<void>((resolve) => (this.#onTransition = resolve));
  }

  /** Call when the role changes, and on shutdown. */
  reset(): void {
    this.#outputs?.reset();
    this.#retry.cancel();
    this.#logged.clear('failures');
    this.#dispatch({ type: 'roleChanged' });
  }

  #dispatch(event: Event): void {
    const { applier } = this.options;
    const needsApply = ({ resources }: Render): boolean =>
      applier !== undefined && applier.isIdle?.(resources, this.#term) !== true;
    const { state, effects } = transition(this.#state, event, needsApply);
    this.#state = state;
    this.#onTransition?.();
    for (const effect of effects) this.#perform(effect);
  }

  #perform(effect: Effect): void {
    const { log, outcome, onApply } = this.options;
    switch (effect.type) {
      case 'apply':
        this.#retry.cancel();
        if (effect.wasHeld) log.info({ revision: effect.render.revision }, 'resources released');
        this.#applyStartedAt = effect.wasHeld ? undefined : performance.now();
        return void this.#apply(effect.render);
      case 'hold':
        this.#retry.cancel();
        log.warn({ revision: effect.render.revision, effect: HELD_EFFECT }, 'resources held');
        return onApply?.({ ...NOTHING, outcome: 'held', waitSeconds: 0 });
      case 'rollBack':
        return log.info({ revision: effect.render.revision }, 'held resources rolled back');
      case 'report':
        return this.#report(effect);
      case 'deployed':
        if (effect.failed !== undefined) outcome?.notApplied?.(effect.failed);
        return outcome?.deployed(effect.pending);
      case 'notDeployed':
        return outcome?.notDeployed(effect.problem);
    }
  }

  async #apply(render: Render): Promise<void> {
    PUBLISHED.publish(render);
    const result = await this.options.applier?.apply(render.resources, this.#term, render.quarantined).catch(asFailure);
    ACKNOWLEDGED.publish(render);
    this.#dispatch({ type: 'applyEnded', render, result: result ?? NOTHING });
  }

  #report({ render: { revision }, result, isTransient }: Effect & { type: 'report' }): void {
    const { log, onApply, resyncMs } = this.options;
    const { applied, pruned, failures } = result;
    const succeeded = failures.length === 0;
    if (succeeded) {
      this.#logged.clear('failures');
      log.info({ revision, applied, pruned }, 'resources applied');
    } else if (this.#logged.isNew('failures', JSON.stringify(failures))) {
      // Metrics and /readyz report repeats of the same failures.
      for (const { object, from, reason, message } of failures.slice(0, MAX_LOGGED_FAILURES))
        log.error({ object, from, reason, problem: message }, 'resource not applied');
      log.error({ revision, applied, pruned, failed: failures.length, effect: FAILED_EFFECT }, 'resources failed');
    }
    this.#retry.schedule({ succeeded, retry: isTransient ? 'backoff' : { afterMs: resyncMs } });
    const startedAt = this.#applyStartedAt;
    const waitSeconds = startedAt === undefined ? undefined : (performance.now() - startedAt) / 1000;
    onApply?.({ ...result, outcome: succeeded ? 'applied' : 'failed', waitSeconds });
  }
}

/** An applier that throws still produces a receipt, or the reconcile loop would wait forever. */
function asFailure(error: unknown): ApplyResult {
  const message = messageOf(error);
  return { ...NOTHING, failures: [{ object: 'all', from: 'rendergate', reason: 'unavailable', message }] };
}
