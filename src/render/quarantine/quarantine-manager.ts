import { hash } from 'node:crypto';
import type { StoredObject } from '../../store/canonical.js';
import type { HttpStore } from '../../store/http-store.js';
import { sameContent, type StoreChange } from '../../store/object-store.js';
import { type RenderFault, timeoutFault } from '../protocol/render-fault.js';
import type { FreshContents } from '../worker/fresh-contents.js';
import { instanceKey, isClockKey, objectOfInstance, parseInstanceKey, refKey } from '../protocol/keys.js';
import { inputsOfChanges } from '../worker/changed-inputs.js';
import { EVIDENCE_VERSION } from '../output/evidence.js';
import type { Outputs } from '../output/output-tree.js';
import { committedReads, instancesOfObject } from '../worker/object-instances.js';
import type { RenderPlan } from '../session/plan.js';
import {
  type BlamedObject,
  type ObjectRef,
  refOf,
  type StoredQuarantine,
  type Verdict,
  verdictIn,
} from '../protocol/objects.js';
import { ContentBlame } from './content-blame.js';
import { configuredFallbacks } from './fallbacks.js';
import type { RenderContext } from '../session/render-context.js';
import { contentHash, Quarantine } from './quarantine.js';
import { describeFault } from '../worker/render-report.js';
import type { RenderSession } from '../session/render-session.js';
import { type RenderState, storedIn } from '../session/render-state.js';
import type { Cursors, StoreSet } from '../worker/store-set.js';
import { faultId, RenderFailure } from '../stages/template-fault.js';

export interface Roots {
  readonly accepted: RenderState | undefined;
  readonly newest: RenderState | undefined;
}

/** A reconcile render, which continues after each quarantine and each suspension. */
export class ReconcileRender {
  /** The objects that this render has retried. */
  readonly tried = new Set<string>();
  /** Quarantined objects that read something which this render has changed. */
  readonly retryable = new Map<string, ObjectRef>();

  constructor(
    readonly session: RenderSession,
    /** The render is warm, and its inputs have changed. */
    readonly hasNewInputs: boolean,
  ) {}
}

/** Decides which objects are quarantined, and when they are retried (docs/internals/architecture.md#reconcile). */
export class QuarantineManager {
  readonly quarantine: Quarantine;
  readonly contents: ContentBlame;
  private readonly plan: RenderPlan;
  #configDigest: string | undefined;
  /** The store revisions up to which changes have triggered retries. */
  #seen: Cursors | undefined;
  /** The same for URL contents. */
  #seenContents = 0;

  constructor(
    private readonly context: RenderContext,
    private readonly stores: StoreSet,
    private readonly renders: () => Roots,
    fresh: FreshContents,
  ) {
    this.plan = context.plan;
    this.quarantine = new Quarantine(configuredFallbacks(context, stores));
    this.contents = new ContentBlame(fresh, this.quarantine);
  }

