import type { ThreadApi } from '../render/protocol/messages.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import type { ReviewedChange } from './reviewed-change.js';

/** The render thread's half of the ledger: told of every change that comes into it and leaves it, in order. */
export interface LedgerGroundKeeper {
  remember(body: ThreadApi['remember'][0]): void;
  forget(body: ThreadApi['forget'][0]): void;
}

interface Entry {
  readonly number: number;
  readonly alias: string;
  readonly identity: string;
  readonly bytes: number;
  readonly expiry: NodeJS.Timeout;
  /** Store revision at which the watch has shown it; it stays until the accepted root has seen that. */
  shownAt: number | undefined;
}

const LIFETIME_MS = 5_000;
const MAX_ENTRIES = 1_000;
const MAX_BYTES = 32 * 1024 * 1024;

/**
 * Objects admitted here that the accepted root does not have yet, so that two reviews in quick succession see each other
 * (docs/architecture.md#admission). It only adds strictness, is not shared between replicas, and forgets by itself: an admitted object may
 * never be stored (protocol line B4). The changes themselves are the render thread's: a review only names what it must
 * not see, since a full ledger with every review would cost more than the review.
 */
export class Ledger {
  readonly #entries = new Map<string, Entry>();
  /** Keys of the entries of each identity: a name that was generated anew may have several. */
  readonly #keys = new Map<string, Set<string>>();
  #bytes = 0;
  #last = 0;

  constructor(private readonly keeper: LedgerGroundKeeper) {}

  get size(): number {
    return this.#entries.size;
  }

  /** Remembers an admitted change, with the render of its review if there is one; a dry run is never remembered. */
  add(reviewed: ReviewedChange, render?: number): void {
    if (reviewed.dryRun) return;
    const { change } = reviewed;
    const own = identity(change);
    const key = reviewed.objectUid || own;
    this.#drop(key);
    const number = ++this.#last;
    const bytes = change.text?.length ?? 0;
    const expiry = setTimeout(() => this.#drop(key), LIFETIME_MS).unref();
    this.#entries.set(key, { number, alias: change.alias, identity: own, bytes, expiry, shownAt: undefined });
    this.#keys.set(own, (this.#keys.get(own) ?? new Set()).add(key));
    this.#bytes += bytes;
    this.keeper.remember({ number, change, render });
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= MAX_ENTRIES && this.#bytes <= MAX_BYTES) break;
      this.#drop(oldest);
    }
  }

  /** Numbers of what is remembered of the reviewed object itself, which its own review must not see. */
  own(reviewed: ReviewedChange): readonly number[] {
    const keys = new Set(this.#keys.get(identity(reviewed.change))).add(reviewed.objectUid);
    return [...keys].flatMap((key) => this.#entries.get(key)?.number ?? []).sort((a, b) => a - b);
  }

  /** The watch has shown a newer event of these identities (or of these uids, for generated names). */
  shown(changes: readonly ObjectChange[], revision: number): void {
    if (this.#entries.size === 0) return;
    const identities = new Set(changes.map(identity));
    for (const [key, entry] of this.#entries) {
      if (entry.shownAt !== undefined) continue;
      // EndpointSlices are large and come all the time: their texts are searched for nobody but themselves.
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
    this.keeper.forget({ number: entry.number });
  }
}

function identity(change: ObjectChange): string {
  return `${change.alias} ${change.namespace}/${change.name}`;
}
