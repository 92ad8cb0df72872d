import { isDeepStrictEqual } from 'node:util';
import type { ListedPart, ObjectChange } from '../../render/protocol/objects.js';
import { isDefaultClass } from './default-class.js';
import { type OwnedResource, ownerName, ownerReferences, ownersOf } from './owner-references.js';

/** A resource of classes, and the resources whose `ownership` leads to it. */
export interface Family {
  /** The controller names that are ours. */
  readonly controllers: readonly string[];
  readonly classes: OwnedResource;
  /** Includes `classes`. */
  readonly members: readonly OwnedResource[];
  /** The configuration serves only the objects that `ownership` selects, so the others need no review. */
  readonly canBypass: boolean;
}

/** The sorted keys of a resource's objects. One whose class or parent does not exist is in neither list. */
export interface OwnerNames {
  readonly watched: OwnedResource;
  readonly controllers: readonly string[];
  readonly own: readonly string[];
  readonly foreign: readonly string[];
  /** Whether one of `own` is a default IngressClass. */
  readonly ownsDefault: boolean;
}

/** By alias. It lacks the resources of which any object may be served. Only classes and parents have their names listed. */
export type OwnNames = Readonly<Record<string, OwnerNames>>;

type Side = 'own' | 'foreign' | undefined;

interface ClassLink {
  readonly controller: string;
  readonly isDefault: boolean;
}

/** What an object names: a controller, or the keys of its class or parents. */
type Link = ClassLink | readonly { readonly alias: string; readonly key: string }[];

/** Tracks which classes and parents of a family belong to its controller. */
export class OwnerIndex {
  /** The members that are classes or parents. */
  readonly tracked: readonly OwnedResource[];
  readonly #links: ReadonlyMap<string, Map<string, Link>>;
  #names: OwnNames | undefined;

  constructor(
    readonly family: Family,
    private readonly onChange?: () => void,
  ) {
    const owners = [family.classes.alias, ...family.members.flatMap(({ ownership }) => ownership.owners)];
    this.tracked = family.members.filter(({ alias }) => owners.includes(alias));
    this.#links = new Map(this.tracked.map(({ alias }) => [alias, new Map<string, Link>()]));
  }

  /** Empty if the family cannot bypass the webhook. */
  get names(): OwnNames {
    const { members, canBypass } = this.family;
    this.#names ??= Object.fromEntries(canBypass ? members.map((one) => [one.alias, this.#namesOf(one)]) : []);
    return this.#names;
  }

  listed({ alias, namespace }: ListedPart, changes: readonly ObjectChange[]): void {
    const links = this.#links.get(alias);
    if (links === undefined) return;
    for (const key of links.keys()) if (namespace === undefined || key.startsWith(`${namespace}/`)) links.delete(key);
    this.#names = undefined;
    this.changed(changes);
    this.onChange?.();
  }

  changed(changes: readonly ObjectChange[]): void {
    for (const { alias, namespace, name, text } of changes) {
      const watched = this.tracked.find((one) => one.alias === alias);
      const links = this.#links.get(alias);
      if (watched === undefined || links === undefined) continue;
      const key = watched.ownership.by === 'controller' ? name : `${namespace}/${name}`;
      const link = text === undefined ? undefined : this.#linkOf(watched, JSON.parse(text), namespace);
      if (isDeepStrictEqual(link, links.get(key))) continue;
      if (link === undefined) links.delete(key);
      else links.set(key, link);
      this.#names = this.#namesAfterChange(watched, key);
      this.onChange?.();
    }
  }

  /** Undefined if the change can move other objects too. A policy's parent can be an Ingress, of which there are thousands. */
  #namesAfterChange(watched: OwnedResource, key: string): OwnNames | undefined {
    const { alias, ownership } = watched;
    const before = this.#names?.[alias];
    const hasTrackedChildren = this.tracked.some((child) => child.ownership.owners.includes(alias));
    if (before === undefined || hasTrackedChildren || ownership.by === 'controller') return undefined;
    const side = this.#sideOf(alias, key);
    const own = withMembership(before.own, key, side === 'own');
    const foreign = withMembership(before.foreign, key, side === 'foreign');
    return { ...this.#names, [alias]: { ...before, own, foreign } };
  }

  #linkOf(watched: OwnedResource, object: unknown, namespace: string): Link {
    if (watched.ownership.by === 'controller')
      return { controller: ownerName(watched, object) ?? '', isDefault: isDefaultClass(object) };
    const references = ownerReferences(watched, ownersOf(watched, this.tracked), object, namespace);
    return references.map(({ owner, key }) => ({ alias: owner.alias, key }));
  }

  #namesOf(watched: OwnedResource): OwnerNames {
    const keys = [...(this.#links.get(watched.alias)?.keys() ?? [])].sort();
    const on = (side: Side): string[] => keys.filter((key) => this.#sideOf(watched.alias, key) === side);
    const own = on('own');
    const ownsDefault = own.some((key) => this.#isDefault(watched.alias, key));
    return { watched, controllers: this.family.controllers, own, foreign: on('foreign'), ownsDefault };
  }

  #isDefault(alias: string, key: string): boolean {
    const link = this.#links.get(alias)?.get(key);
    return link !== undefined && 'controller' in link && link.isDefault;
  }

  #sideOf(alias: string, key: string): Side {
    const link = this.#links.get(alias)?.get(key);
    if (link === undefined) return undefined;
    if ('controller' in link) return this.family.controllers.includes(link.controller) ? 'own' : 'foreign';
    const hasDefault = this.tracked.some((one) => one.alias === alias && one.ownership.hasDefaultClass);
    const sides = link.map((owner) => (hasDefault && owner.key === '' ? 'own' : this.#sideOf(owner.alias, owner.key)));
    if (sides.includes('own')) return 'own';
    return sides.includes(undefined) ? undefined : 'foreign';
  }
}

function withMembership(sorted: readonly string[], key: string, isMember: boolean): readonly string[] {
  const at = sorted.findLastIndex((other) => other < key) + 1;
  const wasMember = sorted[at] === key;
  if (wasMember === isMember) return sorted;
  return isMember ? sorted.toSpliced(at, 0, key) : sorted.toSpliced(at, 1);
}
