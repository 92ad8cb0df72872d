import { setImmediate } from 'node:timers/promises';
import type { Checker, CheckOutcome, CheckRequest } from '../check/checker.js';
import { isOf } from '../check/refusal.js';
import type { PlannedCheck, ScopePolicy } from '../check/scope-policy.js';
import type { CheckFinding } from '../render/protocol/finding.js';
import { refKey } from '../render/protocol/keys.js';
import type { ObjectRef } from '../render/protocol/objects.js';
import { type VerdictCache, verdictKey } from '../check/verdict-cache.js';
import type { RenderHandles } from '../render/host/render-handles.js';
import type { RenderHost } from '../render/host/render-host.js';
import { type QueuedJob, FairQueue } from './fair-queue.js';

export interface PlannedRender {
  readonly render: number;
  readonly digest: string;
  readonly plan: PlannedCheck;
}

export interface CheckJob extends PlannedRender, QueuedJob {
  /** The reviewed object. If a shared check blames it, its review is checked alone. */
  readonly object: ObjectRef;
  readonly shareable: boolean;
  readonly signal: AbortSignal;
}

export interface CheckedJob {
  readonly outcome: CheckOutcome;
  /** Checker processes that this job waited for. */
  readonly runs: number;
}

interface Waiting extends CheckJob {
  readonly namespace: string;
  runs: number;
  /** Only jobs of one cohort share a run. */
  cohort: symbol;
  isFinished: boolean;
  finish(outcome: CheckOutcome): void;
}

/** The cohort of the jobs that have not tried to share a run yet. */
const NEWCOMERS = Symbol();

/** A combined render only repeats finished work, so it takes much less than a check. */
const COMBINE_TIMEOUT_MS = 2_000;
const ABORTED: CheckOutcome = {
  kind: 'unavailable',
  reason: 'aborted',
  message: 'the review ended before the checker did',
  durationMs: 0,
};

/**
 * Queues rendered reviews for the checker. Independent reviews that are waiting share the next run, and all pass if it does
 * (docs/internals/architecture.md#sharing-checks). Otherwise they are divided into smaller cohorts, which no newcomer joins, so
 * a stream of invalid changes cannot keep a valid one waiting.
 */
export class CheckBatcher {
  readonly #queue: FairQueue<Waiting>;

  constructor(
    private readonly host: RenderHost,
    private readonly checker: Checker,
    private readonly verdicts: VerdictCache,
    private readonly policy: Pick<ScopePolicy, 'plan'>,
    concurrency = 1,
    private readonly limits?: () => Pick<CheckRequest, 'isSlow' | 'timeoutMs'>,
  ) {
    this.#queue = new FairQueue(concurrency, (job) => this.#serve(job));
  }

  get length(): number {
    return this.#queue.waiting.length;
  }

  check(job: CheckJob): Promise<CheckedJob> {
    if (job.signal.aborted) return Promise.resolve({ outcome: ABORTED, runs: 0 });
    const known = this.#known(job);
    if (known !== undefined) return Promise.resolve({ outcome: known, runs: 0 });
    return new Promise((resolve) => {
      const waiting: Waiting = {
        ...job,
        namespace: job.object.namespace,
        runs: 0,
        cohort: job.shareable ? NEWCOMERS : Symbol(),
        isFinished: false,
        finish: (outcome) => {
          waiting.isFinished = true;
          job.signal.removeEventListener('abort', leave);
          this.#queue.remove(waiting);
          resolve({ outcome, runs: waiting.runs });
        },
      };
      const leave = (): void => waiting.finish(ABORTED);
      job.signal.addEventListener('abort', leave);
      this.#queue.add(waiting);
    });
  }

  #known(planned: PlannedRender): CheckOutcome | undefined {
    return this.verdicts.get(this.#key(planned)) ?? this.verdicts.get(this.#sharedKey(planned));
  }

