import { hash } from 'node:crypto';
import { nodeByKey } from '../../graph/generation.js';
import type { StoredObject } from '../../store/canonical.js';
import type { HttpStore } from '../../store/http-store.js';
import { sameContent, type StoreChange } from '../../store/object-store.js';
import { type RenderFault, lateFault } from '../protocol/render-fault.js';
import type { FreshContents } from '../worker/fresh-contents.js';
import { instanceKey, parseInstanceKey, refKey } from '../protocol/keys.js';
import { inputsOfChanges } from '../worker/changed-inputs.js';
import type { Outputs } from '../output/output-tree.js';
import { contentDependencies } from '../worker/content-dependencies.js';
import { componentsFor, type RenderPlan } from '../session/plan.js';
import {
  type BlamedObject,
  type ObjectRef,
  type StoredQuarantine,
  type Verdict,
  verdictIn,
} from '../protocol/objects.js';
import { configuredFallbacks } from './fallbacks.js';
import type { RenderContext } from '../session/render-context.js';
import { contentHash, Quarantine } from './quarantine.js';
import { describeFault } from '../worker/render-report.js';
import type { RenderSession } from '../session/render-session.js';
import { type RenderState, storedIn } from '../session/render-state.js';
import type { Cursors, StoreSet } from '../worker/store-set.js';
import { faultId, RenderFailure } from '../stages/template-fault.js';

/** The renders whose objects are held back. */
export interface KeptRenders {
  readonly accepted: RenderState | undefined;
  readonly newest: RenderState | undefined;
}

/** A reconcile render that goes on without the objects that throw, and after each suspension. */
export class RepairedRender {
  /** Objects that have had another try. */
  readonly tried = new Set<string>();
  /** Those in quarantine that had read what this render has changed. */
  readonly mended = new Map<string, ObjectRef>();

  constructor(
    readonly session: RenderSession,
    /** The stores have changed since the render before. */
    readonly follows: boolean,
  ) {}
}

/** Decides which objects come into quarantine, and when they get another try (docs/architecture.md#reconcile). */
export class QuarantineManager {
  readonly quarantine: Quarantine;
  private readonly plan: RenderPlan;
  #configDigest: string | undefined;
  /** Store revisions whose changes have had their say on the quarantine. */
  #looked: Cursors | undefined;
  /** The same of contents of URLs. */
  #lookedContents = 0;

  constructor(
    private readonly context: RenderContext,
    private readonly stores: StoreSet,
    private readonly renders: () => KeptRenders,
    private readonly fresh: FreshContents,
  ) {
    this.plan = context.plan;
    this.quarantine = new Quarantine(configuredFallbacks(context, stores));
  }

