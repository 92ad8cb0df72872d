// Where a route redirects plain HTTP before a password or login: for the hosts that it also serves over HTTPS on the same
// Gateway. Elsewhere the redirect would lead to another route, or to none.
import { sortBy, toJson, unique } from 'rendergate';
import type { Backend } from '../backend/model.js';
import { listOf } from '../common/fields.js';
import { includesHost } from '../common/hostnames.js';
import { asksForLogin, keepsPlainHttp, type LoginRedirect, SSL_REDIRECT } from '../features/https/login.js';
import { SHARED_PORTS, sharedContextOf } from '../features/shared-gateway/settings.js';
import { keyOf } from '../gateway/parent-gateway.js';
import type { BackendsPlan, RouteBackend, RouteInstance, RouteParent, RoutePlan, RouteSite } from './types.js';

type Planned = Pick<RoutePlan, 'sites' | 'loginRedirects'>;

/** Gives the sites of a Gateway their own copy of the backends if its redirects differ from those of the first. */
export function withLoginRedirects(instance: RouteInstance, parents: RouteParent[], sites: RouteSite[]): Planned {
  const { extraContext } = instance;
  const places = new Map(
    parents.flatMap(({ gateway, listeners }) => {
      const sharedContext = sharedContextOf(extraContext, gateway);
      const isShared = sharedContext !== undefined;
      const isOff = sharedContext?.defaultAnnotations?.[SSL_REDIRECT]?.trim() === 'false';
      return listeners.map(({ id, port, protocol }) => {
        // A load balancer has ended the TLS of an HTTP listener on the shared port for HTTPS.
        const isSecure = protocol === 'HTTPS' || (isShared && port === SHARED_PORTS.https);
        return [id, { gateway: keyOf(gateway), port, isSecure, isOff }] as const;
      });
    }),
  );
  const placed = sites.flatMap((site) => {
    const place = places.get(site.listener);
    return place ? { ...place, hostname: site.hostname } : [];
  });
  const variants = new Map<string, LoginRedirect[] | null>();
  const indexes = new Map<string, number>();
  for (const [gateway, own] of sortBy([...Map.groupBy(placed, (one) => one.gateway)], ([key]) => key)) {
    const plain = unique(own.filter(({ isSecure }) => !isSecure).map(({ hostname }) => hostname));
    if (plain.length === 0) continue;
    const secure = own.filter(({ isSecure }) => isSecure);
    const redirects = own[0]?.isOff ? null : redirectsFor(plain, secure);
    variants.set(toJson(redirects), redirects);
    indexes.set(gateway, [...variants.keys()].indexOf(toJson(redirects)));
  }
  if (variants.size === 0) return { sites };
  return {
    loginRedirects: [...variants.values()],
    sites: sites.map((site) => {
      const redirects = indexes.get(places.get(site.listener)?.gateway ?? '');
      return redirects ? { ...site, redirects } : site;
    }),
  };
}

function redirectsFor(plain: string[], secure: { hostname: string; port: number }[]): LoginRedirect[] {
  const ports = unique(secure.map(({ port }) => port)).sort((a, b) => (a === 443 ? -1 : b === 443 ? 1 : a - b));
  const redirects: LoginRedirect[] = [];
  for (const port of ports) {
    const names = unique(secure.filter((one) => one.port === port).map(({ hostname }) => hostname));
    const target = port === 443 ? {} : { port };
    if (plain.every((host) => names.some((name) => includesHost(name, host)))) return [...redirects, target];
    const hosts = names.filter((name) => plain.some((host) => includesHost(name, host) || includesHost(host, name)));
    if (hosts.length > 0) redirects.push({ ...target, hosts: sortBy(hosts) });
  }
  return redirects;
}

/** @param backend It has the rules of its parents. */
export function withLoginRedirect(
  instance: RouteInstance,
  plan: BackendsPlan,
  backend: Backend,
  copy: RouteBackend,
): Backend {
  const { policy, parents = [] } = backend;
  const planned = plan.loginRedirects?.[copy.redirects ?? 0];
  if (!planned || policy.blocked || parents.some(({ failure }) => failure)) return backend;
  if (!asksForLogin(policy) && !parents.some(({ hasLogin }) => hasLogin)) return backend;
  const own = ownRedirectOf(instance, copy);
  const loginRedirects = own ? [own, ...(own.hosts ? planned : [])] : planned;
  return loginRedirects.length > 0 ? { ...backend, policy: { ...policy, loginRedirects } } : backend;
}

/** A filter that only changes the scheme to HTTPS shows that the host has it, and tells a client nothing else. */
function ownRedirectOf(
  { item }: RouteInstance,
  { filters: { redirect, path } = {} }: RouteBackend,
): LoginRedirect | undefined {
  if (redirect?.scheme !== 'https' || path) return undefined;
  const { hostname, port = 443, code } = redirect;
  const target = { code, ...(port !== 443 && { port }) };
  if (hostname === undefined) return target;
  const hostnames = listOf(item.spec?.hostnames);
  if (hostnames.length === 1 && hostnames[0] === hostname) return target;
  const isOwn = hostnames.length === 0 || hostnames.some((one) => includesHost(String(one), hostname));
  return isOwn ? { ...target, hosts: [hostname] } : undefined;
}

/** Whether the route has to plan its redirects. */
export function mayNeedLoginRedirects(instance: RouteInstance, parents: RouteParent[], hasOwnLogin: boolean): boolean {
  if (keepsPlainHttp(instance)) return false;
  return hasOwnLogin || parents.some(({ access = [] }) => access.some(({ hasLogin }) => hasLogin));
}
