import type { OwnerNames, OwnNames } from '../cluster/webhook/owner-index.js';
import { hasOwnerCel, type OwnedResource, ownerNameCel, ownerReferences } from '../cluster/webhook/owner-references.js';
import { newOrOld } from '../cluster/webhook/selection-condition.js';
import type { MatchCondition } from '../cluster/webhook/webhook-configuration.js';
import { allOf, isResource, not, type RequestCondition } from './request-condition.js';

/** The API server limits the length and the cost of an expression. */
const MAX_NAMES = 250;

/** The requests that `ownership` lets fail open: an outage blocks an object only if it names a class or parent of ours. */
export function nonBlockingByOwnership(names: OwnNames): RequestCondition[] {
  return Object.values(names).flatMap(({ watched }) => {
    const { by, failOpen } = watched.ownership;
    if (failOpen) return [isResource(watched)];
    const owners = ownersIn(watched, names);
    const isListable = owners.every(({ own }) => own.length <= MAX_NAMES);
    const hasOwners = by === 'class' || by === 'parent';
    return hasOwners && isListable ? [allOf(isResource(watched), not(namesOwnOwner(watched, names)))] : [];
  });
}

/** Lists the classes and parents of other controllers, not ours, so that a new one of ours is reviewed at once. */
export function bypassConditions(names: OwnNames): MatchCondition[] {
  return Object.values(names).flatMap(({ watched, controller }) => {
    const { by } = watched.ownership;
    if (by === 'shared') return [];
    const owners = ownersIn(watched, names).map((owner) => owner.watched);
    const isNotForeign = ({ alias }: OwnedResource, key: string): string =>
      `!(${key} in ${JSON.stringify(names[alias]?.foreign.slice(0, MAX_NAMES) ?? [])})`;
    const mayBeServed =
      by === 'controller'
        ? `${ownerNameCel(watched)} == ${JSON.stringify(controller)}`
        : hasOwnerCel(watched, owners, isNotForeign);
    return [
      { name: `no-foreign-${watched.alias}`, expression: `!${isResource(watched).cel} || ${newOrOld(mayBeServed)}` },
    ];
  });
}

function ownersIn({ ownership }: OwnedResource, names: OwnNames): OwnerNames[] {
  return ownership.owners.flatMap((alias) => names[alias] ?? []);
}

function namesOwnOwner(watched: OwnedResource, names: OwnNames): RequestCondition {
  const owners = ownersIn(watched, names).map((owner) => owner.watched);
  const ownKeys = ({ alias }: OwnedResource): string[] => [
    ...(watched.ownership.hasDefaultClass ? [''] : []),
    ...(names[alias]?.own ?? []),
  ];
  return {
    cel: newOrOld(hasOwnerCel(watched, owners, (owner, key) => `(${key} in ${JSON.stringify(ownKeys(owner))})`)),
    test: ({ object, oldObject, namespace }) =>
      [object, oldObject]
        .flatMap((one) => (one === undefined ? [] : ownerReferences(watched, owners, one, namespace)))
        .some(({ owner, key }) => ownKeys(owner).includes(key)),
  };
}