  /** The same text can get another verdict under another configuration, for example with a lower security level. */
  get verdictContext(): string {
    this.#configDigest ??= hash('sha256', JSON.stringify([EVIDENCE_VERSION, this.plan.config]));
    return hash('sha256', this.#configDigest + JSON.stringify(this.context.host.extraContext));
  }

  reconsider(ref: ObjectRef): void {
    if (this.quarantine.has(ref)) this.quarantine.reconsider(ref, this.find(ref));
  }

  readonly find = ({ alias, namespace, name }: ObjectRef): StoredObject | undefined =>
    this.stores.find(alias, namespace, name);

  readonly hasLost = (owner: string, input: string): boolean =>
    this.quarantine.wasQuarantinedFor(objectOfInstance(parseInstanceKey(owner)), input);

  /**
   * Renders until no template throws. This terminates, because each round removes something for the rest of the render: an
   * object's stored revision, one of its fallbacks, or the new content of a URL. Only the last releases objects.
   *
   * A change that only a quarantine caused triggers no retry. Otherwise the removal of an object's own publications would
   * release it, and the checker would refuse it again.
   */
  run(render: ReconcileRender): Outputs {
    const { session, hasNewInputs, tried, retryable } = render;
    for (;;) {
      try {
        session.run();
        this.#noteRetryable(session, retryable);
        if (hasNewInputs && this.#retry(session, retryable, tried)) continue;
        const outputs = session.outputs();
        // Demand-driven groups have published only now.
        this.#noteRetryable(session, retryable);
        if (hasNewInputs && this.#retry(session, retryable, tried)) continue;
        if (!this.contents.refuseUnused(session)) return outputs;
        this.apply(session);
      } catch (error) {
        this.#noteRetryable(session, retryable);
        if (!(error instanceof RenderFailure)) throw error;
        if (this.contents.refuseForOutputs(session, error)) this.apply(session);
        else for (const key of this.#quarantineFaulty(session, error)) retryable.delete(key);
      }
    }
  }

  /** Collects the quarantined readers of the publications that this render has changed. */
  #noteRetryable(session: RenderSession, retryable: Map<string, ObjectRef>): void {
    const changed = session.takeChangedSelections();
    if (this.quarantine.size === 0) return;
    for (const reader of this.quarantine.readersOf(changed)) retryable.set(refKey(reader), reader);
  }

  /** Retries each object once per render, because its own publications may cause its fault. */
  #retry(session: RenderSession, retryable: Map<string, ObjectRef>, tried: Set<string>): boolean {
    const again = [...retryable].filter(([key]) => !tried.has(key));
    retryable.clear();
    for (const [key, ref] of again) {
      tried.add(key);
      this.reconsider(ref);
    }
    if (again.length > 0) this.apply(session);
    return again.length > 0;
  }

  /** The session continues, because a warm render without the objects equals a cold one. */
  #quarantineFaulty(session: RenderSession, failure: RenderFailure): Iterable<string> {
    const byObject = new Map<string, { ref: ObjectRef; faults: RenderFault[]; reads: string[] }>();
    for (const fault of failure.faults) {
      if (fault.instance === undefined) throw failure;
      const ref = objectOfInstance(fault.instance);
      const found = byObject.getOrInsert(refKey(ref), { ref, faults: [], reads: [] });
      found.faults.push(fault);
      found.reads.push(...(session.failedReads.get(instanceKey(fault.instance)) ?? []), ...session.ownerReads(ref));
    }
    this.contents.noteFaults(
      session,
      [...byObject.values()].map(({ ref, faults, reads }) => ({ object: ref, reads, cause: faults[0]?.reason })),
    );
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
   * Retries the objects that changed, or whose inputs did (docs/internals/architecture.md#reconcile). Each change counts once, even
   * if its render is not committed. Otherwise an object that times out would delay every render.
   */
  retryChanged(isWarm: boolean, contents: HttpStore): void {
    const reading = this.stores.changesSince(this.#seen ?? this.stores.cursors());
    const keys = contents.changesSince(this.#seenContents);
    this.#seen = this.stores.cursors();
    this.#seenContents = contents.revision;
    if (this.quarantine.size === 0) return;
    if (reading.kind === 'exact' && (isWarm || reading.changes.length + keys.length === 0))
      this.#retryAffected(reading.changes, keys);
    // Without the journal or the previous publications, it is unknown what has changed.
    else for (const ref of this.quarantine.possiblyRepaired(this.find)) this.reconsider(ref);
  }

  #retryAffected(changes: readonly StoreChange[], contents: readonly string[]): void {
    for (const change of changes) this.reconsider(change);
    const inputs = new Set([...inputsOfChanges(changes, this.stores, this.plan), ...contents]);
    for (const reader of this.quarantine.readersOf(inputs)) this.reconsider(reader);
  }

  put(ref: ObjectRef, faults: readonly string[], reason: string, reads: readonly string[], verdict?: Verdict): void {
    const root = this.quarantine.fallback ?? this.renders().accepted;
    const before =
      root === undefined ? this.quarantine.servedBefore(ref) : this.quarantine.originalOf(storedIn(root, ref));
    const current = this.find(ref);
    // An on-demand object's accepted revision can be served only while its body is cached.
    const accepted = sameContent(before, current) ? before : this.stores.whole(ref, before);
    this.#seen ??= this.stores.cursors();
    this.quarantine.put({ ...refOf(ref), faults, reason, current, accepted, reads, verdict });
  }

  /**
   * Quarantines the object whose instance was running at a timeout. A change of its inputs retries it once. After a second
   * timeout only its own change does, because each retry delays all tenants by the whole timeout.
   */
  putTimedOut(ref: ObjectRef, component: string): void {
    const reads = this.quarantine.hasTimedOut(ref) ? [] : this.readsOfObject(ref);
    const reason = `the template ${component} was running for this object when the render timed out`;
    this.put(ref, [timeoutFault(component)], reason, reads);
  }

  /** Quarantines objects that the checker refused, or that crashed the thread. */
  putBlamed(objects: readonly BlamedObject[]): void {
    const { verdictContext: context } = this;
    for (const object of objects) {
      // Before the first render, the object has crashed a thread, and any of its revisions may be the cause.
      if (this.renders().newest === undefined) this.quarantine.forget(object);
      const verdict = object.verdict && { ...object.verdict, context };
      this.put(object, object.faults, object.reason, [...new Set(this.readsOfObject(object))], verdict);
      if (object.isDeferred === true) this.quarantine.retries.stage(object);
    }
  }

  readsOfObject(ref: ObjectRef): readonly string[] {
    const generation = this.renders().newest?.generation;
    if (generation === undefined) return [];
    return instancesOfObject(this.plan, ref).flatMap(({ key }) => committedReads(generation, key));
  }

  /** Loads a stored quarantine. Objects that have changed or read the clock are retried, and so are those that the checker refused. */
  restore(stored: StoredQuarantine): void {
    this.#seen = this.stores.cursors();
    // An earlier configuration may have watched other aliases.
    for (const record of stored.entries.filter(({ alias }) => this.stores.watches(alias))) {
      const current = this.find(record);
      const accepted = record.accepted === undefined ? undefined : this.stores.parse(record.alias, record.accepted);
      const { alias, namespace, name, faults, reason, reads, rejected } = record;
      const verdict = verdictIn(record);
      this.quarantine.put({ alias, namespace, name, faults, reason, reads, rejected, verdict, current, accepted });
      const mayPass = verdict !== undefined || reads.some(isClockKey);
      if (current === undefined) this.quarantine.lift(record);
      else if (mayPass || contentHash(current) !== record.refused) this.reconsider(record);
    }
  }
}
