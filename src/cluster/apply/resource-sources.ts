import { refKey } from '../../render/protocol/keys.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import type { LiveObject } from './applied-object.js';
import type { OwnedSources } from './owned-set.js';

/**
 * Knows which object each applied resource is rendered for. A resource of a quarantined object is not pruned: the object
 * still exists, and deleting a resource can lose what cannot be rendered again, such as the address of a load balancer.
 */
export class ResourceSources {
  readonly byKey: Map<string, string>;
  readonly #quarantined: ReadonlySet<string>;

  constructor(
    recorded: OwnedSources,
    private readonly quarantined: readonly ObjectRef[],
  ) {
    this.byKey = new Map(recorded);
    this.#quarantined = new Set(quarantined.map(refKey));
  }

  set(key: string, source: ObjectRef | undefined): void {
    this.byKey.set(key, source === undefined ? '' : refKey(source));
  }

  isQuarantined(key: string): boolean {
    return this.#quarantined.has(this.byKey.get(key) ?? '');
  }

  /** For a record without sources: whether an annotation of the resource has a quarantined object's "namespace/name". */
  mayBeQuarantined(key: string, { metadata }: LiveObject): boolean {
    if (this.byKey.has(key)) return false;
    const values = Object.values(metadata.annotations ?? {});
    return this.quarantined.some(({ namespace, name }) => values.includes(`${namespace}/${name}`));
  }
}
