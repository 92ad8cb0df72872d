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
  readonly takeover?: Takeover;
}

/** Limits a denial to a change that ends the instance's publication of `key` in `cell`, and blames the instance `by`. */
export interface Takeover {
  readonly cell: string;
  readonly key: string;
  readonly by: Readonly<Record<'component' | 'source' | 'namespace' | 'name', string>>;
}

/** A denial is kept with its instance's result, and no message shows more than this. */
const MAX_LENGTH = 400;
/** A fix can have a whole command. */
const MAX_FIX_LENGTH = 2_000;

/** Copies a template's argument into plain data. */
export function parseDenial(argument: unknown): Denial {
  const { field, reason, ownChangesOnly, updatesOnly, keepPrevious, takeover, ...details } = Object(argument) as Record<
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
    fix: fix?.slice(0, MAX_FIX_LENGTH),
    ...(ownChangesOnly === true && { ownChangesOnly }),
    ...(updatesOnly === true && { updatesOnly }),
    ...(keepPrevious === true && { keepPrevious }),
    ...(takeover !== undefined && { takeover: parseTakeover(takeover) }),
  };
}

function parseTakeover(argument: unknown): Takeover {
  const textAt = (object: unknown, field: string): string => {
    const value = (Object(object) as Record<string, unknown>)[field];
    if (typeof value !== 'string') throw new TemplateFault(`deny.takeover of event() lacks the string "${field}"`);
    return value;
  };
  const { by } = Object(argument) as Record<string, unknown>;
  return {
    cell: textAt(argument, 'cell'),
    key: textAt(argument, 'key'),
    by: {
      component: textAt(by, 'component'),
      source: textAt(by, 'source'),
      namespace: textAt(by, 'namespace'),
      name: textAt(by, 'name'),
    },
  };
}

export function sameDenial(left: Denial | undefined, right: Denial | undefined): boolean {
  return isDeepStrictEqual(left, right);
}
