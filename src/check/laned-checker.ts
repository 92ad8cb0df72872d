import { performance } from 'node:perf_hooks';
import type { CheckSettings } from '../config/render-config.js';
import { ABORTED, outcomeOf } from './messages/check-outcome.js';
import { CheckPools, poolOf } from './check-pools.js';
import type { CheckEnd, CheckRunner } from './check-runner.js';
import type { CheckFile, Checker, CheckOutcome, CheckRequest } from './checker.js';
import { Lanes } from './lanes.js';

export interface HaproxyChecker extends Checker {
  /** First line of `haproxy -v`, asked for when its file is new; undefined if it is another program or does not say. */
  probeVersion(): Promise<string | undefined>;
  /** Kills the runs under way and waits for their ends; every later check is `aborted`. */
  close(): Promise<void>;
}

/** Called for each run without a verdict, with a constant message and its fields. */
export type CheckerLog = (message: string, fields: object) => void;

/** Schedules runs in the lanes and turns their ends into outcomes. `check` rejects only if `files` does. */
export class LanedChecker implements HaproxyChecker {
  private readonly pools: CheckPools;
  private readonly closing = new AbortController();
  private readonly underWay = new Set<Promise<unknown>>();

  constructor(
    private readonly runner: CheckRunner,
    private readonly settings: CheckSettings,
    private readonly log: CheckerLog,
  ) {
    this.pools = new CheckPools(new Lanes(settings.concurrency));
  }

  get identity(): string {
    return this.runner.identity;
  }

  get problem(): string | undefined {
    return this.runner.problem;
  }

  probeVersion(): Promise<string | undefined> {
    return this.runner.probeVersion();
  }

  check(request: CheckRequest): Promise<CheckOutcome> {
    // The first check starts the version probe without waiting for it. Until it ends, the identity has no version.
    void this.probeVersion();
    const work = this.judge(request);
    this.underWay.add(work);
    void work.finally(() => this.underWay.delete(work)).catch(() => undefined);
    return work;
  }

  async close(): Promise<void> {
    this.closing.abort();
    await Promise.allSettled([...this.underWay]);
    await this.runner.close();
  }

  private async judge(request: CheckRequest): Promise<CheckOutcome> {
    const { hindrance } = this.runner;
    if (hindrance !== undefined) return this.told(hindrance, [], 0);
    return this.judgeInTurn({ ...request, signal: AbortSignal.any([request.signal, this.closing.signal]) });
  }

  private async judgeInTurn(request: CheckRequest): Promise<CheckOutcome> {
    const pool = poolOf(request);
    const release = await this.pools.enter(pool, request.lane, request.signal);
    if (release === undefined) return { kind: 'unavailable', ...ABORTED, durationMs: 0 };
    try {
      const files = await request.files();
      const started = performance.now();
      const end = await this.runner.run(files, request.signal, request.timeoutMs, pool);
      return this.told(end, files, performance.now() - started, request.timeoutMs);
    } finally {
      release();
    }
  }

  private told(
    end: CheckEnd,
    files: readonly CheckFile[],
    durationMs: number,
    timeoutMs: number = this.settings.timeoutMs,
  ): CheckOutcome {
    const outcome = outcomeOf(end, files, { ...this.settings, timeoutMs }, durationMs);
    if (outcome.kind === 'unavailable' && outcome.reason !== 'aborted')
      this.log('the checker gave no verdict', { reason: outcome.reason, problem: outcome.message, durationMs });
    return outcome;
  }
}
