import type { Rule } from '../../backend/model.js';
import type { Feature } from '../feature.js';
import { ANNOTATIONS, ingressRetries, type Settings } from './annotations.js';

/** proxy/backends.eta writes `Policy.timeouts` itself, because a blocked backend has them too. */
export const TIMEOUTS = {
  annotations: ANNOTATIONS,
  backendPolicy: (settings: Settings) => ({ retries: ingressRetries(settings) }),
  origin: 'timeouts, retry',
  rules({ retries, deadline }) {
    const rules: Rule[] = [];
    if (retries) rules.push({ snippet: 'backend-retries', args: retries });
    if (deadline) rules.push({ snippet: 'backend-deadline', args: deadline });
    return rules;
  },
  isAccessNeutral: true,
} satisfies Feature;
