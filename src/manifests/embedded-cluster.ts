import type { Logger } from 'pino';
import { CLUSTER_SCOPED } from '../config/cluster-scoped.js';
import { apiVersionsOf, type WatchedResource } from '../config/render-config.js';
import { selectionOf } from '../config/selection.js';
import type { ObjectChange, ObjectRef } from '../render/protocol/objects.js';
import { isSupporting } from './gateway-kinds.js';
import { type ManifestWatch, watchManifests } from './manifest-directory.js';
import type { Cluster, ClusterSink } from '../cluster/cluster.js';
import type { AcceptedKind, Accepts, ObjectChange as ManifestChange } from './manifest-set.js';

/** Which manifests belong to a watched resource. */
export function acceptsOf(resources: readonly WatchedResource[]): Accepts {
  const byKind = new Map<string, AcceptedKind[]>();
  for (const resource of resources) {
    const { alias, kind } = resource;
    const isOnDemand = resource.store === 'onDemand';
    const accepted = {
      alias,
      namespaced: !CLUSTER_SCOPED.has(kind),
      selects: selectionOf(resource),
      isOnDemand,
      isSupporting: isSupporting(resource, resources),
    };
    for (const apiVersion of apiVersionsOf(resource))
      byKind.set(`${apiVersion} ${kind}`, [...(byKind.get(`${apiVersion} ${kind}`) ?? []), accepted]);
  }
  return (apiVersion, kind) => byKind.get(`${apiVersion} ${kind}`) ?? [];
}

/**
 * A directory of manifests in the place of a cluster (docs/internals/architecture.md#modes, embedded mode). Keeps the objects' texts, since a render
 * thread that is lost takes its stores with it and its successor has to be fed again.
 */
export class EmbeddedCluster implements Cluster {
  /** A file that can't be read is told in the log, and its last good state counts. */
  readonly problems: readonly string[] = [];
  readonly failures: readonly string[] = [];
  /** Nothing tells which resources the cluster knows that the manifests are for: all that are configured. */
  readonly absent: readonly string[] = [];
  readonly forbidden: readonly string[] = [];
  readonly #objects = new Map<string, ObjectChange>();
  #watch: ManifestWatch | undefined;

  constructor(
    private readonly directory: string,
    private readonly accepts: Accepts,
  ) {}

  objects(): readonly ObjectChange[] {
    return [...this.#objects.values()];
  }

  read(refs: readonly ObjectRef[]): Promise<readonly ObjectChange[]> {
    return Promise.resolve(refs.map((ref) => this.#objects.get(keyOf(ref)) ?? { ...ref, text: undefined }));
  }

  /** Watches until `close`. The first batch has arrived when it resolves; the sink hears of every later one. */
  async watch(log: Logger, sink: Pick<ClusterSink, 'changed'>): Promise<{ readonly synced: Promise<void> }> {
    let ready = false;
    this.#watch = await watchManifests(this.directory, {
      log,
      accepts: this.accepts,
      onReady: () => {
        ready = true;
      },
      onChanges: (batch) => {
        const changes = batch.map(toChange);
        this.apply(changes);
        if (ready) sink.changed(changes);
      },
    });
    return { synced: Promise.resolve() };
  }

  /** Takes changes in as if a file had them. */
  apply(changes: readonly ObjectChange[]): void {
    for (const change of changes) {
      const key = keyOf(change);
      if (change.text === undefined) this.#objects.delete(key);
      else this.#objects.set(key, change);
    }
  }

  async close(): Promise<void> {
    await this.#watch?.close();
  }
}

function keyOf({ alias, namespace, name }: ObjectRef): string {
  return `${alias} ${namespace}/${name}`;
}

function toChange(change: ManifestChange): ObjectChange {
  const { alias, namespace, name } = change;
  return { alias, namespace, name, text: change.op === 'upsert' ? change.text : undefined };
}
