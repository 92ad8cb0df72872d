import { hash } from 'node:crypto';
import { type StoredObject, uidOf } from '../../store/canonical.js';
import { type ObjectEdit, sameContent } from '../../store/object-store.js';
import { findKey, rawAlias, refKey } from '../protocol/keys.js';
import {
  type ObjectRef,
  type QuarantineEntry,
  type QuarantineRecord,
  refOf,
  type Verdict,
} from '../protocol/objects.js';
import { TIMEOUT_FAULT } from '../protocol/render-fault.js';
import type { RenderState } from '../session/render-state.js';
import { type Fallback, lastAccepted, type ListFallbacks } from './fallbacks.js';
import { RetryQueue } from './retry-queue.js';

interface Entry extends ObjectRef {
  readonly uid: string | undefined;
  readonly faults: readonly string[];
  readonly reason: string;
  /** Its last accepted revision, unless that is at fault too. */
  readonly accepted: StoredObject | undefined;
  /** What is rendered in its place; undefined when it is left out. */
  readonly served: Fallback | undefined;
  /** Hashes of the fallbacks that were at fault themselves. */
  readonly rejected: readonly string[];
  readonly verdict: Verdict | undefined;
  readonly refused: string;
  /** The inputs that its instances read. A change of any of them may repair it. */
  readonly reads: readonly string[];
}

export interface NewQuarantine extends ObjectRef {
  readonly faults: readonly string[];
  readonly reason: string;
  readonly current: StoredObject | undefined;
  readonly accepted: StoredObject | undefined;
  readonly reads: readonly string[];
  readonly verdict?: Verdict | undefined;
  readonly rejected?: readonly string[] | undefined;
}

/** Returns the stored revision. */
type FindObject = (ref: ObjectRef) => StoredObject | undefined;

/**
 * The stored objects that would break the render or the check. Each is replaced by a fallback or left out, so that other
 * changes can be published (docs/internals/architecture.md#reconcile). Adding or lifting an entry becomes an edit of the next render.
 */
export class Quarantine {
  /** After a failed audit, fallbacks come from this root instead of the accepted one. */
  fallback: RenderState | undefined;
  readonly #entries = new Map<string, Entry>();
  /** Objects that were added or lifted since the last commit. Their content is looked up late, because it may change. */
  #uncommitted = new Map<string, ObjectRef>();
  /** Every entry since the last acceptance, including the lifted ones. */
  #recent = new Map<string, Entry>();
  /** The objects that needed a check to leave quarantine at the last acceptance. */
  #heldAtAcceptance: readonly ObjectRef[] = [];
  /** For each fallback that the templates made, the last accepted revision, which no root has any more. */
  readonly #originals = new WeakMap<StoredObject, StoredObject | undefined>();
  readonly retries = new RetryQueue();

  constructor(private readonly listFallbacks: ListFallbacks = lastAccepted) {}

  get size(): number {
    return this.#entries.size;
  }

  has(ref: ObjectRef): boolean {
    return this.#entries.has(refKey(ref));
  }

  entry(ref: ObjectRef): QuarantineEntry | undefined {
    const entry = this.#entries.get(refKey(ref));
    return entry === undefined ? undefined : toEntry(entry);
  }

