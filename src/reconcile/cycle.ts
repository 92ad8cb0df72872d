import { scopeFields } from '../check/scope-policy.js';
import type { RenderSettings } from '../config/render-config.js';
import type { RenderHandles } from '../render/host/render-handles.js';
import { objectLabel } from '../render/protocol/keys.js';
import type { ReconcileReply } from '../render/protocol/messages.js';
import type { StoredQuarantine } from '../render/protocol/objects.js';
import type { Audit } from './audit.js';
import type { ColdWatch } from './cold-watch.js';
import type { QuarantineReport } from './quarantine-report.js';
import type { StepResult } from './retry-timer.js';
import type { Role } from './role.js';
import type { Rollout, RolloutOptions } from './rollout/rollout.js';
import { settle } from './settle.js';
import type { Rendered, Settled, SettleOptions } from './settle-steps.js';

export interface ReconcileReport {
  readonly kind: 'cold' | 'warm';
  /** `accepted`: by a follower, which publishes nothing. `cancelled`: the term ended, or the next cycle takes over. */
  readonly result: 'published' | 'unchanged' | 'accepted' | 'refused' | 'unchecked' | 'failed' | 'cancelled';
  readonly seconds: number;
  /** The cycle failed, but the next one may get further without any change. */
  readonly continues?: boolean;
}

export interface CycleResult extends StepResult, Omit<ReconcileReport, 'seconds'> {
  /** Describes the failure, given the delay of the retry. */
  readonly failure?: (retryMs: number) => { readonly problem: string; readonly effect?: string };
}

export interface CycleOptions extends RolloutOptions, Pick<SettleOptions, 'checker' | 'verdicts' | 'policy'> {
  readonly audit?: Audit | undefined;
  readonly settings: RenderSettings;
  /** Gives cold renders the timeout of warm ones, where nothing else would end an endless one. */
  readonly boundsCold?: boolean | undefined;
  /** `isLeader`: also persist it for the next process. */
  readonly saveQuarantine: (stored: StoredQuarantine, isLeader: boolean) => void;
}

export interface CycleContext {
  /** The role at the start: a follower's cycle publishes nothing even if its replica is elected meanwhile. */
  readonly role: Role;
  /** Aborts when the next cycle is about to take this one's changes along with newer ones. */
  readonly superseded: AbortSignal | undefined;
  readonly revision: number;
  readonly handles: RenderHandles;
  readonly rollout: Rollout;
  readonly quarantine: QuarantineReport;
  readonly coldWatch: ColdWatch;
  /** The last check has passed. */
  onPassed(): void;
  /** The render is the accepted root. `dueAt` is when time alone calls for another cycle. */
  onAccepted(dueAt: number | undefined): void;
  /** The accepted root has been published, if it was to be. */
  onFinished(): void;
}

/** Ends the text of a problem that keeps a new configuration from being accepted. */
export const STAYS = '; the last accepted configuration stays';
/** Starts the text of a problem that only a leader can have. */
export const NOT_PUBLISHED = 'the output could not be published';

type Result = Omit<CycleResult, 'kind'>;

/** One pass of the reconcile loop: render, check, accept, publish. The coordinator acts on its result. */
export class Cycle {
  /** All renders of the cycle see the same time, as they see the same objects. */
  readonly #time = Date.now();

  constructor(
    private readonly options: CycleOptions,
    private readonly context: CycleContext,
  ) {}

