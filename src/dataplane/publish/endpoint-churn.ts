import { hash } from 'node:crypto';
import { POD_LINES_IN_JSON } from '../../config/shipped-contract.js';

/** The longest that changed Pods wait to be written to Secrets. */
export const MAX_CHURN_DELAY_MS = 300_000;

/**
 * A digest of a part without its Pods' addresses. If two publications agree in these, only Pods have changed. Whatever
 * the pattern does not know, such as a Service's first Pod or the lines of other templates, counts as another change.
 */
export function digestWithoutPods(part: Buffer): string {
  const strip = (_lines: string, comment = '', pods = '', lastResort = ''): string =>
    // Without a cluster IP, the last resort repeats a Pod.
    pods.includes(` ${lastResort}`) ? comment : `${comment} ${lastResort}`;
  return hash('sha256', part.toString('latin1').replace(POD_LINES_IN_JSON, strip));
}
