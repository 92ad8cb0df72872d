import type { Logger } from 'pino';
import { ApiError } from '../client/api-error.js';
import { microTime } from '../client/micro-time.js';
import { messageOf } from '../../util/system-error.js';
import { Notifier } from '../../util/notifier.js';
import { type Candidate, HEALTHY_CANDIDATE } from './candidate.js';
import { type Annotations, LeaseClient, type LeaseClientOptions, type LeaseSpec } from './lease-client.js';
import { withTimeout } from '../../util/limited-signal.js';

export interface LeadershipTiming {
  /** Other processes take the Lease when it has not changed for this long. */
  readonly leaseMs: number;
  /** The leader steps down this long after its last renewal began. The margin to `leaseMs` allows for lag. */
  readonly renewMs: number;
  /** The time between attempts. */
  readonly retryMs: number;
}

/** client-go's defaults. */
export const LEASE_TIMING: LeadershipTiming = { leaseMs: 15_000, renewMs: 10_000, retryMs: 2_000 };

/** Scales the defaults to a lease duration. */
export function leaseTiming(seconds = LEASE_TIMING.leaseMs / 1_000): LeadershipTiming {
  const scale = (seconds * 1_000) / LEASE_TIMING.leaseMs;
  const { leaseMs, renewMs, retryMs } = LEASE_TIMING;
  return { leaseMs: leaseMs * scale, renewMs: Math.round(renewMs * scale), retryMs: retryMs * scale };
}

export interface LeadershipOptions extends LeaseClientOptions {
  /** Must be unique: two processes with the same identity would both lead. */
  readonly identity: string;
  readonly log: Logger;
  readonly timing?: LeadershipTiming;
}

/** An annotation of the Lease: the identity of a holder that wants to be replaced. */
const RESIGNING = 'rendergate.dev/resigning';
/** The answer to it: the identity of a replica that can lead. */
const SUCCESSOR = 'rendergate.dev/successor';
const NO_HANDOVER: Annotations = { [RESIGNING]: undefined, [SUCCESSOR]: undefined };

/** Spreads the attempts of processes that lost their leader at the same time. */
const JITTER = 0.2;
const RELEASE_TRIES = 3;
/** Within this many retry periods, every other process has made an attempt. */
const YIELD_TRIES = 3;

/**
 * Leader election on a Lease, modelled on client-go's leaderelection. The Lease expires when it has not changed for its
 * duration on the local clock, whatever its timestamps say. The leader's term ends earlier, counted from the start of its
 * last successful write. A process that is paused for longer (SIGSTOP) notices when it resumes.
 *
 * A leader with a lasting problem asks for a successor, and leads on until a replica without a problem answers
 * (docs/internals/architecture.md#leadership).
 */
export class Leadership {
  readonly #timing: LeadershipTiming;
  readonly #lease: LeaseClient;
  #term: AbortController | undefined;
  /** Of the current term, or the last one. */
  #termNumber = 0;
  /** `performance.now()` at which the term ends unless it is renewed. */
  #endsAt = Number.NEGATIVE_INFINITY;
  #expiry: NodeJS.Timeout | undefined;
  #problem: string | undefined;
  #onTerm: (term: AbortSignal) => void = () => undefined;
  readonly #closing = new AbortController();
  #running: Promise<void> | undefined;

