import { hash } from 'node:crypto';
import { type StoredObject, uidOf } from '../../store/canonical.js';
import { type ObjectEdit, sameContent } from '../../store/object-store.js';
import { findKey, identityKey, rawAlias } from '../protocol/keys.js';
import type { ObjectRef, QuarantineEntry, QuarantineRecord, Verdict } from '../protocol/objects.js';
import { LATE } from '../protocol/render-fault.js';
import type { RenderState } from '../session/render-state.js';
import { type Fallback, lastAccepted, type ListFallbacks } from './fallbacks.js';
import { RetryQueue } from './retry-queue.js';

/** Edits by alias, as stores and sessions take them. */
export function addEdit(byAlias: Map<string, ObjectEdit[]>, alias: string, edit: ObjectEdit): void {
  const edits = byAlias.get(alias);
  if (edits === undefined) byAlias.set(alias, [edit]);
  else edits.push(edit);
}

interface Held extends ObjectRef {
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
  /** Inputs that its instances read: a change of one of them may mend it. */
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

/** The object as the stores have it now. */
type FindObject = (ref: ObjectRef) => StoredObject | undefined;

/**
 * Stored objects that would break the check or the render, each replaced by a fallback or left out, so that
 * everybody else's changes go on (docs/architecture.md#reconcile). What is put in or lifted becomes an edit of the next render.
 */
export class Quarantine {
  /** After a failed audit, objects are held at their revisions in this root instead of the accepted one. */
  fallback: RenderState | undefined;
  readonly #held = new Map<string, Held>();
  /** Objects put in or lifted since the last commit. What they are served as is looked up when it is needed: it may change. */
  #moved = new Map<string, ObjectRef>();
  /** Objects that were put in since a render was accepted last, or were in then, whether they are lifted by now or not. */
  #known = new Map<string, Held>();
  /** By a fallback that the templates made: the last accepted revision, which no root has any more. */
  readonly #originals = new WeakMap<StoredObject, StoredObject | undefined>();
  readonly retries = new RetryQueue();

  constructor(private readonly listFallbacks: ListFallbacks = lastAccepted) {}

  get size(): number {
    return this.#held.size;
  }

  has(ref: ObjectRef): boolean {
    return this.#held.has(keyOf(ref));
  }

  entry(ref: ObjectRef): QuarantineEntry | undefined {
    const held = this.#held.get(keyOf(ref));
    return held === undefined ? undefined : toEntry(held);
  }

  entries(): readonly QuarantineEntry[] {
    return [...this.#held.values()].map(toEntry);
  }

  /** The entry that a quarantined object would have with this stored revision. */
  entryWith(ref: ObjectRef, current: StoredObject | undefined): QuarantineEntry | undefined {
    const held = this.#held.get(keyOf(ref));
    return held && toEntry(this.#withFallback(held, current));
  }

  verdictOf(ref: ObjectRef): Verdict | undefined {
    return this.#held.get(keyOf(ref))?.verdict;
  }

  /** Whether the templates made what is rendered in place of the object. */
  isSubstituted(ref: ObjectRef): boolean {
    return this.#held.get(keyOf(ref))?.served?.effect !== undefined;
  }

  /** The accepted revision behind an object of a root. */
  originalOf(object: StoredObject | undefined): StoredObject | undefined {
    return object !== undefined && this.#originals.has(object) ? this.#originals.get(object) : object;
  }

  /** If the object is in quarantine already, the fault is that of its fallback, and the next one takes its place. */
  put(entry: NewQuarantine): void {
    const { alias, namespace, name, faults, reason, current, accepted, reads, verdict } = entry;
    const held = this.#held.get(keyOf(entry));
    if (held !== undefined) return this.#set(this.#withFallback(withoutServed(held, entry), current));
    const rejected = entry.rejected ?? this.#known.get(keyOf(entry))?.rejected ?? [];
    const fault = { alias, namespace, name, faults, reason, reads, verdict };
    this.#set(this.#withFallback({ ...fault, accepted, rejected }, current));
  }

  /** Replaces what is known about the fault. The fallback stays. */
  update(ref: ObjectRef, fault: Partial<Pick<Held, 'faults' | 'reason' | 'reads' | 'verdict'>>): void {
    const held = this.#held.get(keyOf(ref));
    if (held !== undefined) this.#held.set(keyOf(ref), { ...held, ...fault });
  }

  /**
   * The object, or something that it read, has changed. The next render retries a template fault, which costs no check.
   * An object that the checker refused is queued, and gets the fallback for its new revision at once.
   */
  reconsider(ref: ObjectRef, current: StoredObject | undefined): void {
    const held = this.#held.get(keyOf(ref));
    if (held?.verdict === undefined) return this.lift(ref);
    if (contentHash(current) !== held.refused) {
      if (current === undefined || sameContent(current, held.served?.object)) return this.lift(ref);
      this.#set(this.#withFallback(held, current));
    }
    this.retries.stage(ref);
  }

  /** A fallback that equals the refused revision is no way out. */
  #withFallback(held: Omit<Held, 'served' | 'uid' | 'refused'>, current: StoredObject | undefined): Held {
    const accepted = sameContent(held.accepted, current) ? undefined : held.accepted;
    const fallbacks = this.listFallbacks(held, current, accepted).filter(({ object }) => !sameContent(object, current));
    const hashes = held.rejected.length === 0 ? [] : fallbacks.map(({ object }) => contentHash(object));
    const rejected = held.rejected.filter((one) => hashes.includes(one));
    const served = fallbacks.find((_, at) => !rejected.includes(hashes[at] ?? ''));
    return { ...held, accepted, served, rejected, uid: uidOf(current), refused: contentHash(current) };
  }

  #set(held: Held): void {
    const { alias, namespace, name, served, accepted } = held;
    if (served?.object !== undefined && served.effect !== undefined) this.#originals.set(served.object, accepted);
    this.#held.set(keyOf(held), held);
    this.#known.set(keyOf(held), held);
    this.#moved.set(keyOf(held), { alias, namespace, name });
  }

