import type { Logger } from 'pino';
import type { ListedPart, ObjectChange, ObjectRef } from '../render/protocol/objects.js';

/** Where the objects come from: a directory of manifests, or an API server (docs/internals/architecture.md#modes). */
export interface Cluster {
  /** All objects of the resources that have been listed, to fill a new render thread. */
  objects(): readonly ObjectChange[] | Promise<readonly ObjectChange[]>;
  /** Aliases of the optional resources that are absent. */
  readonly absent: readonly string[];
  /** The optional resources that the cluster has, and that count as absent because rendergate may not list them. */
  readonly forbidden: readonly string[];
  /**
   * Fetches objects of on-demand stores. A deleted one has no text. Retries until it has them all, and returns
   * undefined if the signal aborts first.
   */
  read(refs: readonly ObjectRef[], signal: AbortSignal): Promise<readonly ObjectChange[] | undefined>;
  /** Starts watching. `synced` resolves once every resource has been listed, through the sink or through `objects`. */
  watch(log: Logger, sink: ClusterSink): Promise<{ readonly synced: Promise<void> }>;
  /** Whether the resource is listed and its changes arrive. */
  isLive(alias: string): boolean;
  /** Reopens the watches now, from where they are. */
  reconnect?(): void;
  /** One line for each resource that is not up to date. */
  readonly problems: readonly string[];
  /** The problems that are errors. The others are lists that are still in progress. */
  readonly failures: readonly string[];
  /** Whether the API server is up, and answers one of those lists with an error. */
  readonly refusesWatch?: boolean;
  close(): Promise<void>;
}

export interface ClusterSink {
  /** Replaces all objects of this part. */
  listed(part: ListedPart, changes: readonly ObjectChange[]): void;
  changed(changes: readonly ObjectChange[]): void;
}
