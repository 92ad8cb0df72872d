import { isDeepStrictEqual } from 'node:util';
import type { Withdrawal } from './messages.js';

interface Entry {
  readonly withdrawal: Withdrawal;
  readonly withdrawnAt: number;
  /** A Pod first terminates, and is gone later. A publication can have the first change without the second. */
  readonly changedAt: number;
}

/** Most withdrawals are published sooner, and then cost the proxies nothing. */
const PATIENCE_MS = 500;
/** Each announcement can make every proxy write a release. */
const ANNOUNCE_MS = 250;
/** Bounds a line of the stream. Further addresses wait for the publication, or for the table of endpoints. */
export const MAX_WITHDRAWALS = 2_000;

/** The addresses that have stopped being ready, until a cycle has published that. */
export class WithdrawalLog {
  /** By Service and address. */
  readonly #entries = new Map<string, Entry>();
  #overdue: readonly Withdrawal[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** @param announce Called after `overdue` has changed. */
  constructor(private readonly announce: () => void) {}

  /** Those that have waited too long. It never has an address that is ready. */
  get overdue(): readonly Withdrawal[] {
    return this.#overdue.filter(([service, address]) => this.#entries.has(keyOf(service, address)));
  }

  record(service: string, address: string, state: Withdrawal[2] | 'ready'): void {
    const key = keyOf(service, address);
    const known = this.#entries.get(key);
    const now = performance.now();
    if (state === 'ready') {
      this.#entries.delete(key);
    } else if (known !== undefined || this.#entries.size < MAX_WITHDRAWALS) {
      const withdrawnAt = known?.withdrawnAt ?? now;
      this.#entries.set(key, { withdrawal: [service, address, state], withdrawnAt, changedAt: now });
    }
    this.#reviewLater();
  }

  /** @param time The publication has every change from before it. */
  forgetBefore(time: number): void {
    for (const [key, { changedAt }] of this.#entries) {
      if (changedAt < time) this.#entries.delete(key);
    }
    this.#overdue = this.overdue;
  }

  #reviewLater(): void {
    this.#timer ??= setTimeout(() => this.#review(), ANNOUNCE_MS).unref();
  }

  #review(): void {
    const before = this.#overdue;
    const limit = performance.now() - PATIENCE_MS;
    const entries = [...this.#entries.values()].filter(({ withdrawnAt }) => withdrawnAt <= limit);
    this.#overdue = entries.map(({ withdrawal }) => withdrawal);
    this.#timer = undefined;
    if (entries.length < this.#entries.size) this.#reviewLater();
    if (!isDeepStrictEqual(before, this.#overdue)) this.announce();
  }
}

function keyOf(service: string, address: string): string {
  return `${service} ${address}`;
}