  /** Gives the object another try with the content it has at the next render. */
  lift(ref: ObjectRef): void {
    const { alias, namespace, name } = ref;
    if (this.#held.delete(keyOf(ref))) this.#moved.set(keyOf(ref), { alias, namespace, name });
  }

  /** What was served in place of the object last, where no accepted render can tell. */
  servedBefore(ref: ObjectRef): StoredObject | undefined {
    return this.#known.get(keyOf(ref))?.accepted;
  }

  /** Whether the object was put in for something that this input tells. */
  wasHeldFor(ref: ObjectRef, input: string): boolean {
    return this.#known.get(keyOf(ref))?.reads.includes(input) === true;
  }

  /** Whether the object was put in for its time, and has not been served again since. */
  wasLate(ref: ObjectRef): boolean {
    return this.#known.get(keyOf(ref))?.faults.some((fault) => fault.startsWith(LATE)) === true;
  }

  /** Nothing that was served in place of the object is to be served again. */
  forget(ref: ObjectRef): void {
    this.#known.delete(keyOf(ref));
  }

  /** There is an accepted render, which tells who stands. */
  accepted(): void {
    this.#known = new Map(this.#held);
    this.retries.promote();
  }

  /** Objects that left quarantine since a render was accepted. */
  released(): readonly ObjectRef[] {
    return [...this.#known.values()].filter((known) => !this.has(known));
  }

  /** Objects that read one of these inputs. */
  readersOf(inputs: ReadonlySet<string>): readonly ObjectRef[] {
    return [...this.#held.values()].filter((held) => held.reads.some((read) => inputs.has(read)));
  }

  /** Objects that are not the refused revision any more, or read something besides themselves. */
  perhapsMended(find: FindObject): readonly ObjectRef[] {
    return [...this.#held.values()].filter((held) => {
      const own = [held.alias, rawAlias(held.alias)].map((alias) => findKey(alias, held.namespace, held.name));
      return contentHash(find(held)) !== held.refused || held.reads.some((read) => !own.includes(read));
    });
  }

  /** Edits of the render's view that no commit has taken in yet, by alias; a dropped render leaves them for the next. */
  edits(find: FindObject): ReadonlyMap<string, readonly ObjectEdit[]> {
    const byAlias = new Map<string, ObjectEdit[]>();
    for (const [key, ref] of this.#moved) {
      const held = this.#held.get(key);
      const edit = {
        namespace: ref.namespace,
        name: ref.name,
        object: held === undefined ? find(ref) : held.served?.object,
      };
      addEdit(byAlias, ref.alias, edit);
    }
    return byAlias;
  }

  /** The render that applied the edits is committed. */
  committed(): void {
    this.#moved = new Map();
  }

  /** How the view of a whole render differs from the stores. */
  allEdits(find: FindObject): ReadonlyMap<string, readonly ObjectEdit[]> {
    for (const [key, { alias, namespace, name }] of this.#held) this.#moved.set(key, { alias, namespace, name });
    return this.edits(find);
  }

  records(): readonly QuarantineRecord[] {
    return [...this.#held.values()].map((held) => ({
      ...toEntry(held),
      accepted: held.accepted === undefined ? undefined : JSON.stringify(held.accepted),
      refused: held.refused,
      reads: held.reads,
      verdict: held.verdict,
      rejected: held.rejected.length === 0 ? undefined : held.rejected,
    }));
  }
}

function keyOf(ref: ObjectRef): string {
  return identityKey(ref.alias, ref.namespace, ref.name);
}

/** The stored revision's fault remains the reason, and its inputs can still repair it. */
function withoutServed(held: Held, { faults, reads }: NewQuarantine): Held {
  const both = { ...held, faults: [...new Set([...held.faults, ...faults])], reads: [...held.reads, ...reads] };
  if (held.served?.effect === undefined) return { ...both, accepted: undefined };
  return { ...both, rejected: [...held.rejected, contentHash(held.served.object)] };
}

function toEntry(held: Held): QuarantineEntry {
  const { alias, namespace, name, faults, reason, uid, served } = held;
  const { effect } = served ?? {};
  const servedOld = served !== undefined && effect === undefined;
  return { alias, namespace, name, faults, reason, servedOld, ...(effect && { effect }), ...(uid && { uid }) };
}

export function contentHash(object: StoredObject | undefined): string {
  return object === undefined ? '' : hash('sha256', JSON.stringify(object));
}
