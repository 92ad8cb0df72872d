import type { Logger } from 'pino';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { HealthCheck, HealthResult } from '../../server/contract.js';
import type { AcceptedConfig } from '../accepted/accepted-config.js';
import type { Iteration } from './iteration.js';
import { type Candidate, FALLBACK, IterationSwap, type Outcome } from './iteration-swap.js';
import type { Iterations } from './iterations.js';
import type { Cause } from './trial.js';

export interface FollowOptions {
  /** Opens an iteration that publishes only in terms which it is given. */
  readonly open: (config: RenderConfig, generation: number) => Promise<Iteration>;
  /** Told of each configuration that comes into use. */
  readonly onInUse: (config: RenderConfig) => void;
  readonly accepted?: AcceptedConfig;
  /** Called once with the cause and effect of each rejection. */
  readonly onRejected?: (note: string) => void;
  readonly log: Logger;
}

export interface Problem {
  /** Undefined: there is no RenderConfig. */
  readonly generation: number | undefined;
  readonly kind: 'invalid' | 'refused' | 'failing' | 'pending' | 'missing';
  readonly message: string;
  readonly cause?: Cause;
}

/**
 * Follows a RenderConfig, wherever it comes from: each change is tried beside the iteration in use, and comes into its place
 * or is reported in log and /readyz, while the one in use stays.
 */
export abstract class FollowedConfig implements Iterations {
  protected readonly swap: IterationSwap;
  protected readonly said = new LogDeduplicator();
  /** Why the newest configuration can't even be tried, whatever becomes of those before it. */
  protected unusable: Problem | undefined;
  #problem: Problem | undefined;
  protected stand: () => void = () => undefined;
  readonly mayStand = new Promise<void>((resolve) => (this.stand = resolve));

  constructor(
    /** What messages call it. */
    protected readonly title: string,
    protected readonly options: FollowOptions,
    /** Open already, for the first candidate. */
    first?: Iteration,
  ) {
    void first?.synced.then(() => this.stand());
    this.swap = new IterationSwap({
      first,
      open: (candidate) => this.#open(candidate),
      lastAccepted: async (except) => options.accepted?.load(except),
      onOutcome: (candidate, outcome) =>
        candidate.generation === FALLBACK ? this.#onFallback(candidate, outcome) : this.onOutcome(candidate, outcome),
    });
  }

  get current(): Iteration | undefined {
    return this.swap.current;
  }

  get whyNone(): string {
    return `${this.title}: ${firstLine(this.standing?.message ?? 'its first render has not begun')}`;
  }

  /** Whether the newest configuration cannot be used. One that is still being tried is not rejected. */
  get isRejected(): boolean {
    return this.standing !== undefined && isRejection(this.standing);
  }

  get isUsable(): boolean {
    return this.#health().ok;
  }

  get checks(): readonly HealthCheck[] {
    return [{ name: 'render-config', check: () => this.#health() }];
  }

  abstract start(): void;

  lead(term: AbortSignal): void {
    this.swap.lead(term);
  }

  close(): Promise<void> {
    return this.swap.close();
  }

  async #open({ config, generation }: Candidate): Promise<Iteration> {
    const iteration = await this.options.open(config, generation);
    void iteration.synced.then(() => this.stand());
    return iteration;
  }

  /** Not ready only where there is nothing that reviews could be judged by, now or when its first render ends. */
  #health(): HealthResult {
    const { generation } = this.swap;
    const problem = this.standing;
    if (
      generation === undefined &&
      (this.current === undefined || this.#problem?.kind === 'failing' || this.swap.triesFallback)
    )
      return { ok: false, reason: this.whyNone };
    if (problem === undefined) return generation === undefined ? { ok: true } : { ok: true, note: nameOf(generation) };
    const which = problem.generation === undefined ? 'it' : `generation ${problem.generation}`;
    const inUse = generation === undefined ? '' : `${nameOf(generation)} is in use; `;
    return { ok: true, note: `${inUse}${which}: ${firstLine(problem.message)}` };
  }

  /** The problem of the newest configuration stands, whatever becomes of the fallback. */
  #onFallback({ config }: Candidate, outcome: Outcome): void {
    const { log, onInUse } = this.options;
    if (outcome.kind === 'in-use') {
      onInUse(config);
      log.warn({ object: this.title }, 'the last accepted RenderConfig is in use');
      this.onFallbackInUse();
    } else if (outcome.kind !== 'pending' && this.said.isNews('fallback', outcome.message))
      log.error({ problem: outcome.message }, 'the last accepted RenderConfig was not activated');
  }

  /** Reports the problem again, because its effect has changed. */
  protected onFallbackInUse(): void {
    if (this.standing !== undefined && isRejection(this.standing)) this.tell(this.standing);
  }

  protected onOutcome({ generation, config, source }: Candidate, outcome: Outcome): void {
    if (outcome.kind === 'in-use') {
      this.#problem = undefined;
      this.said.over('problem');
      if (source !== undefined) this.options.accepted?.save(source);
      this.options.onInUse(config);
      this.options.log.info({ object: this.title, generation }, 'the RenderConfig is in use');
      for (const warning of config.warnings ?? []) this.options.log.warn({ object: this.title, generation }, warning);
    } else if (outcome.kind === 'pending') this.#problem = { generation, ...outcome };
    else this.report({ generation, ...outcome });
  }

  /** Why the newest configuration is not in use; undefined when it is. */
  protected get standing(): Problem | undefined {
    return this.unusable ?? this.#problem;
  }

  protected report(problem: Problem): void {
    this.#problem = problem;
    this.tell(problem);
  }

  /** Once, in the log. */
  protected tell(problem: Problem): void {
    const { generation, kind, message } = problem;
    if (!this.said.isNews('problem', `${generation} ${message} ${this.swap.generation === FALLBACK}`)) return;
    if (isRejection(problem)) this.options.onRejected?.(`${this.title} was not activated; ${this.effect}: ${message}`);
    const fix =
      kind === 'failing' ? 'resolve the reported problem, or correct the RenderConfig' : 'correct the RenderConfig';
    this.options.log.error(
      { object: this.title, generation, problem: message, effect: this.effect, fix },
      'the RenderConfig was not activated',
    );
  }

  protected get effect(): string {
    const { generation } = this.swap;
    return generation === undefined
      ? 'no configuration is active yet, so reviews cannot be judged'
      : `${nameOf(generation)} stays in use`;
  }
}

function isRejection({ kind, cause }: Problem): boolean {
  return kind !== 'pending' && cause !== 'checker' && cause !== 'objects';
}

function nameOf(generation: number): string {
  return generation === FALLBACK ? 'the last accepted configuration' : `generation ${generation}`;
}

export function firstLine(text: string): string {
  return text.split('\n')[0] ?? text;
}
