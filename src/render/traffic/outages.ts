import { refKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { Declaration, FaultRecord } from './declaration.js';
import type { TrafficChange } from './compare.js';
import { routesTitle } from './impact.js';
import { scan, type TrafficIndex } from './traffic-index.js';

export interface Outage {
  readonly fault: Declaration<'fault'>;
  /** The cause, and the routes that it breaks. */
  readonly reason: string;
}

const LISTED_ROUTES = 3;

/** The new faults of an object that stop requests which worked, and which it still asks for. */
export function outagesOf(
  object: ObjectRef,
  changes: readonly TrafficChange[],
  before: TrafficIndex,
  after: TrafficIndex,
): readonly Outage[] {
  const faults = declaredFaults(after, object);
  if (faults.length === 0) return [];
  // Removing a rule changes the fields of the later ones, so faults are counted by cause.
  const count = (all: typeof faults, cause: string): number =>
    all.filter(({ record }) => record.cause === cause).length;
  const known = declaredFaults(before, object);
  const worked = changes.filter(({ before: { answer } }) => answer !== undefined && answer.failure === undefined);
  return faults.flatMap((fault) => {
    const { cause } = fault.record;
    if (count(faults, cause) <= count(known, cause)) return [];
    const broken = worked.filter((change) => isBrokenBy(change, fault.record, object));
    return broken.length === 0
      ? []
      : [{ fault, reason: `${cause}; this would break ${routesTitle(broken, LISTED_ROUTES)}` }];
  });
}

export function declaredFaults(index: TrafficIndex, object: ObjectRef): readonly Declaration<'fault'>[] {
  return scan(index, 'fault', [object.alias, object.namespace, object.name]);
}

function isBrokenBy({ before, after, types }: TrafficChange, fault: FaultRecord, object: ObjectRef): boolean {
  const { scope, omitsRoutes } = fault;
  const isOwn = ({ answer }: typeof before): boolean =>
    answer !== undefined && refKey(answer.object) === refKey(object);
  const isInScope = (side: typeof before): boolean =>
    scope === undefined || (isOwn(side) && `${side.answer?.rule}.`.startsWith(`${scope}.`));
  const isOmitted = types.includes('removed') || (types.includes('owner') && isOwn(before));
  if (omitsRoutes === true && isOmitted && isInScope(before)) return true;
  // A failing route that takes another object's requests is new, not broken.
  const wasAskedFor = after.route === undefined || isOwn(before);
  return types.includes('failing') && !(after.route && types.includes('removed')) && wasAskedFor && isInScope(after);
}
