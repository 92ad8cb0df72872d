import { truncate } from './messages.js';

/** The API server cuts and drops warnings once they have 4,096 characters, and other webhooks share that limit. */
const MAX_TOTAL = 3_600;
/** What each warning keeps, however long the others are. */
const MIN_LENGTH = 120;

/**
 * Shortens the last warnings if there is no room for all. A warning is never split: the API server and kubectl drop a
 * line that they have seen before, such as a fix that two warnings share.
 */
export function fitWarnings(warnings: readonly string[]): string[] {
  let spare = MAX_TOTAL - warnings.reduce((sum, { length }) => sum + Math.min(length, MIN_LENGTH), 0);
  return warnings.map((warning) => {
    spare -= Math.max(0, warning.length - MIN_LENGTH);
    return spare >= 0 ? warning : truncate(warning, MIN_LENGTH);
  });
}
