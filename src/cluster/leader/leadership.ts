import type { Logger } from 'pino';
import type { ApiCall, ApiClient } from '../client/api-client.js';
import { ApiError, hasStatus, ignoreMissing } from '../client/api-error.js';
import { microTime } from '../client/micro-time.js';
import { messageOf } from '../../util/system-error.js';
import { Notifier } from '../../util/notifier.js';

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
  return { leaseMs: leaseMs * scale, renewMs: renewMs * scale, retryMs: retryMs * scale };
}

export interface LeadershipOptions {
  readonly client: Pick<ApiClient, 'json'>;
  readonly namespace: string;
  /** The name of the Lease. */
  readonly name: string;
  /** Must be unique: two processes with the same identity would both lead. */
  readonly identity: string;
  readonly log: Logger;
  readonly timing?: LeadershipTiming;
}

interface LeaseSpec {
  readonly holderIdentity?: string;
  readonly leaseDurationSeconds?: number;
  readonly acquireTime?: string;
  readonly renewTime?: string;
  readonly leaseTransitions?: number;
}

interface Lease {
  readonly metadata: { readonly resourceVersion?: string };
  readonly spec?: LeaseSpec;
}

/** `contended`: a concurrent write won, or this process yielded. The next attempt shows who holds the Lease. */
type Outcome = 'held' | 'taken' | 'contended';

/** Spreads the attempts of processes that lost their leader at the same time. */
const JITTER = 0.2;
const RELEASE_TRIES = 3;
/** Within this many retry periods, every other process has made an attempt. */
const YIELD_TRIES = 3;

/**
 * Leader election on a Lease, modelled on client-go's leaderelection. Writes carry the resourceVersion, so only one of
 * two concurrent writes succeeds. The timestamps in the Lease are ignored: it expires when it has not changed for its
 * duration on the local clock. The leader's term ends earlier, counted from the start of its last successful request. A
 * process that is paused for longer (SIGSTOP) notices when it resumes.
 */
export class Leadership {
  readonly #timing: LeadershipTiming;
  /** The Lease as last read or written. */
  #lease: Lease | undefined;
  #seenAt = Number.NEGATIVE_INFINITY;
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

  /** Whether this process would lead without publishing. It then takes only a Lease that the others have left vacant. */
  yields: () => boolean = () => false;
  /** Whether the holder is known to have ended, so that its Lease need not expire first. */
  succeeds: (holder: string) => boolean = () => false;
  #vacantSince: number | undefined;

  constructor(private readonly options: LeadershipOptions) {
    this.#timing = options.timing ?? LEASE_TIMING;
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
    const holder = this.#lease?.spec?.holderIdentity;
    return holder === '' ? undefined : holder;
  }

  /** Why the Lease cannot be read or written, if so. */
  get problem(): string | undefined {
    return this.#problem;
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

  async #run(): Promise<void> {
    const { signal } = this.#closing;
    const timer = new Notifier();
    while (!signal.aborted) {
      await this.#try();
      await timer.wait(this.#timing.retryMs * (1 + JITTER * Math.random()), signal);
    }
  }

  async #try(): Promise<void> {
    const began = performance.now();
    try {
      const outcome = await this.#withTimeout((signal) => this.#acquireOrRenew(signal), this.#closing.signal);
      if (outcome === 'held') this.#hold(began);
      if (outcome === 'taken') this.#endTerm(`${this.holder ?? 'another'} holds the lease`);
      this.#succeeded();
    } catch (error) {
      if (!this.#closing.signal.aborted) this.#failed(error);
    }
  }

  /** The timeout leaves room for a second attempt before the term ends. */
  async #withTimeout<T>(work: (signal: AbortSignal) => Promise<T>, outer?: AbortSignal): Promise<T> {
    const limitMs = this.#timing.renewMs / 2;
    const bound = new AbortController();
    const stop = (): void => bound.abort(outer?.reason);
    const timer = setTimeout(() => bound.abort(new Error(`no answer within ${limitMs} ms`)), limitMs);
    outer?.addEventListener('abort', stop);
    try {
      return await work(bound.signal);
    } finally {
      clearTimeout(timer);
      outer?.removeEventListener('abort', stop);
    }
  }

