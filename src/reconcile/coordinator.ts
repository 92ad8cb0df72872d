import type { Checker } from '../check/checker.js';
import { scopeFields, type ScopePolicy } from '../check/scope-policy.js';
import type { VerdictCache } from '../check/verdict-cache.js';
import { messageOf } from '../util/system-error.js';
import type { RenderSettings } from '../config/render-config.js';
import type { ReconcileReply, ThreadApi } from '../render/protocol/messages.js';
import type { HttpAnswer } from '../render/protocol/need.js';
import type {
  ListedPart,
  ObjectChange,
  ObjectRef,
  QuarantineEntry,
  StoredQuarantine,
} from '../render/protocol/objects.js';
import { objectLabel } from '../render/protocol/keys.js';
import { ThreadLost } from '../render/host/render-thread.js';
import type { Audit } from './audit.js';
import { ColdWatch } from './cold-watch.js';
import { Deployment, type DeploymentOptions } from './deployment.js';
import { InputBuffer } from './input-buffer.js';
import { QuarantineReport } from './quarantine-report.js';
import { QuarantineRetries } from './quarantine-retries.js';
import { type Role, Roles } from './role.js';
import { type Rendered, settle, type Settled } from './settle.js';
import { Trigger } from './trigger.js';

export interface ReconcileReport {
  readonly kind: 'cold' | 'warm';
  /** `accepted`: by a follower, which publishes nothing. `cancelled`: with the leadership term, or another cycle comes to it. */
  readonly result: 'published' | 'unchanged' | 'accepted' | 'refused' | 'unchecked' | 'failed' | 'cancelled';
  readonly seconds: number;
  /** The cycle failed, but the next one may get further without any change. */
  readonly continues?: boolean;
}

export interface CoordinatorOptions extends DeploymentOptions {
  readonly checker: Checker;
  readonly verdicts: VerdictCache;
  readonly policy: ScopePolicy;
  readonly audit?: Audit | undefined;
  readonly settings: RenderSettings;
  /** Cold renders have the time-out of warm ones: where nothing else would end one that never does (decision 0029, 1). */
  readonly boundsCold?: boolean | undefined;
  /** Objects that an earlier process had put aside, as the render thread was told at its start. */
  readonly restored?: readonly ObjectRef[];
  /** True where it publishes in `lead`'s terms only; by default it always does. */
  readonly isElected?: boolean;
  /** `isLeader`: for whoever comes after this process too. */
  readonly saveQuarantine: (stored: StoredQuarantine, isLeader: boolean) => void;
  readonly onReport?: (report: ReconcileReport) => void;
  /** Store revision (number of change batches taken in) that the accepted root has seen. */
  readonly onAccepted?: (revision: number) => void;
}

const RETRY_MS = { first: 1_000, most: 30_000 } as const;
/** Timers overflow after 24 days, and do not follow changes of the system clock. */
const MAX_EVENT_WAIT_MS = 3_600_000;

/** Ends a problem that keeps a new configuration from being accepted. */
export const STAYS = '; the last accepted configuration stays';

/**
 * The reconcile loop: render, check, accept, publish (docs/architecture.md#reconcile). One cycle at a time; triggers that arrive meanwhile make
 * one more. What the checker refuses is never published; objects that break it are quarantined and the rest goes on.
 * A follower (decision 0023's Warmer) does the same and tells nobody, so that its graph is warm when it is to lead.
 */
