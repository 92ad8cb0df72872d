import type { Rule } from '../../backend/model.js';
import type { Feature } from '../feature.js';
import { ANNOTATIONS, ingressRetries, type Settings } from './annotations.js';

declare module '../../common/cells.js' {
  interface PlanningCells {
    /** Has the key `any` while a plan has `repeatsAnyMethod`. */
    'repeats-any-method': true;
  }
}

/** proxy/backends.eta writes `Policy.timeouts` itself, because a blocked backend has them too. */
export const TIMEOUTS = {
  annotations: ANNOTATIONS,
  planIngress({ proxyNextUpstream }: Settings, { instance }) {
    if (!proxyNextUpstream?.isAnyMethod) return undefined;
    instance.shared.publish('repeats-any-method', 'any', true);
    return { repeatsAnyMethod: true };
  },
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