  async run(): Promise<CycleResult> {
    const reply = await this.#render();
    switch (reply.kind) {
      case 'rendered':
        return { kind: reply.cold ? 'cold' : 'warm', ...(await this.#settle(reply)) };
      case 'stopped':
        return { kind: 'cold', ...failed('failed', reply.message, reply.again) };
      case 'failed': {
        const problem = `the render failed: ${reply.faults.map(({ reason }) => reason).join('; ')}`;
        await this.#reportRefusal(problem);
        return { kind: 'cold', ...failed('failed', problem) };
      }
    }
  }

  async #render(): Promise<ReconcileReply> {
    const { host, settings, boundsCold } = this.options;
    const { role, handles, coldWatch } = this.context;
    // Only the newest render can be accepted, and bisection makes many.
    handles.clear();
    if (boundsCold !== true) coldWatch.begin();
    try {
      return await host.reconcile(
        { timeoutMs: settings.timeoutMs, boundsCold, time: this.#time },
        role.signal,
        handles,
      );
    } finally {
      coldWatch.end();
    }
  }

  async #settle(first: Rendered): Promise<Result> {
    const { role, superseded, quarantine } = this.context;
    const signal = AbortSignal.any([role.signal, ...(superseded === undefined ? [] : [superseded])]);
    const options = { ...this.options, quarantined: quarantine.entries, render: () => this.#render(), signal };
    const settled = await settle(first, options);
    if (superseded?.aborted === true) return { result: 'cancelled' };
    switch (settled.kind) {
      case 'passed':
        return this.#accept(settled);
      case 'refused':
        await this.#reportRefusal(settled.message + STAYS);
        return failed('refused', settled.message + STAYS, settled.again);
      case 'unavailable': {
        // The graph is committed, so the retry renders nothing and only repeats the check.
        const effect = (ms: number) => `the last accepted configuration stays; the check is repeated in ${ms} ms`;
        const failure = (ms: number) => ({ problem: settled.message, effect: effect(ms) });
        return { result: 'unchecked', retry: 'backoff', failure };
      }
      case 'failed':
        return failed('failed', settled.message, settled.again);
      case 'cancelled':
        return { result: 'cancelled' };
    }
  }

  async #reportRefusal(problem: string): Promise<void> {
    const { outcome, host } = this.options;
    if (!this.context.role.signal.aborted) outcome?.refused(await host.request('suspects', null), problem);
  }

  async #accept({ rendered, checked }: Settled & { kind: 'passed' }): Promise<Result> {
    const { host, log, audit, outcome, applier, saveQuarantine } = this.options;
    const { role, quarantine } = this.context;
    this.context.onPassed();
    const effects = await host.request('effects', { render: rendered.render });
    const stored = await host.accept(rendered.render);
    if (stored === undefined) return { result: 'cancelled', retry: 'now' };
    await audit?.accepted(rendered.digest, checked, role);
    this.context.onAccepted(effects.dueAt);
    const { quarantined } = rendered;
    const isLeader = role.leads && !role.signal.aborted;
    const awaitsResources = applier !== undefined && applier.isUnused !== true;
    const changes = quarantine.update(quarantined);
    outcome?.accepted({ effects, quarantined, ...changes, awaitsResources, isLeader });
    saveQuarantine(stored, isLeader);
    for (const { alias, namespace, name, type, reason, message } of isLeader ? effects.events : [])
      log.info({ object: objectLabel(alias, namespace, name), type, reason, message }, 'event');
    return this.#deploy(rendered, scopeFields(checked?.plan)).finally(() => audit?.published());
  }

  async #deploy(rendered: Rendered, scope: object): Promise<Result> {
    const { role, revision, rollout } = this.context;
    const { path, problem } = await rollout.deploy(rendered, revision, role);
    const { cold, executed, instances, quarantined, unchanged } = rendered;
    const work = { revision, cold, executed, instances, renderMs: Math.round(rendered.renderMs * 10) / 10 };
    this.options.log.info(
      { ...work, ...scope, path, quarantined: quarantined.length, ...(role.leads ? {} : { role: 'follower' }) },
      path === undefined ? 'reconciled' : 'published',
    );
    this.context.onFinished();
    if (problem !== undefined) {
      const text = (ms: number) => `${NOT_PUBLISHED}, retrying in ${ms} ms: ${problem}`;
      return { result: 'failed', retry: 'backoff', failure: (ms) => ({ problem: text(ms) }) };
    }
    if (path !== undefined) return { result: 'published', succeeded: true };
    return { result: role.leads || unchanged ? 'unchanged' : 'accepted', succeeded: true };
  }
}

function failed(result: 'failed' | 'refused', problem: string, again?: 'now' | 'later'): Result {
  const retry = again === 'later' ? 'backoff' : again;
  return { result, retry, failure: () => ({ problem }), ...(again && { continues: true }) };
}
