// What the Ingresses and the shared Gateway tell each other.
import type { Rank } from '../../common/cells.js';
import { wildcardOf } from '../../common/hostnames.js';
import type { Instance } from '../../common/instance.js';

/** The certificates that a listener has for a name. */
export interface ListenerCertificates {
  rank: Rank;
  /** That of the listener. */
  hostname: string;
  /** "namespace/name" of one for each key type. */
  secrets: string[];
}

declare module '../../common/cells.js' {
  interface RoutingCells {
    /** The oldest Ingress that does not leave a host or an alias to routes, by that name. */
    'kept-from-routes': Rank;
  }

  interface Cells {
    'shared-hosts': {
      /** The names that the Ingresses leave to routes, or do not have. */
      routed: true;
      /** The names that a route has on port 443. Published only if a trusted proxy can end TLS. */
      'on-https': true;
    };
    'shared-tls': {
      /** By name. That of the most specific listener wins. */
      offer: ListenerCertificates;
      /** The names that an object offers, by its rank. */
      names: string[];
      /** The hostnames of the HTTPS listeners. */
      'https-listener': true;
    };
  }
}

type Reader = Pick<Instance, 'shared' | 'extraContext'>;

/** Whether the routes of the shared Gateway have this host or wildcard, so that no Ingress does. */
export function isLeftToRoutes({ shared, extraContext }: Reader, name: string): boolean {
  return Boolean(extraContext.sharedGateway) && shared.select('shared-hosts', 'routed', name) === true;
}

/** A listener's certificate is served only for the names that select that listener. */
export function listenerCertificates({ shared, extraContext }: Reader, name: string): ListenerCertificates | undefined {
  if (!extraContext.sharedGateway) return undefined;
  const offer = shared.select('shared-tls', 'offer', name);
  if (!offer) return undefined;
  for (let pattern = name; pattern !== offer.hostname && pattern !== '*'; pattern = broader(pattern)) {
    if (shared.select('shared-tls', 'https-listener', pattern)) return undefined;
  }
  return offer;
}

function broader(pattern: string): string {
  const host = pattern.replace(/^\*\./, '');
  return host.includes('.') ? wildcardOf(host) : '*';
}
