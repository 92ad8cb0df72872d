import type { Logger } from 'pino';
import { objectLabel } from '../render/protocol/keys.js';
import { quarantineEffect, type QuarantineEntry } from '../render/protocol/objects.js';

/** Says once what came into quarantine and what left it. */
export class QuarantineReport {
  #entries: readonly QuarantineEntry[] = [];

  constructor(private readonly log: Pick<Logger, 'info' | 'warn'>) {}

  /** As last told. */
  get entries(): readonly QuarantineEntry[] {
    return this.#entries;
  }

  /** Gives what has changed. */
  tell(now: readonly QuarantineEntry[]): { readonly came: QuarantineEntry[]; readonly left: QuarantineEntry[] } {
    const before = new Set(this.#entries.map(entryKey));
    // Held for another reason by now, it has not left.
    const after = new Set(now.map(label));
    const came = now.filter((candidate) => !before.has(entryKey(candidate)));
    const left = this.#entries.filter((candidate) => !after.has(label(candidate)));
    for (const entry of came) {
      const effect = quarantineEffect(entry);
      this.log.warn({ object: label(entry), reason: entry.reason, effect }, 'object quarantined');
    }
    for (const entry of left) this.log.info({ object: label(entry) }, 'object left quarantine');
    this.#entries = now;
    return { came, left };
  }
}

function entryKey(entry: QuarantineEntry): string {
  return `${label(entry)} ${entry.reason} ${entry.effect ?? ''}`;
}

function label({ alias, namespace, name }: QuarantineEntry): string {
  return objectLabel(alias, namespace, name);
}
