import { isDeepStrictEqual } from 'node:util';
import { groupOf } from '../../cluster/client/api-group.js';
import { CLUSTER_SCOPED } from '../../config/cluster-scoped.js';
import { type ChangedObject, changedObjects, type ChangeOptions, type Changes } from '../../input/changed-objects.js';
import type { InputConfig } from '../../input/gateway/opt-in.js';
import { type InputObject, withDefaultNamespace } from '../../input/read-input.js';
import { type Summary, titleOf, warn } from '../../input/summary.js';
import { UsageError } from '../../util/usage-error.js';

/** The manifests on one side of a diff. */
export interface Tree extends Omit<Changes, 'objects'> {
  /** By identity. */
  readonly objects: ReadonlyMap<string, ChangedObject>;
}

/** Reads a tree as `review` reads `-f`. The old one is not validated, because it stands for what the cluster has. */
export function readTree(side: 'old' | 'new', options: ChangeOptions, config: InputConfig, summary: Summary): Tree {
  const validate = side === 'old' ? 'ignore' : options.validate;
  const changes = changedObjects({ ...options, validate, isTree: true }, config, summary);
  const objects = new Map<string, ChangedObject>();
  for (const written of changes.objects) {
    const object = { ...written, ...withDefaultNamespace(written, 'default') };
    const first = objects.get(identityOf(object));
    if (first === undefined) objects.set(identityOf(object), object);
    else if (!hasSameContent(first, object)) {
      const problem = `${object.file}:${object.line}: ${titleOf(object)} is defined differently in ${first.file}`;
      // The result would depend on the order of the files. In the old tree, the change may be the repair.
      if (side === 'new') throw new UsageError(`${problem}; remove one, or compare one environment at a time`);
      warn(`${problem}; the first definition is used`);
    }
  }
  return { ...changes, objects };
}

/** An object with a generated name has no identity but its content. */
function identityOf(object: InputObject): string {
  const { kind, namespace, name, text } = object;
  return JSON.stringify([groupOf(object), kind, CLUSTER_SCOPED.has(kind) ? '' : namespace, name || text]);
}

export function hasSameContent(one: { readonly text?: string | undefined }, other?: typeof one): boolean {
  return (
    one.text === other?.text || isDeepStrictEqual(JSON.parse(one.text ?? 'null'), JSON.parse(other?.text ?? 'null'))
  );
}
