// A server has one client certificate. So a route with a policy has a copy of its backends for each certificate of its
// Gateways, and each listener leads to the copy of its own Gateway.
import { unique } from 'rendergate';
import type { ClientIdentity } from '../backend/model.js';

type Site = { identity?: ClientIdentity };

/** The name of a backend's copy. The copy without a certificate keeps the name. */
export function backendNameFor(name: string, identity: ClientIdentity | undefined): string {
  return identity === undefined ? name : `${name}:client-${identity}`;
}

/** One entry for each copy of the backends. */
export function identitiesOf(sites: readonly Site[]): (ClientIdentity | undefined)[] {
  return unique(sites.map(({ identity }) => identity));
}

/** The backends of a route, once for each identity of its sites. */
export function backendCopies<T extends { name: string }>(plan: {
  sites: readonly Site[];
  backends: readonly T[];
}): (T & { identity: ClientIdentity | undefined })[] {
  return identitiesOf(plan.sites).flatMap((identity) =>
    plan.backends.map((backend) => ({ ...backend, name: backendNameFor(backend.name, identity), identity })),
  );
}
