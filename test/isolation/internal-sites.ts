// The innocent sites of the internal class. They have a Pod and a certificate that no public site has.
import { INTERNAL, internalClass } from '../controller/extra-classes/objects.js';
import { tlsSecret } from '../support/objects.js';
import type { Fixtures, Site } from './model.js';
import { endpointSlice, service, site } from './objects.js';

/** The first is also a public host. The hostile tenant has wildcards above both, and rules without a host. */
export const INTERNAL_HOSTS = ['www.shop.test', 'wiki.shop.test'];
/** In `Site.certificates`, it stands for `Keys.internal`. */
export const INTERNAL_CERTIFICATE = 3;

export function internalSitesOf({ internal }: Fixtures): Site[] {
  return INTERNAL_HOSTS.map((host, index) => ({
    host,
    isInternal: true,
    pods: [internal],
    ...(index > 0 && { certificates: [INTERNAL_CERTIFICATE] }),
  }));
}

export function internalObjectsOf({ keys, internal }: Fixtures): object[] {
  return [
    internalClass,
    tlsSecret('shop/internal', keys.internal),
    service('shop/internal'),
    endpointSlice('shop/internal', [internal.address]),
    ...INTERNAL_HOSTS.map((host, index) =>
      inInternalClass(site(`shop/internal-${index}`, host, 'internal', {}, 'internal')),
    ),
  ];
}

export function inInternalClass(ingress: object): object {
  return { ...ingress, spec: { ...(ingress as { spec: object }).spec, ...INTERNAL } };
}
