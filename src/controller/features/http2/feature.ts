// What a request needs before HAProxy can send it to a server over HTTP/2.
import type { Backend, Policy, Scheme } from '../../backend/model.js';
import type { Feature } from '../feature.js';

declare module '../../backend/model.js' {
  interface Policy {
    /** That of the upstream. No annotation or filter sets it directly. */
    http2Scheme?: Scheme | undefined;
    hasHttp1WebSockets?: true | undefined;
  }
  interface FeatureSnippets {
    'backend-http2': { scheme: Scheme; hasHttp1WebSockets: true | undefined };
  }
}

/** The backend's policy, with what follows from the protocol of its servers. */
export function withUpstreamProtocol({ policy, upstream }: Backend): Policy {
  const http2Scheme = policy.blocked ? undefined : upstream?.http2Scheme;
  return http2Scheme ? { ...policy, http2Scheme, hasHttp1WebSockets: upstream?.hasHttp1WebSockets } : policy;
}

export const HTTP2 = {
  origin: 'backend-protocol, appProtocol',
  rules: ({ http2Scheme: scheme, hasHttp1WebSockets }) =>
    scheme && [{ snippet: 'backend-http2', args: { scheme, hasHttp1WebSockets } }],
  isAccessNeutral: true,
} satisfies Feature;
