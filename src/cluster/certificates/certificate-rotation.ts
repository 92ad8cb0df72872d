import { X509Certificate } from 'node:crypto';
import { covers } from './certificate-pair.js';
import { issueCertificate } from './issue-certificate.js';
import { anchorOf, expiryOf, validUntil, type TlsContent } from './tls-secret.js';

export interface RotationOptions {
  /** DNS names and addresses of new certificates. */
  readonly names: readonly string[];
  /** The name that the API server connects to. A certificate that lacks it is unusable. */
  readonly calledName: string;
  readonly lifetimeMs: number;
  /** The time for a changed caBundle to reach every API server, and a changed Secret every replica. */
  readonly propagationMs: number;
}

export interface RotationView {
  /** The Secret's content, or undefined if there is no Secret. */
  readonly stored: TlsContent | undefined;
  /** The last valid content, which this replica serves. */
  readonly held: TlsContent | undefined;
  /** Reads the CAs in the webhook's caBundle. Undefined if the webhook is not registered. */
  readonly trusted: () => Promise<readonly string[] | undefined>;
  /** Wall clock, milliseconds since 1970. */
  readonly now: number;
  /** Monotonic clock, milliseconds. */
  readonly elapsed: number;
}

export type RotationStep =
  | { readonly kind: 'write'; readonly what: string; readonly content: TlsContent }
  | { readonly kind: 'wait'; readonly ms: number; readonly untrusted?: true };

/** A certificate is renewed when this part of its lifetime is left. */
const RENEW_AT = 1 / 3;

/**
 * Decides the next step of a certificate rotation. It stores its progress in the Secret, so any leader can resume it.
 * 1. Announce: add a new CA to the bundle, and store the pair that it signed as `next`.
 * 2. Swap: serve `next`, once the API server has trusted its CA for `propagationMs`.
 * 3. Retire: remove the other CAs from the bundle, `propagationMs` after the swap.
 * So every pair that may still be served is trusted by every bundle that may still be in use. Waiting times are not
 * stored: a new leader starts them again.
 */
export class Rotation {
  #waitsFor: string | undefined;
  #since = 0;

  constructor(private readonly options: RotationOptions) {}

  async step(view: RotationView): Promise<RotationStep> {
    const { stored, held, now } = view;
    const base = [stored, held].find(
      (content) => content !== undefined && this.#remainingMs(content, content.pair, now) > 0,
    );
    if (base === undefined) return this.#replaceAtOnce(stored, now);
    // The Secret was deleted or damaged. Restore the served pair and rotate from it, so that no handshake fails.
    if (base !== stored) return this.#announce(base, view);
    const renewMs = this.options.lifetimeMs * RENEW_AT;
    const { next, bundle } = base;
    if (next !== undefined && this.#remainingMs(base, next, now) > renewMs)
      return this.#swapWhenTrusted(base, next, view);
    const restMs = this.#remainingMs(base, base.pair, now) - renewMs;
    if (restMs <= 0) return this.#announce(base, view);
    if (next !== undefined || bundle.length > 1) return this.#retireWhenUnused(base, view);
    return { kind: 'wait', ms: restMs };
  }

  /** No valid pair exists, so every handshake fails already and there is no reason to wait for propagation. */
  async #replaceAtOnce(stored: TlsContent | undefined, now: number): Promise<RotationStep> {
    if (stored?.next !== undefined && this.#remainingMs(stored, stored.next, now) > 0)
      return { kind: 'write', what: 'replaced by the next one', content: swapped(stored, stored.next) };
    const { cert, key, ca } = await this.#issue(now);
    return { kind: 'write', what: 'issued', content: { pair: { cert, key }, bundle: [ca] } };
  }

  async #announce(base: TlsContent, { stored, now }: RotationView): Promise<RotationStep> {
    const { cert, key, ca } = await this.#issue(now);
    const own = anchorOf(base.pair.cert, base.bundle);
    // Drop the CA of a `next` that is still in the Secret: it was never served. One known only from memory may have
    // been.
    const stale = base.next === undefined || base !== stored ? undefined : anchorOf(base.next.cert, base.bundle);
    const kept = base.bundle.filter((pem) => pem === own || (pem !== stale && expiryOf(pem) > now));
    const content = { pair: base.pair, bundle: [...kept, ca], next: { cert, key } };
    return { kind: 'write', what: 'announced', content };
  }

  async #swapWhenTrusted(
    base: TlsContent,
    next: NonNullable<TlsContent['next']>,
    { trusted, elapsed }: RotationView,
  ): Promise<RotationStep> {
    const bundle = await trusted();
    const isTrusted = bundle === undefined || anchorOf(next.cert, bundle) !== undefined;
    if (isTrusted && this.#hasWaited(`swap ${next.cert}`, elapsed))
      return { kind: 'write', what: 'swapped', content: swapped(base, next) };
    if (isTrusted) return this.#poll();
    this.#waitsFor = undefined;
    return { ...this.#poll(), untrusted: true };
  }

  #retireWhenUnused({ pair, bundle }: TlsContent, { elapsed }: RotationView): RotationStep {
    if (!this.#hasWaited(`retire ${bundle.join('')}`, elapsed)) return this.#poll();
    const own = anchorOf(pair.cert, bundle);
    return { kind: 'write', what: 'old CA retired', content: { pair, bundle: own === undefined ? bundle : [own] } };
  }

  #hasWaited(what: string, elapsed: number): boolean {
    if (this.#waitsFor !== what) this.#since = elapsed;
    this.#waitsFor = what;
    return elapsed - this.#since >= this.options.propagationMs;
  }

  #poll(): RotationStep & { readonly kind: 'wait' } {
    return { kind: 'wait', ms: this.options.propagationMs / 10 };
  }

  #remainingMs({ bundle }: TlsContent, pair: TlsContent['pair'], now: number): number {
    const until = validUntil(pair, bundle);
    if (until === undefined || !covers(new X509Certificate(pair.cert), this.options.calledName)) return 0;
    return until - now;
  }

  #issue(now: number): ReturnType<typeof issueCertificate> {
    const { names, lifetimeMs } = this.options;
    return issueCertificate({ names, authority: 'rendergate CA', lifetimeMs, now });
  }
}

function swapped({ bundle }: TlsContent, next: TlsContent['pair']): TlsContent {
  return { pair: next, bundle };
}
