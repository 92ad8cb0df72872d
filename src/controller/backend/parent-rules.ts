import type { AccessRule, TrafficFailure } from 'rendergate';

/** What the Authorization header has to contain. */
export type Credential = 'password' | 'bearer token';

/** The access rules of a Gateway or ListenerSet, as the backends of its routes include them. */
export type ParentRules = {
  /** Such as "Gateway infra/internal". */
  parent: string;
  /** The lines for a backend that reads requests. */
  lines: string;
  /** The SHA-256 of `lines`. */
  digest: string;
  /** For a backend that forwards whole connections. */
  sourceRanges?: { allow?: string[] | undefined; deny?: string[] | undefined; directory?: string };
  declared: AccessRule[];
  /** Why every request is refused. */
  failure?: TrafficFailure;
  credential?: Credential;
  /** As in `ParentAccess`. */
  hasLogin?: true;
  needsOwnSection: boolean;
};
