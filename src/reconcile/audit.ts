import { createHash } from 'node:crypto';
import type { Logger } from 'pino';
import { type CheckFile, type CheckOutcome, versionOf } from '../check/checker.js';
import type { AuditedOutput } from '../check/passed-certificates.js';
import { isWidened, type PlannedCheck, type ScopePolicy } from '../check/scope-policy.js';
import { verdictKey } from '../check/verdict-cache.js';
import type { Fallback } from '../dataplane/fallback/fallback.js';
import type { RenderHost } from '../render/host/render-host.js';
import { AdaptiveTimeout } from '../util/adaptive-timeout.js';
import { messageOf } from '../util/system-error.js';
import { AuditCoverage } from './audit-coverage.js';
import type { Checked, CheckOptions } from './check-render.js';
import type { Role } from './role.js';

export interface AuditOptions extends Omit<CheckOptions, 'host'> {
  readonly host: Pick<RenderHost, 'request' | 'rooted'>;
  readonly policy: ScopePolicy;
  /** `check.timeout`. */
  readonly timeoutMs: number;
  readonly log: Pick<Logger, 'info' | 'warn' | 'error'>;
  readonly fallback: Pick<Fallback, 'save' | 'clear'> | undefined;
  /** Whether another replica has this as its `verifiedOutput`. Never rejects. Undefined for a single server. */
  readonly isVerifiedElsewhere?: ((output: string) => Promise<boolean>) | undefined;
  /** The accepted output is invalid, and a reconcile has to repair it. */
  readonly onFailed: () => void;
}

interface Output extends AuditedOutput {
  readonly hash: string;
}

/** The pause after an audit, as a multiple of a full check's duration. So audits run a tenth of the time at most, and cheaper ones no more often. */
const PAUSE_FACTOR = 9;
const MIN_PAUSE_MS = 5_000;
/** A standby waits this many pauses, in which the leader can end its own pause and audit the same output. */
const STANDBY_PAUSES = 2;
/** An audit has low priority, so it gets this many times the timeout of another check. */
const TIMEOUT_FACTOR = 10;

const PLAN: PlannedCheck = { scope: 'full', reason: 'audit' };
const PART: PlannedCheck = { scope: 'text', reason: 'audit' };

/** Checks all of the newest accepted output, in the background (docs/concepts/checks.md#the-audit). Outputs in between are skipped. */
export class Audit {
  readonly #timeout: AdaptiveTimeout;
  readonly #coverage: AuditCoverage;
  /** The duration of the last full check that passed. */
  #fullMs = 0;
  /** The last verdict is another server's, which a leader does not build on. */
  #hasAdopted = false;
  #acceptedDigest: string | undefined;
  #verifiedDigest: string | undefined;
  #verifiedOutput: string | undefined;
  #notBefore = 0;
  #pauseMs = MIN_PAUSE_MS;
  /** Since when a standby has had an output that no audit has covered. */
  #waitingSince: number | undefined;
  #leads = false;
  #timer: NodeJS.Timeout | undefined;
  #running: Promise<void> | undefined;
  #runningDigest: string | undefined;
  #cancel = new AbortController();
  #problem: string | undefined;
  #isClosed = false;
  /** False if the configuration asks for full checks only. */
  #isScoped = true;
  /** The term in which this replica leads, and the last one in which it saved a fallback. */
  #term: AbortSignal | undefined;
  #savedIn: AbortSignal | undefined;
  /** Keeps what a full check has shown of the accepted output. Set between `accepted` and `published`. */
  #keepAccepted: (() => void) | undefined;

  constructor(private readonly options: AuditOptions) {
    this.#timeout = new AdaptiveTimeout(options.timeoutMs);
    this.#coverage = new AuditCoverage(options.checker);
  }

  /** Set while the accepted output fails a full check, or the last audit gave no verdict. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** A hash of the files that last passed an audit, and of the checker's version. */
  get verifiedOutput(): string | undefined {
    return this.#verifiedOutput;
  }

