import type { Cluster } from '../cluster/cluster.js';
import type { ObjectChange, ObjectRef } from '../render/protocol/objects.js';

/** Objects in memory, which offline commands and embedded mode use in place of a cluster. */
export class OfflineCluster implements Pick<Cluster, 'objects' | 'absent' | 'read'> {
  readonly absent: readonly string[] = [];
  readonly #byAlias = new Map<string, Map<string, ObjectChange>>();

  objects(): readonly ObjectChange[] {
    return [...this.#byAlias.keys()].flatMap((alias) => this.objectsOf(alias));
  }

  objectsOf(alias: string): readonly ObjectChange[] {
    return [...(this.#byAlias.get(alias)?.values() ?? [])];
  }

  get(ref: ObjectRef): ObjectChange | undefined {
    return this.#byAlias.get(ref.alias)?.get(keyOf(ref));
  }

  read(refs: readonly ObjectRef[]): Promise<readonly ObjectChange[]> {
    return Promise.resolve(refs.map((ref) => this.get(ref) ?? removal(ref)));
  }

  apply(changes: readonly ObjectChange[]): void {
    for (const change of changes) {
      const objects = this.#byAlias.getOrInsertComputed(change.alias, () => new Map());
      if (change.text === undefined) objects.delete(keyOf(change));
      else objects.set(keyOf(change), change);
    }
  }
}

function keyOf({ namespace, name }: ObjectRef): string {
  return `${namespace}/${name}`;
}

/** The change that deletes an object. */
export function removal(object: ObjectRef): ObjectChange {
  return { ...object, text: undefined };
}
