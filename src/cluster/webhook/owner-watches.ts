import type { Logger } from 'pino';
import { inNamespace } from '../../config/resources/controller-resources.js';
import type { WatchedResource } from '../../config/render-config.js';
import { orTimeout, unlessAborted } from '../../util/limited-signal.js';
import type { ApiClient } from '../client/api-client.js';
import { KubeCluster } from '../watch/kube-cluster.js';
import { type Family, OwnerIndex, type OwnNames } from './owner-index.js';

export interface OwnerScope {
  readonly families: readonly Family[];
  /** See KubeClusterOptions. */
  readonly applied: readonly WatchedResource[];
}

export interface ClusterOwners {
  readonly names: OwnNames;
  /** The aliases of classes and parents whose CRD, or the permission to read it, is missing. */
  readonly absent: readonly string[];
}

const FIRST_LIST_MS = 5_000;

/** Watches classes and parents for the webhook's matchConditions. Each family is watched, and can fail, separately. */
export class OwnerWatches {
  #scope: OwnerScope | undefined;
  #watches: readonly { readonly index: OwnerIndex; readonly cluster: KubeCluster }[] = [];

  constructor(
    private readonly client: ApiClient,
    private readonly namespace: string,
    private readonly log: Logger,
    private readonly onChange: () => void,
  ) {}

  /** Omits a family that is not listed yet or whose watch fails, so that none of its objects bypasses the webhook. */
  async read(scope: OwnerScope, signal: AbortSignal): Promise<ClusterOwners> {
    if (scope !== this.#scope) await this.#watch(scope, signal);
    const current = this.#watches.filter(({ index, cluster }) => {
      const [problem] = cluster.problems;
      if (problem !== undefined && index.family.canBypass) this.#warn(index.family.classes, problem);
      return problem === undefined;
    });
    const present = current.filter(({ cluster, index }) => !cluster.absent.includes(index.family.classes.alias));
    return {
      names: Object.fromEntries(present.flatMap(({ index }) => Object.entries(index.names))),
      absent: current.flatMap(({ cluster }) => cluster.absent),
    };
  }

  async close(): Promise<void> {
    await Promise.all(this.#watches.map(({ cluster }) => cluster.close()));
  }

  async #watch(scope: OwnerScope, signal: AbortSignal): Promise<void> {
    await this.close();
    this.#scope = scope;
    const applied = inNamespace(this.namespace, scope.applied);
    this.#watches = scope.families.map((family) => {
      const index = new OwnerIndex(family, this.onChange);
      return { index, cluster: new KubeCluster(this.client, index.tracked, { applied }) };
    });
    // The watches of the stores report the same problems.
    const silent = this.log.child({}, { level: 'silent' });
    const listed = this.#watches.map(async ({ index, cluster }) => {
      const { synced } = await cluster.watch(silent, index);
      await synced;
      this.onChange();
    });
    const limit = orTimeout(signal, FIRST_LIST_MS);
    await unlessAborted(Promise.all(listed), limit);
  }

  #warn({ kind, resource }: WatchedResource, problem: string): void {
    const effect = 'the objects of other controllers do not bypass the webhook';
    this.log.warn({ problem, effect }, `cannot list ${kind}${resource.slice(kind.length)}`);
  }
}
