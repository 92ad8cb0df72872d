import type { OwnerNames, OwnNames } from '../cluster/webhook/owner-index.js';
import { hasOwnerCel, type OwnedResource, ownerNameCel, ownerReferences } from '../cluster/webhook/owner-references.js';
import { newOrOld } from '../cluster/webhook/selection-condition.js';
import type { MatchCondition } from '../cluster/webhook/webhook-configuration.js';
import { isSameKind } from '../config/resources/ownership.js';
import { allOf, isResource, not, type RequestCondition } from './request-condition.js';

/** The API server limits the length and the cost of an expression. */
const MAX_NAMES = 250;
/** One expression repeats the names of a parent for every kind of child. */
const MAX_NAMES_LENGTH = 8_000;
const INGRESS = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' };

/** The requests that `ownership` lets fail open: an outage blocks an object only if it names a class or parent of ours. */
export function nonBlockingByOwnership(names: OwnNames): RequestCondition[] {
  return Object.values(names).flatMap(({ watched }) => {
    const { by, failOpen } = watched.ownership;
    if (failOpen) return [isResource(watched)];
    const hasOwners = by === 'class' || by === 'parent';
    const canTell = hasOwners && ownersIn(watched, names).some(isListable);
    return canTell ? [allOf(isResource(watched), not(namesOwnOwner(watched, names)))] : [];
  });
}

/** Lists the classes and parents of other controllers, not ours, so that a new one of ours is reviewed at once. */
export function bypassConditions(names: OwnNames): MatchCondition[] {
  return Object.values(names).flatMap(({ watched, controllers }) => {
    const { by } = watched.ownership;
    if (by === 'shared') return [];
    const owners = ownersIn(watched, names).map((owner) => owner.watched);
    const isNotForeign = ({ alias }: OwnedResource, key: string): string =>
      `!(${key} in ${JSON.stringify(listed(names[alias]?.foreign ?? []))})`;
    const mayBeServed =
      by === 'controller'
        ? `${ownerNameCel(watched)} in ${JSON.stringify(controllers)}`
        : hasOwnerCel(watched, owners, isNotForeign);
    return [
      { name: `no-foreign-${watched.alias}`, expression: `!${isResource(watched).cel()} || ${newOrOld(mayBeServed)}` },
    ];
  });
}

/** The first names, as far as they fit an expression. */
function listed(names: readonly string[]): string[] {
  let length = 0;
  return names.slice(0, MAX_NAMES).filter((name) => (length += name.length) <= MAX_NAMES_LENGTH);
}

function isListable({ own }: OwnerNames): boolean {
  return listed(own).length === own.length;
}

function ownersIn({ ownership }: OwnedResource, names: OwnNames): OwnerNames[] {
  return ownership.owners.flatMap((alias) => names[alias] ?? []);
}

/** Kubernetes defines the default class only for Ingresses. For other kinds, the templates decide. */
function servesClassless(watched: OwnedResource, names: OwnNames): boolean {
  if (!watched.ownership.hasDefaultClass) return false;
  return !isSameKind(watched, INGRESS) || ownersIn(watched, names).some(({ ownsDefault }) => ownsDefault);
}

/** If we have too many owners of one kind to list them, any owner of that kind counts as ours. */
function namesOwnOwner(watched: OwnedResource, names: OwnNames): RequestCondition {
  const owners = ownersIn(watched, names).map((owner) => owner.watched);
  const unlisted = ownersIn(watched, names).filter((owner) => !isListable(owner));
  const isUnlisted = (owner: OwnedResource): boolean => unlisted.some((one) => one.watched === owner);
  const ownKeys = ({ alias }: OwnedResource): string[] => [
    ...(servesClassless(watched, names) ? [''] : []),
    ...(names[alias]?.own ?? []),
  ];
  return {
    cel: () =>
      newOrOld(
        hasOwnerCel(watched, owners, (owner, key) =>
          isUnlisted(owner) ? 'true' : `(${key} in ${JSON.stringify(ownKeys(owner))})`,
        ),
      ),
    test: ({ object, oldObject, namespace }) =>
      [object, oldObject]
        .flatMap((one) => (one === undefined ? [] : ownerReferences(watched, owners, one, namespace)))
        .some(({ owner, key }) => isUnlisted(owner) || ownKeys(owner).includes(key)),
  };
}
