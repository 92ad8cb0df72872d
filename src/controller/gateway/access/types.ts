import type { ParentRules } from '../../backend/parent-rules.js';

/** The routes that the access rules of a Gateway or ListenerSet leave out. */
export type Exemptions = { namespaces: string[]; hosts: string[] };

/**
 * What planning a route needs to know about the access rules of a Gateway or ListenerSet. It has none of their values, so
 * a new value does not plan the routes again.
 */
export type ParentAccess = {
  /** Such as "Gateway infra/internal". */
  parent: string;
  exempt: Exemptions;
  /** It asks for a password or a login, and has not turned off the redirect to HTTPS. */
  hasLogin?: true;
};

declare module '../../common/cells.js' {
  interface RoutingCells {
    /** Has the `ParentAccess.parent` of each object whose access rules are valid. */
    'restricted-parent': true;
  }

  interface Cells {
    'parent-rules': {
      /** Both are by `ParentAccess.parent`. */
      rules: ParentRules;
      /** The name of the internal backend for an authentication service with HTTPS. */
      'tls-backend': string;
    };
  }
}