  entries(): readonly QuarantineEntry[] {
    return [...this.#entries.values()].map(toEntry);
  }

  /** The entry that a quarantined object would have with this stored revision. */
  entryWith(ref: ObjectRef, current: StoredObject | undefined): QuarantineEntry | undefined {
    const entry = this.#entries.get(refKey(ref));
    return entry && toEntry(this.#withFallback(entry, current));
  }

  verdictOf(ref: ObjectRef): Verdict | undefined {
    return this.#entries.get(refKey(ref))?.verdict;
  }

  /** Whether the templates made what is rendered in place of the object. */
  isSubstituted(ref: ObjectRef): boolean {
    return this.#entries.get(refKey(ref))?.served?.effect !== undefined;
  }

  /** Whether quarantining this stored revision would leave in place what is served now. */
  wouldKeep(ref: ObjectRef, current: StoredObject, served: StoredObject | undefined): boolean {
    const [fallback] = this.listFallbacks(ref, current, this.originalOf(served));
    return served !== undefined && sameContent(fallback?.object, served);
  }

  /** The accepted revision behind an object of a root. */
  originalOf(object: StoredObject | undefined): StoredObject | undefined {
    return object !== undefined && this.#originals.has(object) ? this.#originals.get(object) : object;
  }

  /** If the object is in quarantine already, the fault is that of its fallback, and the next one takes its place. */
  put(added: NewQuarantine): void {
    const { faults, reason, current, accepted, reads, verdict } = added;
    const entry = this.#entries.get(refKey(added));
    if (entry !== undefined) return this.#set(this.#withFallback(withoutServed(entry, added), current));
    const rejected = added.rejected ?? this.#recent.get(refKey(added))?.rejected ?? [];
    this.#set(this.#withFallback({ ...refOf(added), faults, reason, reads, verdict, accepted, rejected }, current));
  }

  /** Replaces what is known about the fault. The fallback stays. */
  update(ref: ObjectRef, fault: Partial<Pick<Entry, 'faults' | 'reason' | 'reads' | 'verdict'>>): void {
    const entry = this.#entries.get(refKey(ref));
    if (entry !== undefined) this.#entries.set(refKey(ref), { ...entry, ...fault });
  }

  /**
   * The object, or something that it read, has changed. The next render retries a template fault, which costs no check.
   * An object that the checker refused is queued, and gets the fallback for its new revision at once.
   */
  reconsider(ref: ObjectRef, current: StoredObject | undefined): void {
    const entry = this.#entries.get(refKey(ref));
    if (entry?.verdict === undefined) return this.lift(ref);
    if (contentHash(current) !== entry.refused) {
      if (current === undefined || sameContent(current, entry.served?.object)) return this.lift(ref);
      this.#set(this.#withFallback(entry, current));
    }
    this.retries.stage(ref);
  }

  /** Skips fallbacks that equal the refused revision. */
  #withFallback(entry: Omit<Entry, 'served' | 'uid' | 'refused'>, current: StoredObject | undefined): Entry {
    const accepted = sameContent(entry.accepted, current) ? undefined : entry.accepted;
    const fallbacks = this.listFallbacks(entry, current, accepted).filter(
      ({ object }) => !sameContent(object, current),
    );
    const hashes = entry.rejected.length === 0 ? [] : fallbacks.map(({ object }) => contentHash(object));
    const rejected = entry.rejected.filter((one) => hashes.includes(one));
    const served = fallbacks.find((_, at) => !rejected.includes(hashes[at] ?? ''));
    return { ...entry, accepted, served, rejected, uid: uidOf(current), refused: contentHash(current) };
  }

  #set(entry: Entry): void {
    const { served, accepted } = entry;
    if (served?.object !== undefined && served.effect !== undefined) this.#originals.set(served.object, accepted);
    this.#entries.set(refKey(entry), entry);
    this.#recent.set(refKey(entry), entry);
    this.#uncommitted.set(refKey(entry), refOf(entry));
  }

