import type { Logger } from 'pino';
import { refKey, refLabel } from '../render/protocol/keys.js';
import { quarantineEffect, type QuarantineEntry } from '../render/protocol/objects.js';

/** Logs each object once when it enters or leaves quarantine. */
export class QuarantineReport {
  #entries: readonly QuarantineEntry[] = [];

  constructor(private readonly log: Pick<Logger, 'info' | 'warn'>) {}

  get entries(): readonly QuarantineEntry[] {
    return this.#entries;
  }

  /** Returns the difference from the previous entries. */
  update(now: readonly QuarantineEntry[]): { readonly came: QuarantineEntry[]; readonly left: QuarantineEntry[] } {
    const before = new Set(this.#entries.map(entryKey));
    // An object whose reason has changed has not left.
    const after = new Set(now.map(refKey));
    const came = now.filter((candidate) => !before.has(entryKey(candidate)));
    const left = this.#entries.filter((candidate) => !after.has(refKey(candidate)));
    for (const entry of came) {
      const effect = quarantineEffect(entry);
      this.log.warn({ object: refLabel(entry), reason: entry.reason, effect }, 'object quarantined');
    }
    for (const entry of left) this.log.info({ object: refLabel(entry) }, 'object left quarantine');
    this.#entries = now;
    return { came, left };
  }
}

function entryKey(entry: QuarantineEntry): string {
  return `${refKey(entry)} ${entry.reason} ${entry.effect ?? ''}`;
}
