import type { AppliedKind, WatchedResource } from '../../config/render-config.js';
import { isIn, type ListedPart, type ObjectChange, type ObjectRef } from '../../render/protocol/objects.js';
import type { ClusterSink } from '../cluster.js';
import { identityOf, LINEAGE_LABEL, type LiveObject, type ObjectKey } from './applied-object.js';

type Watch = Pick<WatchedResource, 'alias' | 'apiVersion' | 'resource'>;

export interface ApplyCacheOptions {
  readonly watchedResources: readonly Watch[];
  readonly apply: { readonly kinds: readonly AppliedKind[]; readonly resyncMs: number };
}

interface LastApply {
  readonly text: string;
  readonly uid: string;
  readonly version: string;
  /** `performance.now()`. */
  readonly at: number;
}

interface Observation extends ObjectRef {
  readonly version: string | undefined;
}

/**
 * Finds the applies that would change nothing. An unchanged render is not enough, because the object may have drifted:
 * a watch must also show the resourceVersion that the last apply returned.
 */
export class ApplyCache implements ClusterSink {
  readonly #watches: ReadonlyMap<string, Watch>;
  readonly #resyncMs: number;
  /** Both maps are keyed by `identityOf`. */
  readonly #applied = new Map<string, LastApply>();
  readonly #observed = new Map<string, Observation>();

  constructor({ watchedResources, apply }: ApplyCacheOptions) {
    const watches = watchedResources.filter((watch) => apply.kinds.some(({ resource }) => resource === watch.resource));
    this.#watches = new Map(watches.map((watch) => [watch.alias, watch]));
    this.#resyncMs = apply.resyncMs;
  }

  listed(part: ListedPart, changes: readonly ObjectChange[]): void {
    for (const [identity, seen] of this.#observed) if (isIn(part, seen)) this.#observed.delete(identity);
    this.changed(changes);
  }

  changed(changes: readonly ObjectChange[]): void {
    for (const { alias, namespace, name, text } of changes) {
      const watch = this.#watches.get(alias);
      if (watch === undefined) continue;
      const identity = identityOf({ ...watch, namespace, name });
      // Most watched objects are not applied ones, and need no parsing.
      if (text?.includes(LINEAGE_LABEL) === true) {
        const version = (JSON.parse(text) as LiveObject).metadata.resourceVersion;
        this.#observed.set(identity, { alias, namespace, name, version });
      } else this.#observed.delete(identity);
    }
  }

  isCurrent(key: ObjectKey, text: string, uid?: string): boolean {
    const identity = identityOf(key);
    const last = this.#applied.get(identity);
    return (
      last?.text === text &&
      (uid === undefined || last.uid === uid) &&
      last.version === this.#observed.get(identity)?.version &&
      performance.now() - last.at < this.#resyncMs
    );
  }

  record(key: ObjectKey, text: string, { metadata: { uid, resourceVersion: version } }: LiveObject): void {
    if (version !== undefined) this.#applied.set(identityOf(key), { text, uid, version, at: performance.now() });
  }

  /** Call before each write, because one that fails may still have changed the object. */
  forget(key: ObjectKey): void {
    this.#applied.delete(identityOf(key));
  }
}
