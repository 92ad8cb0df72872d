/** @import { Fault } from 'rendergate' */
/** @import { RouteProblem } from './httproute-types.js' */
/** @import { Instance } from './types.js' */
import { objectKey } from './instance.js';

/**
 * Turns a call of `fail` into a problem that denies only changes of the route itself. A stored route is then rendered
 * instead of quarantined, so it gets a status, and it cannot hold back a change of a Gateway or of a grant.
 * @template T
 * @param {RouteProblem[]} problems
 * @param {() => T} read
 * @returns {T | undefined}
 */
export function attempt(problems, read) {
  try {
    return read();
  } catch (error) {
    const { field, reason, given, expected = '', fix = 'correct the value' } = /** @type {Fault} */ (error);
    if (field === undefined) throw error;
    const deny = { field, reason, value: given, expected, fix, ownChangesOnly: true };
    problems.push({ field, reason: 'UnsupportedValue', message: `${reason}; ${fix}`, deny });
    return undefined;
  }
}

/** @param {RouteProblem} problem */
export function describeProblem({ field, message }) {
  return `${field}: ${message}`;
}

/**
 * @param {Instance} instance
 * @param {RouteProblem} problem
 */
export function reportProblem(instance, problem) {
  const { reason, deny } = problem;
  instance.event('Warning', reason, `${objectKey(instance)}: ${describeProblem(problem)}`, deny && { deny });
}