  /** A render has become the accepted root. `checked` is undefined if its output had not changed. */
  async accepted(digest: string, checked: Checked | undefined, role: Role): Promise<void> {
    const { host, policy, fallback } = this.options;
    const isFull = checked?.plan.scope === 'full';
    const isVerified = isFull || (digest === this.#verifiedDigest && policy.doubt === undefined);
    this.#acceptedDigest = digest;
    this.#leads = role.leads;
    this.#term = role.leads && fallback !== undefined ? role.signal : undefined;
    if (isFull) {
      this.#isScoped = isWidened(checked.plan);
      this.#passedInFull(checked.outcome.durationMs);
      this.#pauseAfter(checked.outcome.durationMs);
    }
    if (isVerified) {
      // An audit of an output that is already verified is the rare full one.
      if (isFull || digest !== this.#runningDigest) this.#cancel.abort();
      this.#verified(digest);
    }
    this.#schedule();
    await host.request('auditAccepted', { isVerified });
    if (this.#isScoped && isFull) await this.#noteFull(checked);
    else if (!this.#isScoped && this.#term !== undefined) fallback?.clear(this.#term);
  }

  async #noteFull({ render, files }: Checked): Promise<void> {
    const { host, fallback } = this.options;
    const output = { files: await files(), settings: await host.request('auditSettings', { render }) };
    const term = this.#term;
    this.#savedIn = term ?? this.#savedIn;
    this.#keepAccepted = () => {
      if (term !== undefined) fallback?.save(output.files, term);
      this.#coverage.passedInFull(output.files, this.#coverage.partOf(output, true).proofs);
      this.#schedule();
    };
  }

  /** The accepted output has been published, or could not be. Writing the fallback or hashing the certificates earlier would have delayed that. */
  published(): void {
    this.#keepAccepted?.();
    this.#keepAccepted = undefined;
  }

  /** Every check is full until the new checker has passed an accepted output, so its first audit does not wait. */
  checkerChanged(): void {
    if (this.#problem === undefined) void this.run();
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (!this.#isNeeded) this.#waitingSince = undefined;
    if (this.#running !== undefined) return;
    const now = performance.now();
    if (!this.#isNeeded) {
      const { fullDueAt = now } = this.#coverage;
      if (fullDueAt > now) this.#timer = setTimeout(() => this.#schedule(), fullDueAt - now).unref();
      return;
    }
    this.#waitingSince ??= now;
    const dueAt = this.#reliesOnLeader ? this.#waitingSince + STANDBY_PAUSES * this.#pauseMs : this.#notBefore;
    this.#timer = setTimeout(() => void this.run(), Math.max(0, dueAt - now)).unref();
  }

  /** A new leader and a new checker audit by themselves. */
  get #reliesOnLeader(): boolean {
    const { isVerifiedElsewhere, policy } = this.options;
    return !this.#leads && isVerifiedElsewhere !== undefined && policy.doubt === undefined;
  }

  /** Audits now if it is needed, or joins the audit that is running. Never rejects. */
  run(): Promise<void> {
    const digest = this.#acceptedDigest;
    if (this.#running === undefined && digest !== undefined && this.#isNeeded) {
      this.#cancel = new AbortController();
      this.#runningDigest = digest;
      this.#running = this.#audit(digest, this.#cancel.signal)
        .catch((error: unknown) => this.#noVerdict(messageOf(error).split('\n')[0] ?? ''))
        .finally(() => {
          this.#running = undefined;
          this.#waitingSince = undefined;
          this.#schedule();
        });
    }
    return this.#running ?? Promise.resolve();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#cancel.abort();
    await this.#running;
  }

  /** After a failed audit or a lost thread, the reconcile loop runs the full check itself. */
  get #isNeeded(): boolean {
    const { doubt } = this.options.policy;
    if (this.#isClosed || !this.#isScoped || !this.options.host.rooted || doubt === 'audit-failed') return false;
    const isNewLeader = this.#term?.aborted === false && this.#term !== this.#savedIn;
    if (isNewLeader || doubt === 'checker-changed') return true;
    return this.#acceptedDigest !== this.#verifiedDigest || this.#coverage.isFullDue;
  }

  #passedInFull(durationMs: number): void {
    this.#fullMs = durationMs;
    this.#hasAdopted = false;
    this.#timeout.succeeded(durationMs);
  }

  #pauseAfter(durationMs: number): void {
    this.#pauseMs = Math.max(MIN_PAUSE_MS, Math.max(durationMs, this.#fullMs) * PAUSE_FACTOR);
    this.#notBefore = performance.now() + this.#pauseMs;
  }

  async #audit(digest: string, signal: AbortSignal): Promise<void> {
    const started = performance.now();
    let isAdopted = false;
    try {
      const output = await this.#readOutput();
      isAdopted = await this.#adopt(digest, output, signal);
      if (!isAdopted) await this.#check(digest, output, signal);
    } finally {
      if (!isAdopted) this.#pauseAfter(performance.now() - started);
    }
  }

  /** Takes over another replica's verdict on the same files. It stays out of the cache, so a new leader checks again. */
  async #adopt(digest: string, { hash }: Output, signal: AbortSignal): Promise<boolean> {
    const { host, log, isVerifiedElsewhere } = this.options;
    const hasPassed = this.#reliesOnLeader && (await isVerifiedElsewhere?.(hash)) === true;
    if (!hasPassed || !this.#reliesOnLeader || signal.aborted) return false;
    const ended = host.request('auditEnd', { result: 'passed' });
    log.info({ digest, by: 'another server' }, 'audit passed');
    this.#hasAdopted = true;
    this.#coverage.passedElsewhere();
    this.#verified(digest);
    await ended;
    return true;
  }

  async #check(digest: string, output: Output, signal: AbortSignal): Promise<void> {
    const { files, hash } = output;
    const needsFull = this.options.policy.doubt !== undefined || (this.#hasAdopted && this.#leads);
    const part = this.#coverage.partOf(output, needsFull);
    const { outcome, skipped } = await this.#verdict(digest, files, part.files, signal);
    if (outcome.kind === 'passed') this.#verifiedOutput = hash;
    if (outcome.kind === 'passed' && !signal.aborted) {
      if (skipped > 0) this.#coverage.passedInPart(part.proofs);
      else {
        this.#coverage.passedInFull(files, part.proofs);
        this.#passedInFull(outcome.durationMs);
      }
    }
    // Sent first, so that the thread has the result before the reconcile that follows from it.
    const ended = this.options.host.request('auditEnd', { result: signal.aborted ? 'unavailable' : outcome.kind });
    if (!signal.aborted) this.#conclude(digest, outcome, files, skipped);
    await ended;
  }

  /** A refusal always comes from the whole output, and only that verdict is cached. */
  async #verdict(
    digest: string,
    whole: readonly CheckFile[],
    part: readonly CheckFile[],
    signal: AbortSignal,
  ): Promise<{ readonly outcome: CheckOutcome; readonly skipped: number }> {
    const { checker, verdicts } = this.options;
    const timeoutMs = this.#timeout.ms * TIMEOUT_FACTOR;
    const check = (files: readonly CheckFile[], plan: PlannedCheck): Promise<CheckOutcome> =>
      checker.check({ files: () => Promise.resolve(files), lane: 'audit', plan, timeoutMs, signal });
    const key = verdictKey(checker, digest, PLAN);
    const known = verdicts.get(key);
    // A known refusal is checked again, so that the metrics count it.
    if (known?.kind === 'passed' && !this.#coverage.isFullDue) return { outcome: known, skipped: 0 };
    const ofPart = part === whole ? undefined : await check(part, PART);
    if (ofPart !== undefined && ofPart.kind !== 'refused')
      return { outcome: ofPart, skipped: whole.length - part.length };
    const outcome = await check(whole, PLAN);
    verdicts.put(key, outcome);
    return { outcome, skipped: 0 };
  }

  /** The digest of a render depends on its thread, so replicas compare the text. */
  async #readOutput(): Promise<Output> {
    const { host, checker } = this.options;
    const settings = await host.request('auditBegin', null);
    const files: CheckFile[] = [];
    const hash = createHash('sha256').update(await versionOf(checker));
    for (;;) {
      const page = await host.request('auditFiles', null);
      if (page.length === 0) return { files, settings, hash: hash.digest('hex') };
      for (const { name, text } of page) hash.update(`\0${name}\0${text.length}\0`).update(text);
      files.push(...page);
    }
  }

  /** @param skipped The number of certificates that were left out. */
  #conclude(digest: string, outcome: CheckOutcome, files: readonly CheckFile[], skipped: number): void {
    switch (outcome.kind) {
      case 'passed':
        this.options.log.info({ digest, durationMs: Math.round(outcome.durationMs), skipped }, 'audit passed');
        this.#saveFallback(files);
        return this.#verified(digest);
      case 'refused':
        return this.#failed(digest, outcome);
      case 'unavailable':
        if (outcome.reason === 'timeout') this.#timeout.expired();
        return this.#noVerdict(outcome.message);
    }
  }