  /** The next render uses the object's stored revision again. */
  lift(ref: ObjectRef): void {
    if (this.#entries.delete(refKey(ref))) this.#uncommitted.set(refKey(ref), refOf(ref));
  }

  /** The last accepted revision, for when there is no accepted root to look it up in. */
  servedBefore(ref: ObjectRef): StoredObject | undefined {
    return this.#recent.get(refKey(ref))?.accepted;
  }

  /** Whether the object's fault depended on this input. */
  wasQuarantinedFor(ref: ObjectRef, input: string): boolean {
    return this.#recent.get(refKey(ref))?.reads.includes(input) === true;
  }

  /** Whether the object was quarantined for a timeout and has not been served since. */
  hasTimedOut(ref: ObjectRef): boolean {
    return this.#recent.get(refKey(ref))?.faults.some((fault) => fault.startsWith(TIMEOUT_FAULT)) === true;
  }

  /** Forgets the object's earlier fallbacks, so that none is served again. */
  forget(ref: ObjectRef): void {
    this.#recent.delete(refKey(ref));
  }

  /** A render was accepted. A verdict without evidence can depend on any object's text, so it ends when that changes. */
  accepted(hasNewText: () => boolean): void {
    const dependent = this.#heldAtAcceptance.filter((ref) => this.verdictOf(ref)?.evidence.length === 0);
    if (dependent.length > 0 && hasNewText()) {
      for (const ref of dependent) this.retries.stage(ref);
    }
    this.#heldAtAcceptance = [...this.#entries.values()].filter(({ verdict }) => verdict !== undefined).map(refOf);
    this.#recent = new Map(this.#entries);
    this.retries.promote();
  }

  /** Objects that left quarantine since a render was accepted. */
  released(): readonly ObjectRef[] {
    return [...this.#recent.values()].filter((entry) => !this.has(entry));
  }

  /** Objects that read one of these inputs. */
  readersOf(inputs: ReadonlySet<string>): readonly ObjectRef[] {
    return [...this.#entries.values()].filter((entry) => entry.reads.some((read) => inputs.has(read)));
  }

  /** Objects that have a new revision, or that read other objects. */
  possiblyRepaired(find: FindObject): readonly ObjectRef[] {
    return [...this.#entries.values()].filter((entry) => {
      const own = [entry.alias, rawAlias(entry.alias)].map((alias) => findKey(alias, entry.namespace, entry.name));
      return contentHash(find(entry)) !== entry.refused || entry.reads.some((read) => !own.includes(read));
    });
  }

  /** The uncommitted edits, by alias. If a render is dropped, the next one gets them again. */
  edits(find: FindObject): ReadonlyMap<string, readonly ObjectEdit[]> {
    const byAlias = new Map<string, ObjectEdit[]>();
    for (const [key, ref] of this.#uncommitted) {
      const entry = this.#entries.get(key);
      const edit = {
        namespace: ref.namespace,
        name: ref.name,
        object: entry === undefined ? find(ref) : entry.served?.object,
      };
      byAlias.getOrInsert(ref.alias, []).push(edit);
    }
    return byAlias;
  }

  /** The render that applied the edits is committed. */
  committed(): void {
    this.#uncommitted = new Map();
  }

  /** The edits for a cold render, which starts from the stores. */
  allEdits(find: FindObject): ReadonlyMap<string, readonly ObjectEdit[]> {
    for (const [key, entry] of this.#entries) this.#uncommitted.set(key, refOf(entry));
    return this.edits(find);
  }

  records(): readonly QuarantineRecord[] {
    return [...this.#entries.values()].map((entry) => ({
      ...toEntry(entry),
      accepted: entry.accepted === undefined ? undefined : JSON.stringify(entry.accepted),
      refused: entry.refused,
      reads: entry.reads,
      verdict: entry.verdict,
      rejected: entry.rejected.length === 0 ? undefined : entry.rejected,
    }));
  }
}

/** The stored revision's fault remains the reason, and its inputs can still repair it. */
function withoutServed(entry: Entry, { faults, reads }: NewQuarantine): Entry {
  const both = { ...entry, faults: [...new Set([...entry.faults, ...faults])], reads: [...entry.reads, ...reads] };
  if (entry.served?.effect === undefined) return { ...both, accepted: undefined };
  return { ...both, rejected: [...entry.rejected, contentHash(entry.served.object)] };
}

function toEntry(entry: Entry): QuarantineEntry {
  const { alias, namespace, name, faults, reason, uid, served } = entry;
  const { effect } = served ?? {};
  const servedOld = served !== undefined && effect === undefined;
  return { alias, namespace, name, faults, reason, servedOld, ...(effect && { effect }), ...(uid && { uid }) };
}

export function contentHash(object: StoredObject | undefined): string {
  return object === undefined ? '' : hash('sha256', JSON.stringify(object));
}
