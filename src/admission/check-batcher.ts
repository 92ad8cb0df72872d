import type { Checker, CheckOutcome } from '../check/checker.js';
import type { PlannedCheck, ScopePolicy } from '../check/scope-policy.js';
import type { CheckFinding } from '../render/protocol/finding.js';
import { refKey } from '../render/protocol/keys.js';
import type { ObjectRef } from '../render/protocol/objects.js';
import { type VerdictCache, verdictKey } from '../check/verdict-cache.js';
import type { RenderHandles } from '../render/host/render-handles.js';
import type { RenderHost } from '../render/host/render-host.js';

interface PlannedRender {
  readonly render: number;
  readonly digest: string;
  readonly plan: PlannedCheck;
}

export interface CheckJob extends PlannedRender {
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
  runs: number;
  alone: boolean;
  finish(outcome: CheckOutcome): void;
}

/** A combined render only repeats finished work, so it takes much less than a check. */
const COMBINE_TIMEOUT_MS = 2_000;
const ABORTED: CheckOutcome = {
  kind: 'unavailable',
  reason: 'aborted',
  message: 'the review ended before the checker did',
  durationMs: 0,
};

/**
 * Queues rendered reviews for the checker, one run at a time. Independent reviews that are waiting share the next run, and
 * all pass if it does (docs/internals/architecture.md#admission). After a refusal, the blamed reviews are checked alone and the rest
 * together again.
 */
export class CheckBatcher {
  #waiting: Waiting[] = [];
  #running: Promise<void> | undefined;

  constructor(
    private readonly host: RenderHost,
    private readonly checker: Checker,
    private readonly verdicts: VerdictCache,
    private readonly policy: Pick<ScopePolicy, 'plan'>,
  ) {}

  get length(): number {
    return this.#waiting.length;
  }

  check(job: CheckJob): Promise<CheckedJob> {
    if (job.signal.aborted) return Promise.resolve({ outcome: ABORTED, runs: 0 });
    const known = this.#known(job);
    if (known !== undefined) return Promise.resolve({ outcome: known, runs: 0 });
    return new Promise((resolve) => {
      const waiting: Waiting = {
        ...job,
        runs: 0,
        alone: !job.shareable,
        finish: (outcome) => {
          job.signal.removeEventListener('abort', leave);
          this.#waiting = this.#waiting.filter((other) => other !== waiting);
          resolve({ outcome, runs: waiting.runs });
        },
      };
      const leave = (): void => waiting.finish(ABORTED);
      job.signal.addEventListener('abort', leave);
      this.#waiting.push(waiting);
      this.#running ??= this.#work();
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

  async #work(): Promise<void> {
    // Lets reviews that arrive in the same turn of the event loop share the first run.
    await new Promise((resolve) => setImmediate(resolve));
    while (this.#waiting.length > 0) await this.#round();
    this.#running = undefined;
  }

  async #round(): Promise<void> {
    const [first] = this.#waiting;
    if (first === undefined) return;
    try {
      const group = this.#waiting.filter((job) => !job.alone);
      if (first.alone || group.length < 2) await this.#single(first);
      else await this.host.withRenders((handles) => this.#shared(group, handles));
    } catch (error) {
      // The thread was lost, or this is a bug.
      const message = error instanceof Error ? error.message : String(error);
      first.finish({ kind: 'unavailable', reason: 'failed', message, durationMs: 0 });
    }
  }

  async #single(job: Waiting): Promise<void> {
    const outcome = await this.#run(job, [job]);
    job.finish(outcome);
    // An aborted run is no verdict for other reviews of the same files.
    if (outcome.kind === 'unavailable' && outcome.reason === 'aborted') return;
    for (const twin of this.#waiting.filter(
      (other) => other.digest === job.digest && this.#key(other) === this.#key(job),
    ))
      twin.finish(outcome);
  }

  async #shared(group: readonly Waiting[], handles: RenderHandles): Promise<void> {
    const renders = group.map((job) => job.render);
    const combined = await this.host.combine({ renders, timeoutMs: COMBINE_TIMEOUT_MS }, handles);
    if (combined.render === undefined) {
      const [first] = group;
      if (first !== undefined) first.alone = true;
      return;
    }
    const members = group.filter((job) => !combined.left.includes(job.render));
    await this.#runCombined({ ...combined, plan: await this.policy.plan(combined.render) }, members);
  }

  async #runCombined(combined: PlannedRender, members: readonly Waiting[]): Promise<void> {
    // A narrower check would not cover them, and a wider one can cost more than their own checks together.
    const mismatched = members.filter(({ plan }) => plan.scope !== combined.plan.scope);
    for (const member of mismatched) member.alone = true;
    if (mismatched.length > 0) return;
    const outcome = await this.#run(combined, members);
    if (outcome.kind === 'passed') for (const member of members) this.#passed(member, outcome);
    else if (outcome.kind === 'refused') await this.#separate(members, combined, outcome.findings);
    else for (const member of members) member.finish(outcome);
  }

  #passed(member: Waiting, outcome: CheckOutcome): void {
    this.verdicts.put(this.#sharedKey(member), outcome);
    member.finish(outcome);
  }

  /** Has the blamed reviews checked alone, or half of them if the source map blames none. */
  async #separate(
    members: readonly Waiting[],
    { render, plan }: PlannedRender,
    findings: readonly CheckFinding[],
  ): Promise<void> {
    const traced = await this.host.request('trace', { render, findings, scope: plan.scope });
    const blamed = new Set(traced.flatMap(({ object }) => (object === undefined ? [] : [refKey(object)])));
    const culprits = members.filter((member) => blamed.has(refKey(member.object)));
    const leaving = culprits.length > 0 ? culprits : members.slice(0, Math.ceil(members.length / 2));
    for (const member of leaving) member.alone = true;
  }

  async #run(planned: PlannedRender, members: readonly Waiting[]): Promise<CheckOutcome> {
    const { render, plan } = planned;
    const known = this.#known(planned);
    if (known !== undefined) return known;
    const files = () => this.host.request('checkFiles', { render, scope: plan.scope });
    for (const member of members) member.runs++;
    const outcome = await this.checker.check({ files, lane: 'admission', plan, signal: allAborted(members) });
    this.verdicts.put(this.#key(planned), outcome);
    return outcome;
  }
}

/** Aborts when all members have. */
function allAborted(members: readonly CheckJob[]): AbortSignal {
  const controller = new AbortController();
  const stop = (): void => {
    if (members.every((member) => member.signal.aborted)) controller.abort();
  };
  for (const member of members) member.signal.addEventListener('abort', stop);
  stop();
  return controller.signal;
}