  /** The same text can get another verdict under another configuration, for example with a lower security level. */
  get verdictContext(): string {
    this.#configDigest ??= hash('sha256', JSON.stringify(this.plan.config));
    return hash('sha256', this.#configDigest + JSON.stringify(this.context.host.extraContext));
  }

  reconsider(ref: ObjectRef): void {
    if (this.quarantine.has(ref)) this.quarantine.reconsider(ref, this.find(ref));
  }

  readonly find = ({ alias, namespace, name }: ObjectRef): StoredObject | undefined =>
    this.stores.find(alias, namespace, name);

  readonly hasLost = (owner: string, input: string): boolean => {
    const { source: alias, namespace, name } = parseInstanceKey(owner);
    return this.quarantine.wasHeldFor({ alias, namespace, name }, input);
  };

  /**
   * Renders until nobody throws. That comes to an end: each round takes something away that can't come back in this render, an
   * object's newest revision, then its accepted one, or the new content of a URL.
   *
   * What only a quarantine has changed is no reason to try its object again: the object's own publications would call it
   * back, and the checker refuse it again.
   */
  run(render: RepairedRender): Outputs {
    const { session, follows, tried, mended } = render;
    for (;;) {
      try {
        session.run();
        this.#noteMended(session, mended);
        if (follows && this.#retry(session, mended, tried)) continue;
        const outputs = session.outputs();
        // Demand-driven groups have published only now.
        this.#noteMended(session, mended);
        if (follows && this.#retry(session, mended, tried)) continue;
        return outputs;
      } catch (error) {
        this.#noteMended(session, mended);
        if (!(error instanceof RenderFailure)) throw error;
        if (this.#refuseContents(session, error)) continue;
        for (const key of this.#quarantineFaulty(session, error)) mended.delete(key);
      }
    }
  }

  /** Those in quarantine that had read a publication which this render has changed. */
  #noteMended(session: RenderSession, mended: Map<string, ObjectRef>): void {
    const changed = session.takeChangedSelections();
    if (this.quarantine.size === 0) return;
    for (const reader of this.quarantine.readersOf(changed)) mended.set(refKey(reader), reader);
  }

  /** Gives them another try; each once a render, because its own publications may be what it stumbles over. */
  #retry(session: RenderSession, mended: Map<string, ObjectRef>, tried: Set<string>): boolean {
    const again = [...mended].filter(([key]) => !tried.has(key));
    mended.clear();
    for (const [key, ref] of again) {
      tried.add(key);
      this.reconsider(ref);
    }
    if (again.length > 0) this.apply(session);
    return again.length > 0;
  }

  /** A fault behind which a content stands that no accepted render knows is the content's: it is tried without it first. */
  #refuseContents(session: RenderSession, { faults }: RenderFailure): boolean {
    this.fresh.note(session.freshContents);
    const candidates = new Set(this.fresh.in(session.contents));
    if (candidates.size === 0) return false;
    const reads = faults.flatMap(
      ({ instance, place }) =>
        session.failedReads.get(instance === undefined ? (place?.template ?? '') : instanceKey(instance)) ?? [],
    );
    const keys = contentDependencies(reads, candidates, session);
    this.fresh.refuse(keys, session.contents);
    session.followContents(keys);
    return keys.length > 0;
  }

  /** By the law a repaired session equals a new render without the object, so what has run is not run again. */
  #quarantineFaulty(session: RenderSession, failure: RenderFailure): Iterable<string> {
    const byObject = new Map<string, { ref: ObjectRef; faults: RenderFault[]; reads: string[] }>();
    for (const fault of failure.faults) {
      if (fault.instance === undefined) throw failure;
      const { source: alias, namespace, name } = fault.instance;
      const ref = { alias, namespace, name };
      const found = byObject.get(refKey(ref)) ?? { ref, faults: [], reads: [] };
      found.faults.push(fault);
      found.reads.push(...(session.failedReads.get(instanceKey(fault.instance)) ?? []), ...session.ownerReads(ref));
      byObject.set(refKey(ref), found);
    }
    for (const { ref, faults, reads } of byObject.values()) {
      this.put(ref, faults.map(faultId), faults.map(describeFault).join('; '), reads);
    }
    this.apply(session);
    return byObject.keys();
  }

  apply(session: RenderSession): void {
    for (const [alias, edits] of this.quarantine.edits(this.find)) session.applyEdits(alias, edits);
  }

  /**
   * A quarantined object is tried again when it, or something it read, has changed (docs/architecture.md#reconcile). Each change counts once,
   * whether or not a commit came of it: else what was put aside for its time would take it again at every try.
   */
  liftWhatMayHaveMended(isWarm: boolean, contents: HttpStore): void {
    const reading = this.stores.changesSince(this.#looked ?? this.stores.cursors());
    const keys = contents.changesSince(this.#lookedContents);
    this.#looked = this.stores.cursors();
    this.#lookedContents = contents.revision;
    if (this.quarantine.size === 0) return;
    if (reading.kind === 'exact' && (isWarm || reading.changes.length + keys.length === 0))
      this.#liftWhatChanged(reading.changes, keys);
    // Without the journal, or the publications of before, it can't be told what has changed.
    else for (const ref of this.quarantine.perhapsMended(this.find)) this.reconsider(ref);
  }

  #liftWhatChanged(changes: readonly StoreChange[], contents: readonly string[]): void {
    for (const change of changes) this.reconsider(change);
    const inputs = new Set([...inputsOfChanges(changes, this.stores, this.plan), ...contents]);
    for (const reader of this.quarantine.readersOf(inputs)) this.reconsider(reader);
  }

  put(ref: ObjectRef, faults: readonly string[], reason: string, reads: readonly string[], verdict?: Verdict): void {
    const { alias, namespace, name } = ref;
    const root = this.quarantine.fallback ?? this.renders().accepted;
    const before =
      root === undefined ? this.quarantine.servedBefore(ref) : this.quarantine.originalOf(storedIn(root, ref));
    const current = this.find(ref);
    // The older revision of an object that is kept on demand can be served while its body is known.
    const accepted = sameContent(before, current) ? before : this.stores.whole(ref, before);
    this.#looked ??= this.stores.cursors();
    this.quarantine.put({
      alias,
      namespace,
      name,
      faults,
      reason,
      current,
      accepted,
      reads,
      verdict,
    });
  }

  /**
   * The object's instance of the component was running when a render's time was up. A change of what it reads gives it one more
   * try; when that takes too long, too, only its own does, since each costs everybody the whole time.
   */
  putLate(ref: ObjectRef, component: string): void {
    const reads = this.quarantine.wasLate(ref) ? [] : this.readsOfObject(ref);
    const reason = `its instance of ${component} was running when the render timed out`;
    this.put(ref, [lateFault(component)], reason, reads);
  }

  /** Holds objects back that the check blames; they are left out of the next render. */
  putAside(objects: readonly BlamedObject[]): void {
    const { verdictContext: context } = this;
    for (const object of objects) {
      // Before the first render it is one that has ended a thread: by which of its revisions, nobody knows.
      if (this.renders().newest === undefined) this.quarantine.forget(object);
      const verdict = object.verdict && { ...object.verdict, context };
      this.put(object, object.faults, object.reason, [...new Set(this.readsOfObject(object))], verdict);
      if (object.isDeferred === true) this.quarantine.retries.stage(object);
    }
  }

  readsOfObject(ref: ObjectRef): readonly string[] {
    const generation = this.renders().newest?.generation;
    if (generation === undefined) return [];
    return componentsFor(this.plan, ref.alias).flatMap((component) => {
      const key = instanceKey({
        component: component.name,
        source: ref.alias,
        namespace: ref.namespace,
        name: ref.name,
      });
      const frame = nodeByKey(generation, key)?.frame ?? [];
      return frame.flatMap((dependency) => generation.nodes.get(dependency)?.key ?? []);
    });
  }

  /** Takes over quarantines of an earlier run. What they read may have changed meanwhile, so all are tried again. */
  restore(stored: StoredQuarantine): void {
    this.#looked = this.stores.cursors();
    // Another configuration may have put them aside.
    for (const record of stored.entries.filter(({ alias }) => this.stores.watches(alias))) {
      const current = this.find(record);
      const accepted = record.accepted === undefined ? undefined : this.stores.parse(record.alias, record.accepted);
      const { alias, namespace, name, faults, reason, reads, rejected } = record;
      const verdict = verdictIn(record);
      this.quarantine.put({ alias, namespace, name, faults, reason, reads, rejected, verdict, current, accepted });
      if (current === undefined) this.quarantine.lift(record);
      else if (verdict !== undefined || contentHash(current) !== record.refused) this.reconsider(record);
    }
  }
}
