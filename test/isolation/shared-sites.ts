// The innocent sites of an installation with a shared Gateway. Its routes lead to other Pods than the Ingresses, and it has
// another certificate, so each answer shows which kind gave it.
import { backendRef, gateway, httpRoute } from '../controller/gateway-objects.js';
import { ingress, rule, tlsSecret } from '../support/objects.js';
import type { Fixtures, Site, State } from './model.js';
import { annotated, HOSTILE, PATH, SHARED_GATEWAY, site } from './objects.js';

/** What is stored for the host that moves. With both, the route stands by until the Ingress has `prefer-routes`. */
export type Stage = 'Ingress' | 'both' | 'route preferred' | 'route';

/** The hostile tenant has wildcards above these two hosts, and rules without a host. */
const ROUTE_HOST = 'front.shop.test';
export const MOVED_HOST = 'moved.shop.test';
const INGRESS_HOST = 'www.shop.test';
const CHALLENGE = '/.well-known/acme-challenge/innocent';

/** The host's objects come and go. Without a grant, a hostile claim that was stored unreviewed can become the oldest. */
export const MOVED_HOST_GRANT = { hostOwnership: { grants: { [MOVED_HOST]: ['shop'] } } };

export function sharedSitesOf(state: State): Site[] {
  const ofIngress = { pods: state.pods['shop/web'], certificates: [state.certificate] };
  const ofRoute = { pods: state.pods['shop/next'], certificates: [gatewayCertificateOf(state)] };
  const moved = state.stage.startsWith('route') ? ofRoute : ofIngress;
  return [
    { host: ROUTE_HOST, ...ofRoute },
    { host: MOVED_HOST, ...moved, isRestricted: true },
    { host: MOVED_HOST, pods: moved.pods, isRestricted: true },
    { host: ROUTE_HOST, path: CHALLENGE, pods: ofIngress.pods },
    { host: INGRESS_HOST, path: CHALLENGE, pods: ofRoute.pods },
  ];
}

export function sharedObjectsOf(state: State, { keys, allowedClient }: Fixtures): object[] {
  const https = (name: string, hostname: string, secret: object): object => ({
    name,
    hostname,
    port: 443,
    protocol: 'HTTPS',
    allowedRoutes: { namespaces: { from: 'All' } },
    tls: { certificateRefs: [secret] },
  });
  const listeners = [
    { name: 'http', port: 80, protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } },
    https('shop', ROUTE_HOST, { name: 'front' }),
    https('partners', MOVED_HOST, { name: 'front' }),
    https('evil-0', 'evil-0.evil.test', { namespace: HOSTILE, name: 'evil-0' }),
    https('evil-1', '*.shop.test', { namespace: HOSTILE, name: 'evil-1' }),
  ];
  const allowList = { 'rendergate.dev/allow-source-range': allowedClient };
  const preference = state.stage === 'route preferred' ? { 'prefer-routes': 'true' } : {};
  return [
    tlsSecret('edge/front', keys.site[gatewayCertificateOf(state)]),
    gateway(SHARED_GATEWAY.namespace, SHARED_GATEWAY.name, listeners),
    route('front', ROUTE_HOST, PATH),
    route('standing-by', INGRESS_HOST, PATH),
    route('solver', INGRESS_HOST, CHALLENGE),
    ingress('shop', 'solver', { rules: [rule(ROUTE_HOST, ['Exact', CHALLENGE, 'web'])] }),
    ...(state.stage === 'Ingress' ? [] : [annotated(route('moved', MOVED_HOST, PATH), allowList)]),
    ...(state.stage === 'route'
      ? []
      : [annotated(site('shop/moved', MOVED_HOST, 'web', preference, 'tls'), allowList)]),
  ];
}

function gatewayCertificateOf({ certificate }: State): State['certificate'] {
  return ([1, 2, 0] as const)[certificate];
}

function route(name: string, host: string, path: string): object {
  const rules = [{ matches: [{ path: { type: 'Exact', value: path } }], backendRefs: [backendRef('next')] }];
  return httpRoute('shop', name, { parentRefs: [SHARED_GATEWAY], hostnames: [host], rules });
}
