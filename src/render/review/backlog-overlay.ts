import { IngestError, type StoredObject } from '../../store/canonical.js';
import { type Pausable, some } from '../../util/pausable.js';
import { objectOfInstance, refKey } from '../protocol/keys.js';
import type { BacklogRelation, BacklogUpdate, Suspended } from '../protocol/messages.js';
import { RenderSuspended } from '../protocol/need.js';
import { isIn, type ListedPart, type ObjectChange, type ObjectRef } from '../protocol/objects.js';
import { RenderSession } from '../session/render-session.js';
import type { RenderState } from '../session/render-state.js';
import { writtenBy } from '../stages/instance-result.js';
import { RenderFailure } from '../stages/template-fault.js';
import type { Renderer } from '../worker/renderer.js';
import { runBounded } from '../worker/run-bounded.js';
import { isRenderError } from './review-failure.js';
import { readsOfReview } from './review-footprint.js';

/** The changes of one step. Other requests get a turn between two steps. */
const STEP = 200;

/** The objects that some renders have changed, and the inputs that they have read and changed. */
class Access {
  readonly objects = new Set<string>();
  readonly instances = new Set<string>();
  readonly reads = new Set<string>();
  readonly writes = new Set<string>();

  add(session: RenderSession, changes: readonly ObjectRef[]): void {
    for (const change of changes) this.objects.add(refKey(change));
    for (const key of session.changed.keys()) this.instances.add(key);
    for (const input of allReadsOf(session)) this.reads.add(input);
    for (const input of session.touched) this.writes.add(input);
  }

  *overlaps(session: RenderSession, change: ObjectRef): Pausable<boolean> {
    if (this.writes.size === 0) return false;
    return (
      this.objects.has(refKey(change)) ||
      (yield* hasAny(this.reads, session.touched)) ||
      (yield* hasAny(this.writes, allReadsOf(session)))
    );
  }

  /** Whether the session changes what these renders have written for another object. */
  isRewrittenBy(session: RenderSession, change: ObjectRef): boolean {
    return [...session.changed.values()].some(
      ({ instance: { key, subject }, before }) =>
        this.instances.has(key) && refKey(subject.ref) !== refKey(change) && writtenBy(before).trim() !== '',
    );
  }
}

/** The backlog, as far as it has been rendered on one root. */
export interface RenderedBacklog {
  readonly root: RenderState;
  state: RenderState;
  readonly todo: Map<string, ObjectChange>;
  readonly access: Access;
  /** Of the steps with a faulty object. Only reconcile can say what quarantine serves in its place. */
  readonly faulty: Access;
  /** `failed`: a step could not be rendered at all. `ready` stays while later changes are added. */
  phase: 'starting' | 'ready' | 'failed';
}

/**
 * The accepted root with the backlog on top: the changes that the watch has delivered and reconcile has not accepted yet
 * (docs/internals/architecture.md#admission). It is rendered only when a review arrives, and is never committed.
 */
export class BacklogOverlay {
  readonly #entries = new Map<string, { readonly change: ObjectChange; readonly revision: number }>();
  #rendered: RenderedBacklog | undefined;

  constructor(private readonly renderer: Renderer) {}

  get rendered(): RenderedBacklog | undefined {
    return this.#rendered;
  }

