import { isDeepStrictEqual } from 'node:util';
import { FieldFault, TemplateFault } from './faults.js';

/** The `deny` option of `event()`: denies a change that causes the Event. A stored object is still rendered. */
export interface Denial {
  readonly field: string;
  readonly reason: string;
  readonly value: string | undefined;
  readonly expected: string | undefined;
  readonly fix: string | undefined;
  /** Does not deny a change of another object. */
  readonly ownChangesOnly?: true;
  /** Does not deny the creation of the object. */
  readonly updatesOnly?: true;
  /** An update that is stored anyway is quarantined, so the object's previous revision stays in service. */
  readonly keepPrevious?: true;
}

/** A denial is kept with its instance's result, and no message shows more than this. */
const MAX_LENGTH = 400;

/** Copies a template's argument into plain data. */
export function parseDenial(argument: unknown): Denial {
  const { field, reason, ownChangesOnly, updatesOnly, keepPrevious, ...details } = Object(argument) as Record<
    string,
    unknown
  >;
  if (typeof field !== 'string' || typeof reason !== 'string')
    throw new TemplateFault('the deny option of event() must be an object with the strings "field" and "reason"');
  const { given, expected, fix } = new FieldFault(field, reason, details);
  return {
    field: field.slice(0, MAX_LENGTH),
    reason: reason.slice(0, MAX_LENGTH),
    value: given?.toString().slice(0, MAX_LENGTH),
    expected: expected?.slice(0, MAX_LENGTH),
    fix: fix?.slice(0, MAX_LENGTH),
    ...(ownChangesOnly === true && { ownChangesOnly }),
    ...(updatesOnly === true && { updatesOnly }),
    ...(keepPrevious === true && { keepPrevious }),
  };
}

export function sameDenial(left: Denial | undefined, right: Denial | undefined): boolean {
  return isDeepStrictEqual(left, right);
}
