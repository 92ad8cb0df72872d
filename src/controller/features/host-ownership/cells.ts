// The cells of host ownership. An Ingress that shares nothing publishes only `oldest`, `below` and `owned`.
import type { Rank } from '../../common/cells.js';
import type { Owners } from './owners.js';

export type Reservation = {
  host: string;
  namespaces: readonly string[];
  /** It reserves nothing, and only hides the reservation of a broader wildcard. */
  isOpen: boolean;
};

/** What an object publishes once the owners of its hosts are known. The keys of the lists are its `claimRank`. */
export interface OwnerCells {
  /** By host. Only the engine reads it, to see that an object has lost a host. A value would count against the size limit. */
  owned: '';
  /** The hosts that it asks for, and that its namespace does not own. */
  'foreign hosts': string[];
  'reserved hosts': Reservation[];
  'reserved wildcards': Reservation[];
  /** Keyed by its value. */
  'to adopt': [host: string, namespace: string];
}

declare module '../../common/cells.js' {
  interface HostClaimsCells {
    /** The hosts that an object of Gateway API asks for, by its `claimRank`. */
    hosts: string[];
    /** The claims of an object to wildcards, by its `claimRank`. */
    wildcards: [wildcard: string, rank: Rank][];
    /** The hosts that it came to as a delegate, and so does not claim. */
    'as delegate': string[];
    /** By the title of a route without hostnames, and a host: the parents whose listeners give it that host. */
    'by listener': string[];
    /** The same, while the object is not served. */
    'unserved delegate': string[];
    /** By host. */
    oldest: Rank;
    /** The entry of an adopted host, while one of its namespaces asks for the host. */
    adopted: string[];
    /** The oldest claim of each namespace. */
    [hostsBelowWildcard: `below ${string}`]: { host: string; rank: Rank };
    /** The cell is "delegated FROM TO HOST". */
    [delegatedPaths: `delegated ${string}`]: string;
    /** The wildcards whose hosts any namespace may claim, by "NAMESPACE WILDCARD". */
    open: true;
  }

  interface RoutingCells extends OwnerCells {}

  interface Cells {
    'host-adoption': {
      /** The IngressClasses that are served. "*" stands for the Ingresses that name none. */
      class: string;
      /** Those of them that the stored list does not cover. The key "all" says that it covers nothing. */
      awaited: true;
      /** Has the key `delegates` while any object has a record. */
      has: true;
    };
    'host-claims': HostClaimsCells;
    'host-wildcards': {
      /** Among the claims that overlap no other namespace, by wildcard. */
      oldest: Rank;
      /** By "NAMESPACE WILDCARD". */
      overlap: Owners;
    };
    'host-owners': OwnerCells;
  }
}

/** An Ingress saves an instance, because the one that makes its plan also publishes these. */
export function ownerGroupOf({ alias }: { alias: string }): 'routing' | 'host-owners' {
  return alias === 'ingresses' ? 'routing' : 'host-owners';
}
