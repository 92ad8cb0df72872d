// The rules that apply although no route asks for them, according to the manual. Nothing here asks rendergate.
import { layersAt } from './parents.js';
import type { Client } from './rules.js';
import { has, isIngress, isStream, LISTENERS, needsToken, type Route, type State } from './state.js';

/** Why a default rule excludes the client, if it does. It applies on the ports of the Ingresses, to every class and kind. */
export function defaultExclusion({ settings }: State, route: Route, client: Client): string | undefined {
  const applies = settings.defaultDenyList !== undefined && typeof client.entry === 'string';
  return applies && client.isOutcast === true && !has(route, 'deny-source-range')
    ? settings.defaultDenyList
    : undefined;
}

/** Whether a request without TLS has to be redirected, because a password or a login would follow. */
export function needsHttps(state: State, route: Route, { entry }: Client, host: string): boolean {
  if (isStream(route) || (entry !== 'http' && entry !== LISTENERS.http)) return false;
  // Its own listener is only for HTTP.
  if (entry === LISTENERS.http && route.hasListener === true) return false;
  if (isIngress(route) && has(route, 'ssl-redirect')) return false;
  const ofParent = layersAt(state, route, entry, host).some(({ features }) =>
    features.some((name) => name.startsWith('auth-')),
  );
  return ofParent || has(route, 'auth-secret') || needsToken(state, route);
}
