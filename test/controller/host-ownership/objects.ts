import { ingress, ingressClass, rule } from '../../support/objects.js';
import { gatewayClass, httpRoute, prefixRule } from '../gateway-objects.js';
import { http, sharedGateway } from '../listener-set-objects.js';
import { passthroughListener, tcpListener } from '../streams/objects.js';

export const FIRST = { hostOwnership: { mode: 'first' } };
/** For tests in which namespaces join each other's hosts. */
export const SHARED_HOSTS = { hostOwnership: { mode: 'none' } };
export const SHOP = 'shop.example.com';
export const EDGE = { namespace: 'infra', name: 'edge' };

const allowedRoutes = { namespaces: { from: 'All' } };
export const LISTENERS = [http('http'), passthroughListener('tls', 443), tcpListener('tcp', 5432)].map((one) => ({
  ...one,
  allowedRoutes,
}));
export const PLATFORM = [ingressClass, gatewayClass, sharedGateway(LISTENERS)];

/** The metadata of an object that was created in this second. */
export const at = (second: number) => ({
  creationTimestamp: new Date(Date.UTC(2026, 0, 1, 0, 0, second)).toISOString().replace('.000', ''),
});

/** An Ingress with prefixes to the Service `web`, given as "HOST/PATH". */
export function site(title: string, created: number, places: string[], annotations = {}, spec = {}): object {
  const [namespace = '', name = ''] = title.split('/');
  const rules = places.map((place) => {
    const [, host, path] = /^([^/]*)(.*)$/.exec(place) ?? [];
    return rule(host || undefined, ['Prefix', path || '/', 'web']);
  });
  return ingress(namespace, name, { rules, ...spec }, annotations, at(created));
}

/** A route on the shared Gateway. */
export function route(title: string, created: number, hostnames: string[], path = '/', spec = {}): object {
  const [namespace = '', name = ''] = title.split('/');
  const rules = [prefixRule(path, 'web')];
  return httpRoute(namespace, name, { parentRefs: [EDGE], hostnames, rules, ...spec }, at(created));
}

export function ofKind(kind: string, object: object): object {
  return { ...object, kind };
}

export function delegating(object: object, entries: string): object {
  const { metadata } = object as { metadata: object };
  return { ...object, metadata: { ...metadata, annotations: { 'rendergate.dev/delegate-hosts': entries } } };
}