export class Coordinator {
  readonly retries: QuarantineRetries;
  readonly #trigger: Trigger;
  readonly #coldWatch: ColdWatch;
  readonly #deployment: Deployment;
  readonly #inputs = new InputBuffer({
    store: (request) => void this.#store(request),
    supply: (answers) => this.options.host.tell('supply', { answers }),
  });
  #revision = 0;
  #retryMs: number = RETRY_MS.first;
  #retry: NodeJS.Timeout | undefined;
  #eventTimer: NodeJS.Timeout | undefined;
  #lastProblem: string | undefined;
  #started = false;
  #continues = false;
  #restored: readonly ObjectRef[];
  readonly #closing = new AbortController();
  readonly #roles: Roles;
  readonly #quarantine: QuarantineReport;
  /** The role that the running cycle began in: a follower's cycle stays one when its replica is to lead. */
  #acting: Role;

  constructor(private readonly options: CoordinatorOptions) {
    this.#restored = options.restored ?? [];
    this.#quarantine = new QuarantineReport(options.log);
    this.#roles = new Roles(options.isElected === true, this.#closing.signal, () => this.#changeRole());
    this.#acting = this.#roles.current;
    this.#trigger = new Trigger(() => this.cycle(), options.settings.debounceMs);
    this.retries = new QuarantineRetries({ ...options, onResult: () => this.#trigger.fire() });
    this.#coldWatch = new ColdWatch(options.host, options.settings.timeoutMs, options.log);
    this.#deployment = new Deployment(options, () => this.#trigger.fire(true));
  }

  /** The role that the running cycle works in is over: whatever it still does must not be seen. */
  get #isCut(): boolean {
    return this.#acting.signal.aborted;
  }

  get quarantined(): readonly QuarantineEntry[] {
    return this.#quarantine.entries;
  }

  /** Why the newest state is not published, or not in use, or undefined when it is. */
  get problem(): string | undefined {
    return this.renderProblem ?? this.#deployment.problem;
  }

  /** Why there is no render to deploy. */
  get renderProblem(): string | undefined {
    return this.#lastProblem;
  }

  /** Number of change batches taken in so far. */
  get revision(): number {
    return this.#revision;
  }

  /** Hands stored changes to the render thread and asks for a cycle. Returns the revision at which they are in. */
  change(changes: readonly ObjectChange[]): number {
    this.#inputs.change(changes);
    this.inputsChanged();
    return ++this.#revision;
  }

  /** As `change`, with all objects that there are of this part. */
  relist(part: ListedPart, changes: readonly ObjectChange[]): number {
    this.#inputs.relist(part, changes);
    this.inputsChanged();
    return ++this.#revision;
  }

  /** As `change`, for the contents of URLs. */
  supply(answers: readonly HttpAnswer[]): void {
    this.#inputs.supply(answers);
    this.inputsChanged();
  }

  /** Whether the render thread has the content or is about to get it. Its URL must be refreshed for that long. */
  async holdsContent(key: string): Promise<boolean> {
    // A thread that is lost has read nothing; its successor will.
    return this.#inputs.hasContent(key) || this.options.host.request('holdsContent', { key }).catch(() => true);
  }

  /** Something that renders read has changed. */
  inputsChanged(): void {
    if (this.#started) this.#trigger.fire();
  }

  async #store(body: ThreadApi['store'][0]): Promise<void> {
    try {
      const { refused } = await this.options.host.request('store', body);
      for (const reason of refused) this.options.log.warn({ reason }, 'object left out');
    } catch (error) {
      // A thread that is lost now is replaced by one that is fed everything again.
      if (!(error instanceof ThreadLost)) this.#fail(internalError(error));
    }
  }

  /**
   * The thread died at this instance (`backends of ingresses shop/web`). In a reconcile render a stored object did it and is
   * held back in the cold render that follows (docs/architecture.md#admission); a review's object is the judge's to remember.
   */
  threadLost(instance: string, reconciles: boolean): void {
    const [, component, alias, title = ''] = /^(\S+) of (\S+) (.*)$/.exec(instance) ?? [];
    if (reconciles && alias !== undefined && !this.#isCut) {
      const [name = '', namespace = ''] = title.split('/').reverse();
      const reason = `its instance of ${component} was running when the render thread died`;
      void this.options.host
        .request('quarantine', { objects: [{ alias, namespace, name, faults: [`thread ${component}`], reason }] })
        .catch(() => undefined); // lost again: the next loss names its own instance
    }
    if (this.#started) this.#trigger.fire();
  }

  /** Changes that came before are only taken in: with a part of the objects a part of the configuration would come out. */
  start(): void {
    this.#started = true;
    this.#trigger.fire(true);
  }

  /**
   * Cycles publish until the term aborts, beginning with one now. What of the term is under way then is cancelled, nothing
   * of it is published any more, and the next cycle is a follower's own (decisions 0023 and 0029).
   */
  lead(term: AbortSignal): void {
    this.#roles.lead(term);
  }

  #changeRole(): void {
    this.#deployment.reset();
    if (this.#started) this.#trigger.fire(true);
  }

  /** Runs what was asked for and resolves when it is done. */
  async settled(): Promise<void> {
    await this.#trigger.settled();
    if (!this.retries.isRunning) return;
    await this.retries.settled();
    return this.settled();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#coldWatch.close();
    // A cycle can be waiting for HAProxy to confirm earlier renders.
    this.#deployment.reset();
    this.options.host.cancel();
    await Promise.all([this.#trigger.close(), this.options.audit?.close(), this.retries.close()]);
    clearTimeout(this.#eventTimer);
    clearTimeout(this.#retry);
    this.#deployment.reset();
  }

  /** One whole cycle; never rejects. It ends when the applier has handled its occurrence (decision 0024). */
  async cycle(): Promise<void> {
    this.#started = true;
    this.#acting = this.#roles.current;
    clearTimeout(this.#retry);
    const started = performance.now();
    this.#continues = false;
    this.#inputs.pause();
    try {
      const report = await this.#cycle();
      const result = this.#isCut && report.result !== 'published' ? 'cancelled' : report.result;
      const seconds = (performance.now() - started) / 1000;
      this.options.onReport?.({ ...report, result, seconds, ...(this.#continues ? { continues: true } : {}) });
    } catch (error) {
      if (error instanceof ThreadLost) this.#trigger.fire();
      else this.#fail(internalError(error));
    } finally {
      this.#inputs.resume();
    }
    await this.#deployment.handled();
  }

  async #cycle(): Promise<Omit<ReconcileReport, 'seconds'>> {
    const revision = this.#revision;
    const objects = this.retries.takeReleased();
    if (objects.length > 0) await this.options.host.request('unquarantine', { objects });
    const reply = await this.#render();
    const kind = reply.kind === 'rendered' && !reply.cold ? 'warm' : 'cold';
    if (reply.kind === 'failed') {
      await this.#refuse(`the render failed: ${reply.faults.map((fault) => fault.reason).join('; ')}`);
      return { kind, result: 'failed' };
    }
    if (reply.kind === 'stopped') {
      this.#tryAgain(reply.again);
      this.#fail(reply.message);
      return { kind, result: 'failed' };
    }
    return { kind, result: await this.#settle(reply, revision) };
  }

  async #render(): Promise<ReconcileReply> {
    const { host, settings, boundsCold } = this.options;
    if (boundsCold !== true) this.#coldWatch.begin();
    try {
      return await host.reconcile({ timeoutMs: settings.timeoutMs, boundsCold }, this.#acting.signal);
    } finally {
      this.#coldWatch.end();
    }
  }

  async #settle(first: Rendered, revision: number): Promise<ReconcileReport['result']> {
    const { host, checker, verdicts, policy } = this.options;
    const { quarantined } = this;
    const render = (): Promise<ReconcileReply> => this.#render();
    const settled = await settle(first, {
      host,
      checker,
      verdicts,
      policy,
      quarantined,
      render,
      signal: this.#acting.signal,
    });
    switch (settled.kind) {
      case 'passed':
        return this.#accept(settled, revision);
      case 'refused':
        this.#tryAgain(settled.again);
        return this.#refused(settled.message);
      case 'unavailable':
        return this.#unchecked(settled.message);
      case 'failed':
        this.#tryAgain(settled.again);
        this.#fail(settled.message);
        return 'failed';
      case 'cancelled':
        return 'failed';
    }
  }

  async #refused(message: string): Promise<'refused'> {
    await this.#refuse(`${message}${STAYS}`);
    return 'refused';
  }

  async #refuse(problem: string): Promise<void> {
    this.#fail(problem);
    const { outcome, host } = this.options;
    if (outcome === undefined || this.#isCut) return;
    outcome.refused(await host.request('suspects', null), problem);
  }

  /**
   * Objects put aside by an earlier process get one more try once there is an accepted root: the configuration, the
   * checker or what they read may have changed while nobody looked.
   */
  async #retryRestored(): Promise<void> {
    const objects = this.#restored;
    if (objects.length === 0) return;
    this.#restored = [];
    await this.options.host.request('unquarantine', { objects });
    this.#trigger.fire();
  }

  /** The outputs wait and the check alone is repeated (docs/architecture.md#rendering): the graph is committed, so the next render is warm. */
  #unchecked(message: string): 'unchecked' {
    this.#fail(message, `the last accepted configuration stays; the check is repeated in ${this.#retryMs} ms`);
    this.#repeatLater();
    return 'unchecked';
  }

  #tryAgain(when: 'now' | 'later' | undefined): void {
    this.#continues = when !== undefined;
    if (when === 'now') this.#trigger.fire(true);
    if (when === 'later') this.#repeatLater();
  }

  #repeatLater(): void {
    if (this.#isCut) return;
    this.#retry = setTimeout(() => this.#trigger.fire(true), this.#retryMs);
    this.#retryMs = Math.min(this.#retryMs * 2, RETRY_MS.most);
  }

  #fail(problem: string, effect?: string): void {
    if (this.#isCut) return;
    this.#lastProblem = problem;
    this.options.log.error({ problem, effect, revision: this.#revision }, 'reconcile failed');
  }

  // --- Accept and publish

  async #accept(
    { rendered, checked }: Settled & { kind: 'passed' },
    revision: number,
  ): Promise<ReconcileReport['result']> {
    const { host, log, onAccepted, saveQuarantine } = this.options;
    // The render thread accepts new URL contents only if their readers' inputs have not changed since the render.
    this.#inputs.resume();
    const effects = await host.request('effects', { render: rendered.render });
    const stored = await host.accept(rendered.render);
    if (stored === undefined) {
      host.tell('release', { render: rendered.render });
      this.#trigger.fire(true);
      return 'cancelled';
    }
    await this.options.audit?.accepted(rendered.digest, checked, this.#acting);
    const isLeader = this.#acting.leads && !this.#isCut;
    this.#lastProblem = undefined;
    const { quarantined } = rendered;
    const { came, left } = this.#quarantine.tell(quarantined);
    const awaitsResources = this.#deployment.awaitsResources;
    this.options.outcome?.accepted({ effects, quarantined, came, left, awaitsResources, isLeader });
    saveQuarantine(stored, isLeader);
    this.#reconcileAt(effects.nextEventAt);
    for (const { alias, namespace, name, type, reason, message } of isLeader ? effects.events : []) {
      log.info({ object: objectLabel(alias, namespace, name), type, reason, message }, 'event');
    }
    const { path, problem } = await this.#deployment.deploy(rendered, revision, this.#acting);
    if (problem !== undefined) this.#unpublished(problem);
    host.tell('release', { render: rendered.render });
    const { cold, executed, instances, renderMs } = rendered;
    log.info(
      {
        revision,
        cold,
        executed,
        instances,
        renderMs: round(renderMs),
        ...scopeFields(checked?.plan),
        path,
        quarantined: this.quarantined.length,
        ...(this.#acting.leads ? {} : { role: 'follower' }),
      },
      path === undefined ? 'reconciled' : 'published',
    );
    onAccepted?.(revision);
    await this.#retryRestored();
    if (this.#lastProblem !== undefined) return 'failed';
    this.#retryMs = RETRY_MS.first;
    if (path !== undefined) return 'published';
    return this.#acting.leads || rendered.unchanged ? 'unchanged' : 'accepted';
  }

  /** A scheduled Event is reported on time even if no object changes. */
  #reconcileAt(time: number | undefined): void {
    clearTimeout(this.#eventTimer);
    if (time === undefined) return;
    const waitMs = Math.min(time - Date.now(), MAX_EVENT_WAIT_MS);
    if (waitMs <= 0) this.#trigger.fire();
    else this.#eventTimer = setTimeout(() => this.#reconcileAt(time), waitMs).unref();
  }

  #unpublished(cause: string): void {
    this.#fail(`the output could not be published, retrying in ${this.#retryMs} ms: ${cause}`);
    this.#repeatLater();
  }
}

/** Its first line: the rest is a stack, which belongs to nobody who reads a problem. */
function internalError(error: unknown): string {
  const message = messageOf(error);
  return `internal error in rendergate: ${message.split('\n')[0] ?? ''}`;
}

function round(ms: number): number {
  return Math.round(ms * 10) / 10;
}
