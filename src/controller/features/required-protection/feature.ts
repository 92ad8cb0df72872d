// The frontends mark each request for a host of requiredProtection, and every backend without an access rule refuses
// marked requests. So no change of routes can open such a host. policy/protection.ts chooses the backends.
import type { SafeText, TrafficRefusal } from 'rendergate';
import type { Feature } from '../feature.js';

export interface Unprotected {
  /** The hosts of the routes on which the backend does have an access rule. */
  privateHosts: string[];
  declared: TrafficRefusal;
}

declare module '../../backend/model.js' {
  interface Policy {
    unprotected?: Unprotected | undefined;
  }
  interface FeatureSnippets {
    'backend-required-protection': Partial<Unprotected> & { isStream?: true };
    /** `exempt` is the condition for the requests or connections that need no rule. */
    'frontend-required-protection': { isStream?: true; exempt?: SafeText | undefined };
  }
}

export const REQUIRED_PROTECTION = {
  rules: ({ unprotected }) =>
    unprotected && [{ snippet: 'backend-required-protection', args: unprotected, isSeparate: true }],
} satisfies Feature;