  #verified(digest: string): void {
    const { policy, log } = this.options;
    if (policy.doubt === 'audit-failed') log.info({ digest }, 'audit failure resolved');
    this.#verifiedDigest = digest;
    this.#problem = undefined;
    policy.verified();
  }

  #saveFallback(files: readonly CheckFile[]): void {
    if (this.#term === undefined) return;
    this.#savedIn = this.#term;
    this.options.fallback?.save(files, this.#term);
  }

  #failed(digest: string, { findings }: CheckOutcome & { kind: 'refused' }): void {
    const { policy, log, onFailed } = this.options;
    const { file, line, text } = findings.find(({ severity }) => severity === 'alert') ?? {};
    this.#problem = `the accepted configuration fails a full check: ${text || 'the message is withheld'}`;
    const effect = 'the objects that cause it are quarantined; every check is full until the configuration passes';
    const fix =
      policy.doubt === 'checker-changed'
        ? 'the checker was replaced: correct what the new one refuses, or restore the old one'
        : 'correct the quarantined objects and report this as a bug; if it repeats, set check.scope to full';
    log.error({ digest, problem: this.#problem, file, line, effect, fix }, 'audit failed');
    policy.auditFailed();
    onFailed();
  }

  #noVerdict(cause: string): void {
    if (this.#cancel.signal.aborted) return;
    this.#problem = `the audit gave no verdict: ${cause}`;
    this.options.log.warn({ cause, effect: 'scoped checks continue, and the audit is repeated' }, 'audit incomplete');
  }
}
