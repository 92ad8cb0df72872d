import { hash } from 'node:crypto';
import { POD_LINES_IN_JSON } from '../../config/shipped-contract.js';

/** The longest that changed Pods wait to be written to Secrets. */
export const MAX_CHURN_DELAY_MS = 300_000;

/**
 * A digest of a part without its Pods' addresses. If two publications agree in these, only Pods have changed. Whatever
 * the pattern does not know, such as a Service's first Pod or the lines of other templates, counts as another change.
 * @param digest That of the whole part, if it is known.
 */
export function digestWithoutPods(part: Buffer, digest?: string): string {
  const strip = (_lines: string, comment = '', pods = '', lastResort = ''): string =>
    // Without a cluster IP, the last resort repeats a Pod.
    pods.includes(` ${lastResort}`) ? comment : `${comment} ${lastResort}`;
  const text = part.toString('latin1');
  const stripped = text.replace(POD_LINES_IN_JSON, strip);
  return digest !== undefined && stripped === text ? digest : hash('sha256', Buffer.from(stripped, 'latin1'));
}
