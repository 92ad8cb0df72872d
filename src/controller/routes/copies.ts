// A backend has one client certificate and one list of rules. So a route has a copy of its backends for each combination
// of those that its listeners have, and each listener leads to its own copy.
import { sha256 } from 'rendergate';
import type { ClientIdentity } from '../backend/model.js';

/** What tells the copies apart. */
export type Copy = {
  /** The Gateway's client certificate, if the route has a BackendTLSPolicy. */
  identity?: ClientIdentity;
  /** The Gateway and the ListenerSet whose access rules apply, as in `ParentAccess.parent`. */
  restrictedBy?: string[];
  /** It is on the shared Gateway, and the route gets default access rules there. */
  hasDefaults?: true;
  /** Its index in `RoutePlan.loginRedirects`, unless that is 0. */
  redirects?: number;
};

/** The name of a backend's copy. The plain copy keeps the name. 96 bits keep two lists of parents from sharing a name. */
export function backendNameFor(name: string, { identity, restrictedBy, hasDefaults, redirects }: Copy): string {
  const client = identity === undefined ? '' : `:client-${identity}`;
  const parents = restrictedBy === undefined ? '' : `:via-${sha256(restrictedBy.join()).slice(0, 24)}`;
  return name + client + parents + (hasDefaults ? ':defaults' : '') + (redirects ? `:redirects-${redirects}` : '');
}

export function copyKey({ identity = '', restrictedBy = [], hasDefaults, redirects = 0 }: Copy): string {
  return [identity, hasDefaults, redirects, ...restrictedBy].join();
}

/** The distinct copies that some sites need. */
export function copiesOf(sites: readonly Copy[]): Copy[] {
  const copies = new Map<string, Copy>();
  for (const { identity, restrictedBy, hasDefaults, redirects } of sites) {
    const copy = {
      ...(identity && { identity }),
      ...(restrictedBy && { restrictedBy }),
      ...(hasDefaults && { hasDefaults }),
      ...(redirects && { redirects }),
    };
    copies.set(copyKey(copy), copy);
  }
  return [...copies.values()];
}

/** The backends of a route, once for each copy that its sites need. */
export function backendCopies<T extends { name: string }>(plan: {
  sites: readonly Copy[];
  backends: readonly T[];
}): (T & Copy)[] {
  return copiesOf(plan.sites).flatMap((copy) =>
    plan.backends.map((backend) => ({ ...backend, name: backendNameFor(backend.name, copy), ...copy })),
  );
}
