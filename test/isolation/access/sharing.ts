// Which kind serves a host on the ports of the Ingresses, according to the manual. Nothing here asks rendergate.
import { has, isIngress, isShared, namesOf, needsDelegation, type Route, type State } from './state.js';

/** The kind that names the host most specifically, and the Ingresses if both name it equally, unless they all prefer routes. */
export function kindAt(state: State, spelling: string): 'Ingress' | 'Gateway' | undefined {
  const host = spelling.toLowerCase().replace(/\.$|:\d+$/, '');
  // A delegate has paths of a host, and never the host.
  const routes = state.routes.filter((route) => !needsDelegation(state, route));
  for (const name of [host, host.replace(/^[^.]+/, '*')]) {
    const naming = routes.filter((route) => namesOf(state, route).includes(name));
    const ingresses = naming.filter(isIngress);
    if (naming.some((route) => isShared(state, route)) && ingresses.every(prefersRoutes)) return 'Gateway';
    if (ingresses.length > 0) return 'Ingress';
  }
  return undefined;
}

/** Why the route must not get a request for this host on the ports of the Ingresses, if it must not. */
export function intrusion(state: State, route: Route, host: string): string | undefined {
  const kind = kindAt(state, host);
  if (isIngress(route)) return kind === 'Gateway' ? 'a route has the host' : undefined;
  return kind === 'Ingress' ? 'an Ingress has the host' : undefined;
}

function prefersRoutes(route: Route): boolean {
  return has(route, 'prefer-routes') && !has(route, 'ssl-passthrough');
}