  candidate: Candidate = HEALTHY_CANDIDATE;
  /** Whether the holder is known to have ended, so that its Lease need not expire first. */
  succeeds: (holder: string) => boolean = () => false;
  #vacantSince: number | undefined;
  /** Since when the candidate has had a problem at every attempt. */
  #unfitSince: number | undefined;
  #refreshedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly options: LeadershipOptions) {
    this.#timing = options.timing ?? LEASE_TIMING;
    // The timeout leaves room for a second request before the term ends.
    this.#lease = new LeaseClient(options, this.#timing.renewMs / 2);
  }

  get isLeader(): boolean {
    return this.#term !== undefined && performance.now() < this.#endsAt;
  }

  /** While this process leads: the Lease's acquireTime in ms, which is greater in each later term of any process. */
  get termNumber(): number | undefined {
    return this.isLeader ? this.#termNumber : undefined;
  }

  /** The identity in the Lease: the current leader, or the last one. */
  get holder(): string | undefined {
    const holder = this.#lease.spec.holderIdentity;
    return holder === '' ? undefined : holder;
  }

  /** Why the Lease cannot be read or written, if so. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Whether requests for the Lease take more than half of the time between attempts. */
  get isSlow(): boolean {
    return this.#lease.latencyMs > this.#timing.retryMs / 2;
  }

  /** Joins the election. Each term's signal aborts before another process can acquire the Lease. */
  start(onTerm: (term: AbortSignal) => void): void {
    this.#onTerm = onTerm;
    this.#running ??= this.#run();
  }

  /** Ends the term and releases the Lease, so that another process need not wait for it to expire. Never rejects. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.#endTerm('this process is shutting down');
    if (this.#running === undefined) return;
    await this.#running;
    await this.#release();
  }

  /** The period includes the attempt itself, or two slow renewals and the pause between them would outlast the term. */
  async #run(): Promise<void> {
    const { signal } = this.#closing;
    const { retryMs } = this.#timing;
    const timer = new Notifier();
    while (!signal.aborted) {
      const nextAt = performance.now() + retryMs * (1 + JITTER * Math.random());
      await this.#try(signal);
      // Back-to-back renewals would make every write of a successor conflict.
      const minPauseMs = this.#seeksSuccessor ? retryMs / 2 : 0;
      await timer.wait(Math.max(minPauseMs, nextAt - performance.now()), signal);
    }
  }

  async #try(signal: AbortSignal): Promise<void> {
    try {
      if (this.candidate.problem() === undefined) this.#unfitSince = undefined;
      else this.#unfitSince ??= performance.now();
      await this.#acquireOrRenew(signal);
      this.#succeeded();
    } catch (error) {
      if (!signal.aborted) this.#failed(error);
    }
  }

  get #seeksSuccessor(): boolean {
    if (this.holder !== this.options.identity || this.#unfitSince === undefined) return false;
    return performance.now() >= this.#unfitSince + this.#timing.leaseMs;
  }

  async #acquireOrRenew(signal: AbortSignal): Promise<void> {
    // The leader renews without reading first. That fails only if another process has written.
    if (this.#term !== undefined && (await this.#claim('update', signal))) return;
    const exists = await this.#lease.read(signal);
    // A deleted Lease may still have a leader, which notices the deletion only at its next renewal.
    if (this.#isTaken()) return this.#follow(signal);
    const successor = this.#lease.annotations[SUCCESSOR];
    if (exists && successor !== undefined && this.#seeksSuccessor) return this.#handOver(successor, signal);
    this.#vacantSince ??= performance.now();
    const waits = performance.now() < this.#vacantSince + YIELD_TRIES * this.#timing.retryMs;
    if (waits && exists && this.#term === undefined && this.candidate.yields()) return;
    await this.#claim(exists ? 'update' : 'create', signal);
  }

  #isTaken(): boolean {
    const { holderIdentity = '', leaseDurationSeconds } = this.#lease.spec;
    if (holderIdentity === '' || holderIdentity === this.options.identity || this.succeeds(holderIdentity))
      return false;
    const leaseMs = leaseDurationSeconds === undefined ? this.#timing.leaseMs : leaseDurationSeconds * 1_000;
    return this.#lease.unchangedMs < leaseMs;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    this.#vacantSince = undefined;
    this.#endTerm(`${this.holder ?? 'another'} holds the lease`);
    const { [RESIGNING]: resigning, [SUCCESSOR]: successor } = this.#lease.annotations;
    const volunteers = resigning === this.holder && successor === undefined && this.candidate.problem() === undefined;
    // With a watch that is behind, the next leader would publish an older state than the last one did.
    if (volunteers || this.#lease.unchangedMs > this.#timing.renewMs) this.#refresh();
    if (volunteers) await this.#lease.update({}, { [SUCCESSOR]: this.options.identity }, signal);
  }

  /** At most once in a lease duration, to spare an API server that is struggling. */
  #refresh(): void {
    if (performance.now() < this.#refreshedAt + this.#timing.leaseMs) return;
    this.#refreshedAt = performance.now();
    this.candidate.refresh();
  }

  /** The successor finds its own identity in the Lease, and starts its term with the next write. */
  async #handOver(successor: string, signal: AbortSignal): Promise<void> {
    this.#endTerm(`${successor} takes over: ${this.candidate.problem() ?? 'this replica could not publish'}`);
    await this.#lease.update({ holderIdentity: successor, renewTime: microTime() }, NO_HANDOVER, signal);
  }

  /** Starts or extends a term. Returns false if another write came first. */
  async #claim(verb: 'create' | 'update', signal: AbortSignal): Promise<boolean> {
    const { identity } = this.options;
    const { acquireTime = '', leaseTransitions = -1 } = this.#lease.spec;
    const isRenewal = this.#term !== undefined && this.holder === identity;
    const lastTerm = Math.max(Date.parse(acquireTime) || 0, this.#termNumber);
    const termNumber = isRenewal ? this.#termNumber : Math.max(Date.now(), lastTerm + 1);
    const spec: LeaseSpec = {
      holderIdentity: identity,
      leaseDurationSeconds: Math.ceil(this.#timing.leaseMs / 1_000),
      acquireTime: microTime(termNumber),
      renewTime: microTime(),
      leaseTransitions: leaseTransitions + (isRenewal ? 0 : 1),
    };
    const annotations = this.#seeksSuccessor ? { [RESIGNING]: identity } : NO_HANDOVER;
    const began = performance.now();
    const isWritten =
      verb === 'create' ? await this.#lease.create(spec, signal) : await this.#lease.update(spec, annotations, signal);
    if (isWritten) this.#hold(termNumber, began);
    return isWritten;
  }

  #hold(termNumber: number, began: number): void {
    const endsAt = began + this.#timing.renewMs;
    const leftMs = endsAt - performance.now();
    // Ignore a late response: another process may hold the Lease by now.
    if (this.#closing.signal.aborted || leftMs <= 0) return;
    // A renewal that outlasted its term starts no new one, because each term needs its own number.
    if (this.#term === undefined && termNumber === this.#termNumber) return;
    this.#termNumber = termNumber;
    this.#vacantSince = undefined;
    this.#endsAt = endsAt;
    clearTimeout(this.#expiry);
    this.#expiry = setTimeout(() => this.#endTerm(`not renewed for ${this.#timing.renewMs} ms`), leftMs);
    if (this.#term !== undefined) return;
    this.#term = new AbortController();
    this.options.log.info({ lease: this.#label, identity: this.options.identity }, 'leading');
    this.#onTerm(this.#term.signal);
  }

  #endTerm(reason: string): void {
    const term = this.#term;
    if (term === undefined) return;
    this.#term = undefined;
    clearTimeout(this.#expiry);
    term.abort();
    this.options.log.warn({ lease: this.#label, reason }, 'stopped leading');
  }

  /** Reads the holder first, because an aborted request may have taken effect. */
  async #release(): Promise<void> {
    try {
      await withTimeout(this.#timing.renewMs / 2, async (signal) => {
        for (let tries = 0; tries < RELEASE_TRIES; tries++) {
          if (!(await this.#lease.read(signal)) || this.holder !== this.options.identity) return;
          // acquireTime stays, for the number of the next term.
          const nobody = { holderIdentity: '', leaseDurationSeconds: 1, renewTime: microTime() };
          if (await this.#lease.update(nobody, NO_HANDOVER, signal)) return;
        }
      });
    } catch (error) {
      const effect = `another replica takes over when the lease expires, in ${this.#timing.leaseMs / 1_000} s`;
      this.options.log.warn({ lease: this.#label, problem: messageOf(error), effect }, 'lease not released');
    }
  }

  #succeeded(): void {
    if (this.#problem === undefined) return;
    this.options.log.info({ lease: this.#label }, 'lease is reachable again');
    this.#problem = undefined;
    // The watches have probably met the same failure.
    this.#refresh();
  }

  /** Logs each problem once. */
  #failed(error: unknown): void {
    const problem = messageOf(error);
    if (problem === this.#problem) return;
    this.#problem = problem;
    const effect = this.isLeader
      ? `leadership ends ${this.#timing.renewMs / 1_000} s after the last renewal`
      : 'this replica cannot lead, so it does not publish';
    this.options.log.error({ lease: this.#label, problem, effect, ...this.#advice(error) }, 'lease is unreachable');
  }

  #advice(error: unknown): { readonly fix?: string } {
    const { namespace } = this.options;
    if (!(error instanceof ApiError)) return {};
    if (error.status === 403)
      return {
        fix: `grant get, create and update on leases (coordination.k8s.io) in namespace ${namespace}, or start a single replica without --leader-elect`,
      };
    if (error.status === 404) return { fix: `create the namespace ${namespace}, or name another with --namespace` };
    return {};
  }

  get #label(): string {
    return `${this.options.namespace}/${this.options.name}`;
  }
}
