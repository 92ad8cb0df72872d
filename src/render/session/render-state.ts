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
import type { HttpContents } from './pinned-contents.js';
import type { HasLost } from '../effects/plan-faults.js';
import { type Outputs, outputsDigest, type TextPiece } from '../output/output-tree.js';
import type { ObjectRef } from '../protocol/objects.js';

/**
 * One committed render: the graph, the snapshots it was made from, the groups' indexes and the outputs. All parts are
 * persistent and change together, as one assignment of this record (decision 0023, "Render transaction").
 */
export interface RenderState {
  readonly generation: Generation;
  /** Active instances of components with `whenAnyPathExists`. */
  readonly gatedInstances: number;
  /**
   * By alias: what the render saw, quarantined objects replaced. Of an alias with a derived view that view, and what is
   * stored under its `rawAlias`.
   */
  readonly snapshots: ReadonlyMap<string, ObjectSnapshot>;
  /** What it has read at URLs. */
  readonly contents: HttpContents;
  readonly groups: ReadonlyMap<string, GroupState>;
  readonly backendPlan: BackendPlan;
  /** Directory outputs: by output name, one chunk a file. */
  readonly files: ReadonlyMap<string, ChunkTree>;
  /** By component: what its bindings template came to. */
  readonly bindings: ReadonlyMap<string, BindingRows>;
  /** Aliases of optional resources that the API server did not know. */
  readonly absent: ReadonlySet<string>;
  /** `extraContext` that it was made with. */
  readonly context: RenderConfig['extraContext'] | undefined;
  readonly outputs: Outputs;
  /** By output: the last run of its template. */
  readonly outputRuns: ReadonlyMap<string, OutputRun>;
  /** What instances have to say in the cluster: status patches and Events. */
  readonly effects: EffectIndex;
  /** Of an empty state, whose indexes can't tell who stood before it. */
  readonly hasLost: HasLost;
}

/** Where the indexes tell. */
export const NOBODY_LOST: HasLost = () => false;

/** What an output's own template wrote; it runs again only when something that it read has changed. */
export interface OutputRun {
  /** Its own text, and in between the groups that it mounts. */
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
    bindings: new Map(),
    context: undefined,
    groups: new Map(),
    backendPlan: NO_BACKENDS,
    files: new Map(),
    outputs: new Map(),
    outputRuns: new Map(),
    effects: NO_EFFECTS,
  };
}

/** Whether an instance or an output of the render has read the content of this key. */
export function readsContent({ generation, outputRuns }: RenderState, key: string): boolean {
  return generation.ids.get(key) !== undefined || [...outputRuns.values()].some(({ reads }) => reads.includes(key));
}

/** The object as it was stored, whatever has been derived of it. */
export function storedIn({ snapshots }: RenderState, { alias, namespace, name }: ObjectRef): StoredObject | undefined {
  return (snapshots.get(rawAlias(alias)) ?? snapshots.get(alias))?.find(namespace, name);
}

/** Builds the parts that are made when somebody looks at them. */
export function completeState({ generation, groups, backendPlan, outputs }: RenderState): void {
  void generation.nodes;
  outputsDigest(outputs);
  const indexes = [...groups.values()].flatMap(({ uniques, publications }) => [uniques, publications]);
  const { backends, profiles, needs } = backendPlan;
  for (const index of [...indexes, backends, profiles, needs]) void index.entries;
}