  #key({ digest, plan }: PlannedRender): string {
    return verdictKey(this.checker, digest, plan);
  }

  /**
   * The checker has not seen this review's own files. So the verdict has a separate key, which the reconcile loop never
   * reads.
   */
  #sharedKey(planned: PlannedRender): string {
    return `shared ${this.#key(planned)}`;
  }

  async #serve(first: Waiting): Promise<void> {
    // Lets reviews that arrive in the same iteration of the event loop share the run.
    await setImmediate();
    const group = groupOf(first, this.#queue.waiting);
    const [job, second] = group;
    if (job === undefined) return;
    for (const member of group) this.#queue.remove(member);
    try {
      if (second === undefined) await this.#single(job);
      else await this.host.withRenders((handles) => this.#shared(group, handles));
    } catch (error) {
      // The thread was lost, or this is a bug.
      const message = error instanceof Error ? error.message : String(error);
      for (const member of group) member.finish({ kind: 'unavailable', reason: 'failed', message, durationMs: 0 });
    }
  }

  /** Queues the jobs again, each list as a new cohort. */
  #divide(...cohorts: readonly (readonly Waiting[])[]): void {
    for (const jobs of cohorts) {
      const cohort = Symbol();
      for (const job of jobs) job.cohort = cohort;
      for (const job of jobs.filter(isOpen)) this.#queue.add(job);
    }
  }

  async #single(job: Waiting): Promise<void> {
    const outcome = await this.#run(job, [job]);
    job.finish(outcome);
    // An aborted run is no verdict for other reviews of the same files.
    if (outcome.kind === 'unavailable' && outcome.reason === 'aborted') return;
    for (const twin of this.#queue.waiting.filter(
      (other) => other.digest === job.digest && this.#key(other) === this.#key(job),
    ))
      twin.finish(outcome);
  }

  async #shared(group: readonly Waiting[], handles: RenderHandles): Promise<void> {
    const renders = group.map((job) => job.render);
    const combined = await this.host.combine({ renders, timeoutMs: COMBINE_TIMEOUT_MS }, handles);
    const [alone, sharing] = partition(group, (job) => combined.alone.includes(job.render));
    this.#divide(...singly(alone));
    if (combined.render === undefined) return this.#divide(...halves(sharing));
    const [members, left] = partition(sharing, (job) => combined.members.includes(job.render));
    this.#divide(left);
    await this.#runCombined({ ...combined, plan: await this.policy.plan(combined.render) }, members);
  }

  async #runCombined(combined: PlannedRender, members: readonly Waiting[]): Promise<void> {
    // A narrower check would not cover them, and a wider one can cost more than their own checks together.
    const [matching, mismatched] = partition(members, ({ plan }) => plan.scope === combined.plan.scope);
    if (mismatched.length > 0) return this.#divide(matching, ...halves(mismatched));
    const outcome = await this.#run(combined, members);
    if (outcome.kind === 'passed') await this.#passed(members, combined, outcome);
    else if (outcome.kind === 'refused') await this.#separate(members, combined, outcome.findings);
    else for (const member of members) member.finish(outcome);
  }

  /** A warning has the line number of the combined files, so a review that causes one is checked alone. */
  async #passed(
    members: readonly Waiting[],
    { render, plan }: PlannedRender,
    outcome: CheckOutcome & { kind: 'passed' },
  ): Promise<void> {
    const reported = { render, scope: plan.scope, findings: outcome.warnings };
    const added = outcome.warnings.length === 0 ? [] : await this.host.request('traceAdded', reported);
    const [warned, rest] = partition(members, ({ object }) => added.some((warning) => isOf(warning, object)));
    this.#divide(...singly(warned));
    const silent = { ...outcome, warnings: [] };
    for (const member of rest) {
      this.verdicts.put(this.#sharedKey(member), silent);
      member.finish(silent);
    }
  }

  /**
   * Has the blamed reviews checked alone, and other namespaces apart from theirs, which may have more faults than the checker
   * has named. Bisects if the source map blames none.
   */
  async #separate(
    members: readonly Waiting[],
    { render, plan }: PlannedRender,
    findings: readonly CheckFinding[],
  ): Promise<void> {
    const traced = await this.host.request('trace', { render, findings, scope: plan.scope });
    const blamed = new Set(traced.flatMap(({ object }) => (object === undefined ? [] : [refKey(object)])));
    const [culprits, rest] = partition(members, (member) => blamed.has(refKey(member.object)));
    if (culprits.length === 0) return this.#divide(...halves(members));
    const suspect = new Set(culprits.map(({ namespace }) => namespace));
    this.#divide(...partition(rest, ({ namespace }) => !suspect.has(namespace)), ...singly(culprits));
  }

  async #run(planned: PlannedRender, members: readonly Waiting[]): Promise<CheckOutcome> {
    const { render, plan } = planned;
    const known = this.#known(planned);
    if (known !== undefined) return known;
    const files = () => this.host.request('checkFiles', { render, scope: plan.scope });
    for (const member of members) member.runs++;
    const outcome = await untilAllAbort(members, (signal) =>
      this.checker.check({ files, lane: 'admission', plan, signal, ...this.limits?.() }),
    );
    this.verdicts.put(this.#key(planned), outcome);
    return outcome;
  }
}

/** The jobs that share the run of `first`. A user with more jobs than its sender would make that run slow, and waits for its own. */
function groupOf(first: Waiting, waiting: readonly Waiting[]): readonly Waiting[] {
  const cohort = [first, ...waiting.filter((job) => job.cohort === first.cohort)];
  const counts = new Map<string, number>();
  const countOf = ({ entry }: Waiting): number => counts.get(entry.user) ?? 0;
  for (const job of cohort) counts.set(job.entry.user, countOf(job) + 1);
  return cohort.filter((job) => isOpen(job) && countOf(job) <= countOf(first));
}

function isOpen({ isFinished }: Waiting): boolean {
  return !isFinished;
}

function partition(jobs: readonly Waiting[], test: (job: Waiting) => boolean): [Waiting[], Waiting[]] {
  return [jobs.filter(test), jobs.filter((job) => !test(job))];
}

function singly(jobs: readonly Waiting[]): Waiting[][] {
  return jobs.map((job) => [job]);
}

/** Divides between namespaces first. */
function halves(jobs: readonly Waiting[]): Waiting[][] {
  const namespaces = [...new Set(jobs.map(({ namespace }) => namespace))];
  if (namespaces.length < 2) return partition(jobs, (job) => jobs.indexOf(job) < jobs.length / 2);
  return partition(jobs, ({ namespace }) => namespaces.indexOf(namespace) < namespaces.length / 2);
}

/** Gives the work a signal that aborts when all members have. */
async function untilAllAbort<T>(members: readonly CheckJob[], work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const stop = (): void => {
    if (members.every((member) => member.signal.aborted)) controller.abort();
  };
  for (const member of members) member.signal.addEventListener('abort', stop);
  stop();
  try {
    return await work(controller.signal);
  } finally {
    for (const member of members) member.signal.removeEventListener('abort', stop);
  }
}
