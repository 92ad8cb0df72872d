import type { Logger } from 'pino';
import type { ListedPart, ObjectChange, ObjectRef } from '../render/protocol/objects.js';

/** Where the objects come from: a directory of manifests, or an API server (docs/architecture.md#modes). */
export interface Cluster {
  /** All objects, for a render thread that has to be fed again; nothing of what was not read yet. */
  objects(): readonly ObjectChange[] | Promise<readonly ObjectChange[]>;
  /** Aliases of optional resources that the cluster does not know. */
  readonly absent: readonly string[];
  /**
   * Objects of on-demand stores as they are now; without text where one is gone. Goes on until it has them all; undefined when
   * the signal aborts before.
   */
  read(refs: readonly ObjectRef[], signal: AbortSignal): Promise<readonly ObjectChange[] | undefined>;
  /** Begins to follow the objects. `synced` resolves when all have been told, of a sink or by `objects`, for the first time. */
  watch(log: Logger, sink: ClusterSink): Promise<{ readonly synced: Promise<void> }>;
  /** What is not followed now, one line each. */
  readonly problems: readonly string[];
  /** Those of them that have a cause; the others just take their time. */
  readonly failures: readonly string[];
  close(): Promise<void>;
}

export interface ClusterSink {
  /** The objects of this part are exactly these. */
  listed(part: ListedPart, changes: readonly ObjectChange[]): void;
  changed(changes: readonly ObjectChange[]): void;
}
