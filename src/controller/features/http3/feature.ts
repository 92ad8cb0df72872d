// HTTP/3 for Ingresses and HTTPS listeners. Only the operator's setting turns it on, and no backend has a rule for it.
import type { SafeText } from 'rendergate';
import type { ExtraContext } from '../../common/settings.js';
import type { Feature } from '../feature.js';

declare module '../../backend/model.js' {
  interface FeatureSnippets {
    'global-http3': undefined;
    /** `isStreamHost` is an ACL without its name. It matches if the host's TCP connections are forwarded as a whole. */
    'frontend-http3': { name: 'http' | 'gateways'; context?: ExtraContext; isStreamHost?: SafeText | undefined };
  }
}

export const HTTP3 = {} satisfies Feature;