  async #acquireOrRenew(signal: AbortSignal): Promise<Outcome> {
    // The leader renews without reading first. That fails only if another process has written.
    if (this.#term !== undefined && this.#lease !== undefined && (await this.#write(this.#claim(), signal)))
      return 'held';
    const exists = await this.#read(signal);
    // A deleted Lease may still have a leader, which notices the deletion only at its next renewal.
    if (this.#isTaken()) {
      this.#vacantSince = undefined;
      return 'taken';
    }
    this.#vacantSince ??= performance.now();
    const waits = performance.now() < this.#vacantSince + YIELD_TRIES * this.#timing.retryMs;
    if (waits && exists && this.#term === undefined && this.yields()) return 'contended';
    const written = exists ? await this.#write(this.#claim(), signal) : await this.#create(signal);
    return written ? 'held' : 'contended';
  }

  #isTaken(): boolean {
    const { holderIdentity = '', leaseDurationSeconds } = this.#lease?.spec ?? {};
    if (holderIdentity === '' || holderIdentity === this.options.identity || this.succeeds(holderIdentity))
      return false;
    const leaseMs = leaseDurationSeconds === undefined ? this.#timing.leaseMs : leaseDurationSeconds * 1_000;
    return performance.now() < this.#seenAt + leaseMs;
  }

  #claim(): LeaseSpec {
    const { identity } = this.options;
    const now = microTime();
    const before = this.#lease?.spec ?? {};
    const isRenewal = this.#term !== undefined && before.holderIdentity === identity;
    const nextTerm = Math.max(Date.now(), this.#acquiredAt + 1, this.#termNumber + 1);
    return {
      ...before,
      holderIdentity: identity,
      leaseDurationSeconds: Math.ceil(this.#timing.leaseMs / 1_000),
      acquireTime: microTime(isRenewal ? this.#termNumber : nextTerm),
      renewTime: now,
      leaseTransitions: (before.leaseTransitions ?? -1) + (isRenewal ? 0 : 1),
    };
  }

  get #acquiredAt(): number {
    return Date.parse(this.#lease?.spec?.acquireTime ?? '') || 0;
  }

  /** Returns false if the Lease does not exist. */
  async #read(signal: AbortSignal): Promise<boolean> {
    const lease = await this.options.client.json<Lease>({ path: this.#path, signal }).catch(ignoreMissing);
    if (lease !== undefined) this.#observe(lease);
    return lease !== undefined;
  }

  /** Keeps the Lease's other fields. Returns false on a conflict. */
  #write(spec: LeaseSpec, signal: AbortSignal): Promise<boolean> {
    return this.#unlessConflict({ method: 'PUT', path: this.#path, body: { ...this.#lease, spec }, signal });
  }

  #create(signal: AbortSignal): Promise<boolean> {
    const { namespace, name } = this.options;
    const body = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { namespace, name },
      spec: this.#claim(),
    };
    return this.#unlessConflict({ method: 'POST', path: this.#collectionPath, body, signal });
  }

  /** A PUT to a deleted Lease also returns false. The next attempt creates it. */
  async #unlessConflict(call: ApiCall): Promise<boolean> {
    try {
      this.#observe(await this.options.client.json<Lease>(call));
      return true;
    } catch (error) {
      const isGone = hasStatus(error, 404) && call.method === 'PUT';
      if (isGone || hasStatus(error, 409)) return false;
      throw error;
    }
  }

  /** Any write counts as a renewal. It is timed from when it was observed, which is never too early. */
  #observe(lease: Lease): void {
    if (lease.metadata.resourceVersion !== this.#lease?.metadata.resourceVersion) this.#seenAt = performance.now();
    this.#lease = lease;
  }

  get #collectionPath(): string {
    return `/apis/coordination.k8s.io/v1/namespaces/${encodeURIComponent(this.options.namespace)}/leases`;
  }

  get #path(): string {
    return `${this.#collectionPath}/${encodeURIComponent(this.options.name)}`;
  }

  #hold(began: number): void {
    const endsAt = began + this.#timing.renewMs;
    const leftMs = endsAt - performance.now();
    // Ignore a late response: another process may hold the Lease by now.
    if (this.#closing.signal.aborted || leftMs <= 0) return;
    // A renewal that outlasted its term starts no new one, because each term needs its own number.
    if (this.#term === undefined && this.#acquiredAt === this.#termNumber) return;
    this.#termNumber = this.#acquiredAt;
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
      await this.#withTimeout(async (signal) => {
        for (let tries = 0; tries < RELEASE_TRIES; tries++) {
          if (!(await this.#read(signal)) || this.holder !== this.options.identity) return;
          // acquireTime stays, for the number of the next term.
          const nobody = { holderIdentity: '', leaseDurationSeconds: 1, renewTime: microTime() };
          if (await this.#write({ ...this.#lease?.spec, ...nobody }, signal)) return;
        }
      });
    } catch (error) {
      const effect = `another replica takes over when the lease expires, in ${this.#timing.leaseMs / 1_000} s`;
      this.options.log.warn({ lease: this.#label, problem: messageOf(error), effect }, 'lease not released');
    }
  }

  #succeeded(): void {
    if (this.#problem !== undefined) this.options.log.info({ lease: this.#label }, 'lease is reachable again');
    this.#problem = undefined;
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
