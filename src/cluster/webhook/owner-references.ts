import { isSameKind } from '../../config/resources/ownership.js';
import type { Ownership, WatchedResource } from '../../config/render-config.js';
import { ownValue } from '../../config/schema/schema-issues.js';
import { ANY, parsePath, valuesAt } from '../../store/json-path.js';
import { groupOf } from '../client/api-group.js';

// Reads the owners that an object names, once in JavaScript and once in CEL. Keep the two in step.

export type OwnedResource = WatchedResource & { readonly ownership: Ownership };

/** A class, or a parent of a watched kind. */
export interface OwnerReference {
  readonly owner: OwnedResource;
  /** Empty for a class. */
  readonly namespace: string;
  /** Empty if the object names no class. */
  readonly name: string;
  /** `name` for a class, and `namespace/name` for a parent. */
  readonly key: string;
  /** The whole reference to a parent. */
  readonly fields?: unknown;
}

export function isOwned(watched: WatchedResource): watched is OwnedResource {
  return watched.ownership !== undefined;
}

/** The watch of a kind that has `ownership`, if any. */
export function watchOf(
  type: Pick<WatchedResource, 'apiVersion' | 'kind'>,
  all: readonly WatchedResource[],
): OwnedResource | undefined {
  return all.filter(isOwned).find((watched) => isSameKind(watched, type));
}

/** The resources in `ownership.owners`, in that order. */
export function ownersOf({ ownership }: OwnedResource, all: readonly WatchedResource[]): OwnedResource[] {
  return ownership.owners.flatMap((alias) => all.filter(isOwned).filter((one) => one.alias === alias));
}

/** The controller or the class that an object names. */
export function ownerName({ ownership }: OwnedResource, object: unknown): string | undefined {
  return ownership.paths.flatMap((path) => valuesAt(object, parsePath(path))).find((name) => typeof name === 'string');
}

/** The same for the object `o`, with '' for none. */
export function ownerNameCel({ ownership }: OwnedResource): string {
  return ownership.paths.reduceRight((otherwise, path) => `${optionalCel(path)}.orValue(${otherwise})`, "''");
}

/** The class or the parents of an object in `namespace`, which may not have passed validation. */
export function ownerReferences(
  watched: OwnedResource,
  owners: readonly OwnedResource[],
  object: unknown,
  namespace: string,
): OwnerReference[] {
  const [first] = owners;
  const { by, paths } = watched.ownership;
  if (first === undefined) return [];
  if (by === 'class') {
    const name = ownerName(watched, object) ?? '';
    return [{ owner: first, namespace: '', name, key: name }];
  }
  return paths
    .flatMap((path) => valuesAt(object, parsePath(path)))
    .filter((fields) => typeof fields === 'object' && fields !== null)
    .flatMap((fields) => {
      const field = (name: string, otherwise: string): string => {
        const value = ownValue(fields, name);
        return typeof value === 'string' ? value : otherwise;
      };
      const parent = { namespace: field('namespace', namespace), name: field('name', '') };
      return owners
        .filter(
          (owner) => field('group', groupOf(first)) === groupOf(owner) && field('kind', first.kind) === owner.kind,
        )
        .map((owner) => ({ owner, ...parent, key: `${parent.namespace}/${parent.name}`, fields }));
    });
}

/** Whether one of the `ownerReferences` of the object `o` passes a test, which gets the expression for its key. */
export function hasOwnerCel(
  watched: OwnedResource,
  owners: readonly OwnedResource[],
  test: (owner: OwnedResource, key: string) => string,
): string {
  const [first] = owners;
  const [path = ''] = watched.ownership.paths;
  if (first === undefined) return 'false';
  if (watched.ownership.by === 'class') return test(first, ownerNameCel(watched));
  const key = "(p[?'namespace'].orValue(request.namespace) + '/' + p.?name.orValue(''))";
  const cases = owners.map(
    (owner) =>
      `p.?group.orValue('${groupOf(first)}') == '${groupOf(owner)}' && p.?kind.orValue('${first.kind}') == '${owner.kind}' && ${test(owner, key)}`,
  );
  const field = optionalCel(path);
  // The API server drops the connection when it compiles the shorter `[?field]`.
  const parents = parsePath(path).includes(ANY)
    ? `${field}.orValue([])`
    : `(${field}.hasValue() ? [${field}.value()] : [])`;
  return `${parents}.exists(p, ${cases.join(' || ')})`;
}

/** Uses indexes, because a field may have the name of a CEL keyword. */
function optionalCel(path: string): string {
  const steps = parsePath(path).filter((step) => step !== ANY);
  return `o${steps.map((step) => `[?${JSON.stringify(step)}]`).join('')}`;
}
