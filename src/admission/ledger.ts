import { refKey } from '../render/protocol/keys.js';
import type { AdmittedRenders, ThreadApi } from '../render/protocol/messages.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import type { ReviewedChange } from './reviewed-change.js';

/** The render thread's copy of the ledger, which gets every addition and removal in order. */
export interface LedgerSink {
  remember(body: ThreadApi['remember'][0]): void;
  forget(body: ThreadApi['forget'][0]): void;
}

interface Entry {
  readonly number: number;
  readonly alias: string;
  readonly identity: string;
  readonly bytes: number;
  readonly expiry: NodeJS.Timeout;
  /** The revision at which the watch delivered it. The entry stays until the accepted root has that revision. */
  shownAt: number | undefined;
}

const LIFETIME_MS = 5_000;
const MAX_ENTRIES = 1_000;
const MAX_BYTES = 32 * 1024 * 1024;

/**
 * The changes that this replica admitted and the accepted root does not have yet, so that reviews in quick succession see
 * each other (docs/internals/architecture.md#admission). It only makes reviews stricter, is not shared between replicas, and its
 * entries expire, because an admitted object may never be stored. The render thread keeps the contents: sending them with
 * every review would cost more than the review.
 */
export class Ledger {
  /** By uid, or by name without one. Oldest first, and the render thread has exactly these. */
  readonly #entries = new Map<string, Entry>();
  /** The entry keys of each name. A name that is reused with another uid has several. */
  readonly #keys = new Map<string, Set<string>>();
  /** The sum over the entries. */
  #bytes = 0;
  /** Numbers are never reused. */
  #last = 0;

  constructor(private readonly sink: LedgerSink) {}

  get size(): number {
    return this.#entries.size;
  }

  /** Adds an admitted change, unless it is a dry run. */
  add(reviewed: ReviewedChange, renders: AdmittedRenders = {}): void {
    if (reviewed.dryRun) return;
    const { change } = reviewed;
    const own = refKey(change);
    const key = reviewed.objectUid || own;
    this.#drop(key);
    const number = ++this.#last;
    const bytes = change.text?.length ?? 0;
    const expiry = setTimeout(() => this.#drop(key), LIFETIME_MS).unref();
    this.#entries.set(key, { number, alias: change.alias, identity: own, bytes, expiry, shownAt: undefined });
    this.#keys.getOrInsert(own, new Set()).add(key);
    this.#bytes += bytes;
    this.sink.remember({ number, change, ...renders });
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= MAX_ENTRIES && this.#bytes <= MAX_BYTES) break;
      this.#drop(oldest);
    }
  }

  /** The entries of the reviewed object itself, which its review must not see. */
  own(reviewed: ReviewedChange): readonly number[] {
    const keys = new Set(this.#keys.get(refKey(reviewed.change))).add(reviewed.objectUid);
    return [...keys].flatMap((key) => this.#entries.get(key)?.number ?? []).sort((a, b) => a - b);
  }

  /** The entries that the watch has delivered. The backlog has them as they were stored. */
  get delivered(): readonly number[] {
    return [...this.#entries.values()].flatMap(({ number, shownAt }) => (shownAt === undefined ? [] : [number]));
  }

  /** The watch has delivered these changes. Entries with generated names are matched by uid. */
  shown(changes: readonly ObjectChange[], revision: number): void {
    if (this.#entries.size === 0) return;
    const identities = new Set(changes.map(refKey));
    for (const [key, entry] of this.#entries) {
      if (entry.shownAt !== undefined) continue;
      // Only texts of the entry's own alias are searched, because EndpointSlices are large and frequent.
      const isNamed = ({ alias, text }: ObjectChange): boolean =>
        alias === entry.alias && text?.includes(`"${key}"`) === true;
      if (identities.has(entry.identity) || changes.some(isNamed)) entry.shownAt = revision;
    }
  }

  /** The accepted root has seen the stores up to this revision. */
  accepted(revision: number): void {
    for (const [key, entry] of this.#entries)
      if (entry.shownAt !== undefined && entry.shownAt <= revision) this.#drop(key);
  }

  #drop(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    clearTimeout(entry.expiry);
    this.#entries.delete(key);
    const keys = this.#keys.get(entry.identity);
    keys?.delete(key);
    if (keys?.size === 0) this.#keys.delete(entry.identity);
    this.#bytes -= entry.bytes;
    this.sink.forget({ number: entry.number });
  }
}
