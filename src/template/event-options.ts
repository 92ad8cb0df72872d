import { type Denial, parseDenial } from './denial.js';
import { type EventSchedule, eventSchedule } from './event-schedule.js';
import { TemplateFault } from './faults.js';

/** A namespace, a slash and a name. The key of an annotation has the same limit. */
const MAX_NAME_LENGTH = 317;

/** Tells `rendergate migrate` whether a warning is a difference from the controller that is being replaced. */
export interface Compatibility {
  readonly differs: boolean;
  /** The "namespace/name" of an object that takes precedence. If it is migrated too, nothing differs. */
  readonly lostTo?: string;
  /** The key of the annotation that the warning is about. */
  readonly annotation?: string;
  /** An annotation has no effect because one that it requires is not set. */
  readonly lacksPrerequisite?: boolean;
}

export interface EventOptions {
  readonly schedule?: EventSchedule | undefined;
  readonly denial?: Denial;
  readonly compatibility?: Compatibility;
}

/** Validates and copies the last argument of `event()`. */
export function eventOptions(given: unknown): EventOptions {
  if (typeof given !== 'object' || given === null) return {};
  if ('deny' in given) {
    if (Object.keys(given).length > 1) throw new TemplateFault('event() cannot combine deny with other options');
    return { denial: parseDenial(given.deny) };
  }
  if (!('compatibility' in given)) return { schedule: eventSchedule(given) };
  const { compatibility, ...schedule } = given;
  return {
    compatibility: parseCompatibility(compatibility),
    schedule: Object.keys(schedule).length > 0 ? eventSchedule(schedule) : undefined,
  };
}

function parseCompatibility(given: unknown): Compatibility {
  const { differs, lostTo, annotation, lacksPrerequisite } = (given ?? {}) as Record<string, unknown>;
  if (typeof differs !== 'boolean') throw new TemplateFault('event() needs true or false in compatibility.differs');
  return {
    differs,
    ...(typeof lostTo === 'string' && { lostTo: lostTo.slice(0, MAX_NAME_LENGTH) }),
    ...(typeof annotation === 'string' && { annotation: annotation.slice(0, MAX_NAME_LENGTH) }),
    ...(lacksPrerequisite === true && { lacksPrerequisite }),
  };
}