  add({ changes, revision, relist }: BacklogUpdate): void {
    const removed = (relist ? this.#objectsIn(relist) : []).map((ref) => ({ ...ref, text: undefined }));
    for (const change of [...removed, ...changes]) {
      this.#entries.set(refKey(change), { change, revision });
      this.#rendered?.todo.set(refKey(change), change);
    }
  }

  #objectsIn(part: ListedPart): ObjectRef[] {
    const { alias } = part;
    const stored = [...(this.renderer.accepted?.snapshots.get(alias)?.identities() ?? [])];
    const delivered = [...this.#entries.values()].map(({ change }) => change);
    return [...stored.map((one) => ({ ...one, alias })), ...delivered].filter((ref) => isIn(part, ref));
  }

  /** The accepted root has the changes up to this revision. */
  accepted(upTo: number): void {
    for (const [key, { revision }] of this.#entries) if (revision <= upTo) this.#entries.delete(key);
    if (this.#entries.size === 0) this.#rendered = undefined;
  }

  /** Renders some of the changes that the state lacks. */
  step(timeoutMs: number): { readonly kind: 'done' | 'more' } | Suspended {
    const root = this.renderer.accepted;
    if (root === undefined) return { kind: 'done' };
    this.renderer.finish();
    const rendered = this.#rendered?.root === root ? this.#rendered : (this.#rendered = this.#startOn(root));
    if (rendered.phase === 'failed' || (rendered.phase === 'ready' && rendered.todo.size === 0))
      return { kind: 'done' };
    const changes = [...rendered.todo.values()].slice(0, STEP);
    try {
      const { session, hasFaults } = runBounded(() => this.#render(rendered.state, changes), timeoutMs);
      rendered.access.add(session, changes);
      if (hasFaults) rendered.faulty.add(session, changes);
      // Each review builds the outputs itself.
      rendered.state = session.toState(root.outputs);
      for (const change of changes) rendered.todo.delete(refKey(change));
      if (rendered.todo.size === 0) rendered.phase = 'ready';
    } catch (error) {
      if (error instanceof RenderSuspended) return { kind: 'suspended', needs: error.needs };
      if (!isRenderError(error)) throw error;
      rendered.phase = 'failed';
    } finally {
      this.renderer.context.progress.stage('idle');
    }
    return { kind: rendered.todo.size > 0 ? 'more' : 'done' };
  }

  #startOn(root: RenderState): RenderedBacklog {
    const todo = new Map([...this.#entries].map(([key, { change }]) => [key, change]));
    return { root, state: root, todo, access: new Access(), faulty: new Access(), phase: 'starting' };
  }

  /** Like reconcile, this retries the quarantined objects that the changes may repair, and leaves out faulty objects. */
  #render(parent: RenderState, changes: readonly ObjectChange[]): { session: RenderSession; hasFaults: boolean } {
    const { context, quarantine, stores } = this.renderer;
    const session = new RenderSession(context, parent);
    const put = ({ alias, namespace, name }: ObjectRef, object: StoredObject | undefined): void => {
      if (object !== undefined) session.appear(alias);
      session.applyEdits(alias, [{ namespace, name, object }]);
    };
    for (const change of changes) put(change, this.#parse(change));
    const tried = new Set(changes.map(refKey));
    const leftOut = new Set<string>();
    for (;;) {
      try {
        session.runWithoutOutputs();
      } catch (error) {
        if (!(error instanceof RenderFailure)) throw error;
        const faulty = error.faults.flatMap(({ instance }) => (instance ? [objectOfInstance(instance)] : []));
        if (faulty.every((ref) => leftOut.has(refKey(ref)))) throw error;
        for (const ref of faulty) {
          put(ref, undefined);
          leftOut.add(refKey(ref));
        }
        continue;
      }
      // A cycle that waits for its check may have released objects that the accepted root still lacks.
      const readers = [...quarantine.readersOf(session.touched), ...quarantine.released()];
      const retried = readers.filter((ref) => !tried.has(refKey(ref)) && !quarantine.verdictOf(ref));
      if (retried.length === 0) return { session, hasFaults: leftOut.size > 0 };
      for (const ref of retried) {
        const newer = this.#entries.get(refKey(ref))?.change;
        put(ref, newer ? this.#parse(newer) : stores.find(ref.alias, ref.namespace, ref.name));
        tried.add(refKey(ref));
      }
    }
  }

  /** The stores leave out an invalid object too. */
  #parse({ alias, text }: ObjectChange): StoredObject | undefined {
    try {
      return text === undefined ? undefined : this.renderer.stores.toStored(alias, text);
    } catch (error) {
      if (error instanceof IngestError) return undefined;
      throw error;
    }
  }
}

/** Undefined if the review neither reads what the backlog changes, nor changes what the backlog reads. */
export function* relationTo(
  backlog: RenderedBacklog,
  review: RenderSession,
  change: ObjectRef,
): Pausable<BacklogRelation | undefined> {
  if (backlog.phase !== 'ready' || (yield* backlog.faulty.overlaps(review, change))) return 'undecided';
  if (!(yield* backlog.access.overlaps(review, change))) return undefined;
  return backlog.access.isRewrittenBy(review, change) ? 'rewrites' : 'related';
}

function* allReadsOf(session: RenderSession): Generator<string> {
  yield* readsOfReview(session);
  for (const reads of session.failedReads.values()) yield* reads;
}

function hasAny(set: ReadonlySet<string>, inputs: Iterable<string>): Pausable<boolean> {
  return some(inputs, (input) => set.has(input));
}
