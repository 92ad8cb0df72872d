import type { Logger } from 'pino';
import { CLUSTER_SCOPED } from '../config/resources/cluster-scoped.js';
import { apiVersionsOf, type WatchedResource } from '../config/render-config.js';
import { selectionOf } from '../config/resources/selection.js';
import { isSupporting } from './gateway-kinds.js';
import type { Cluster, ClusterSink } from '../cluster/cluster.js';
import { type ManifestWatch, watchManifests } from './manifest-directory.js';
import type { AcceptedKind, Accepts } from './manifest-set.js';
import { OfflineCluster, removal } from './offline-cluster.js';
import { publishedText, renderedObjects } from './rendered-objects.js';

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
    for (const apiVersion of apiVersionsOf(resource)) byKind.getOrInsert(`${apiVersion} ${kind}`, []).push(accepted);
  }
  return (apiVersion, kind) => byKind.get(`${apiVersion} ${kind}`) ?? [];
}

/**
 * A directory of manifests in the place of a cluster (docs/internals/architecture.md#modes, embedded mode). Keeps the objects' texts, since a render
 * thread that is lost takes its stores with it and its successor has to be fed again.
 */
export class EmbeddedCluster extends OfflineCluster implements Cluster {
  /** A file that can't be read is told in the log, and its last good state counts. */
  readonly problems: readonly string[] = [];
  readonly failures: readonly string[] = [];
  readonly forbidden: readonly string[] = [];
  #watch: ManifestWatch | undefined;
  #sink: Pick<ClusterSink, 'changed'> | undefined;

  constructor(
    private readonly directory: string,
    private readonly accepts: Accepts,
  ) {
    super();
  }

  /** Watches until `close`. The first batch has arrived when it resolves; the sink hears of every later one. */
  async watch(log: Logger, sink: Pick<ClusterSink, 'changed'>): Promise<{ readonly synced: Promise<void> }> {
    this.#watch = await watchManifests(this.directory, {
      log,
      accepts: this.accepts,
      onChanges: (changes) => {
        this.apply(changes);
        this.#sink?.changed(changes);
      },
    });
    this.#sink = sink;
    return { synced: Promise.resolve() };
  }

  /** Takes the objects of the resources with `renderedIn` from the release that is published in `output`. */
  readBack(resources: readonly WatchedResource[], output: string): void {
    const changes = resources
      .filter(({ renderedIn }) => renderedIn !== undefined)
      .flatMap((resource) => {
        const rendered = renderedObjects(resource, publishedText(output, resource.renderedIn ?? ''));
        const names = new Set(rendered.map(({ name }) => name));
        const removed = this.objectsOf(resource.alias).filter(({ name }) => !names.has(name));
        return [...rendered.filter((one) => this.get(one)?.text !== one.text), ...removed.map(removal)];
      });
    if (changes.length === 0) return;
    this.apply(changes);
    this.#sink?.changed(changes);
  }

  isLive(): boolean {
    return true;
  }

  async close(): Promise<void> {
    this.#sink = undefined;
    await this.#watch?.close();
  }
}
