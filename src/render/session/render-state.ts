import { Map as PersistentMap } from 'immutable';
import { EMPTY_GENERATION, type Generation } from '../../graph/generation.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { StoredObject } from '../../store/canonical.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import { type BackendPlan, NO_BACKENDS } from '../effects/backend-plan.js';
import type { BindingRows } from '../stages/binding-rows.js';
import type { ChunkTree } from '../output/chunk-tree.js';
import { type EffectIndex, NO_EFFECTS } from '../effects/effect-index.js';
import type { GroupState } from '../effects/group-state.js';
import { rawAlias } from '../protocol/keys.js';
import { type ClockReads, NO_CLOCK_READS } from './pinned-clock.js';
import type { HttpContents } from './pinned-contents.js';
import type { HasLost } from '../effects/plan-faults.js';
import { type Outputs, outputsDigest, type TextPiece } from '../output/output-tree.js';
import { NO_TRAFFIC, type TrafficIndex } from '../traffic/traffic-index.js';
import type { ObjectRef } from '../protocol/objects.js';

/**
 * One committed render: the graph, its input snapshots, the groups' indexes and the outputs. All parts are persistent,
 * so a commit is one assignment of this record (docs/internals/architecture.md#rendering).
 */
export interface RenderState {
  readonly generation: Generation;
  /** Active instances of components with `whenAnyPathExists` or `whenPublished`. */
  readonly gatedInstances: number;
  /**
   * By alias: the objects that were rendered, with quarantined ones replaced. A derivable alias holds the derived view,
   * and its `rawAlias` the stored objects.
   */
  readonly snapshots: ReadonlyMap<string, ObjectSnapshot>;
  /** The contents of the URLs that it read. */
  readonly contents: HttpContents;
  readonly clock: ClockReads;
  readonly groups: ReadonlyMap<string, GroupState>;
  readonly backendPlan: BackendPlan;
  /** The directory outputs by name, with one chunk for each file. */
  readonly files: ReadonlyMap<string, ChunkTree>;
  /** By component: the result of its bindings template. */
  readonly bindings: ReadonlyMap<string, BindingRows>;
  /** The aliases of the optional resources that were absent. */
  readonly absent: ReadonlySet<string>;
  /** The `extraContext` that it was rendered with. */
  readonly context: RenderConfig['extraContext'] | undefined;
  readonly outputs: Outputs;
  /** By output: the last run of its template. */
  readonly outputRuns: ReadonlyMap<string, OutputRun>;
  /** The status patches and Events of all instances. */
  readonly effects: EffectIndex;
  readonly traffic: TrafficIndex;
  /** For an empty state, whose indexes cannot show who won earlier conflicts. */
  readonly hasLost: HasLost;
}

/** For a committed state, whose indexes show the winners. */
export const NOBODY_LOST: HasLost = () => false;

/** The result of an output's own template. It is reused until one of its inputs changes. */
export interface OutputRun {
  /** Its own text, interleaved with the groups that it mounts. */
  readonly parts: readonly (TextPiece | { readonly kind: 'mount'; readonly group: string })[];
  /** Keys of the inputs that it read. */
  readonly reads: readonly string[];
  /** Demand-driven groups whose publications it read, in the order of the first read. */
  readonly asked: readonly string[];
}

export function emptyState(absent: ReadonlySet<string> = new Set(), hasLost: HasLost = NOBODY_LOST): RenderState {
  return {
    absent,
    hasLost,
    generation: EMPTY_GENERATION,
    gatedInstances: 0,
    snapshots: new Map(),
    contents: PersistentMap(),
    clock: NO_CLOCK_READS,
    bindings: new Map(),
    context: undefined,
    groups: new Map(),
    backendPlan: NO_BACKENDS,
    files: new Map(),
    outputs: new Map(),
    outputRuns: new Map(),
    effects: NO_EFFECTS,
    traffic: NO_TRAFFIC,
  };
}

/** Whether an instance or an output has read the input with this key. */
export function readsInput({ generation, outputRuns }: RenderState, key: string): boolean {
  return generation.ids.get(key) !== undefined || [...outputRuns.values()].some(({ reads }) => reads.includes(key));
}

/** The stored object, without derived changes. */
export function storedIn(
  { snapshots }: Pick<RenderState, 'snapshots'>,
  { alias, namespace, name }: ObjectRef,
): StoredObject | undefined {
  return (snapshots.get(rawAlias(alias)) ?? snapshots.get(alias))?.find(namespace, name);
}

/** Builds the parts of the state that are otherwise built lazily. */
export function completeState({ generation, groups, backendPlan, outputs }: RenderState): void {
  void generation.nodes;
  outputsDigest(outputs);
  const indexes = [...groups.values()].flatMap(({ uniques, publications }) => [uniques, publications]);
  const { backends, profiles, needs } = backendPlan;
  for (const index of [...indexes, backends, profiles, needs]) void index.entries;
}
