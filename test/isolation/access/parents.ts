// The access rules of Gateways and ListenerSets, according to the manual. Nothing here asks rendergate.
import { AUDIENCE, ISSUER } from '../../controller/jwt/tokens.js';
import type { Annotations } from '../objects.js';
import type { Client, Peer } from './rules.js';
import { has, hasSnippetRule, hostOf, isIngress, isStream, LISTENERS, namespaceOf, needsJwt } from './state.js';
import { other, OUTSIDER, type ParentRules, type Route, type State, type TenantIndex, USERS } from './state.js';
import { CLAIM_FAULTS, signerOfTenant } from './tokens.js';

export const PARENT_RULES = ['allow-source-range', 'deny-source-range', 'auth-secret', 'auth-url', 'jwt-secret'];
export const NO_RULES: ParentRules = { features: [], address: 0 };

/** The rules of one object, whose Secrets are those of its tenant. */
interface Layer extends ParentRules {
  readonly tenant: TenantIndex;
}

export function parentAnnotations(
  state: State,
  { features, address, exempt, isInvalid }: ParentRules,
  { clients, authUrl }: { readonly clients: readonly [string, string]; readonly authUrl: string },
): Annotations {
  const values: Record<string, Annotations> = {
    'allow-source-range': { 'allow-source-range': clients[address] },
    'deny-source-range': { 'deny-source-range': clients[other(address)] },
    'auth-secret': { 'auth-secret': 'users' },
    'auth-url': { 'auth-url': authUrl },
    'jwt-secret': { 'jwt-secret': 'token-keys', 'jwt-issuer': ISSUER, 'jwt-audiences': AUDIENCE },
  };
  const entries = features.flatMap((name) => Object.entries(values[name] ?? {}));
  if (exempt === 'namespace') entries.push(['access-exempt-namespaces', namespaceOf(state, 1)]);
  if (exempt === 'host') entries.push(['access-exempt-hosts', hostOf(state)]);
  if (isInvalid === true) entries.push(['allow-source-range', 'the office']);
  return Object.fromEntries(entries.map(([name, value]) => [`rendergate.dev/${name}`, value]));
}

/** The objects that a request for the route passes at this entry, whether or not they exempt it. */
function parentsAt({ parents }: State, route: Route, entry: Peer['entry']): Layer[] {
  if (isIngress(route) || entry === 'http') return [];
  if (entry === 'https') return [{ ...parents.sets, tenant: route.tenant === OUTSIDER ? OUTSIDER : 0 }];
  const hasOwnSet = route.port === LISTENERS.https || route.hasListener === true;
  return [{ ...parents.gateway, tenant: 0 }, ...(hasOwnSet ? [{ ...parents.sets, tenant: route.tenant }] : [])];
}

/** Those whose rules apply. An exempt host counts only for a route that names it, and a TCPRoute names none. */
export function layersAt(state: State, route: Route, entry: Peer['entry'], spelling: string): Layer[] {
  const host = spelling.toLowerCase().replace(/\.$|:\d+$/, '');
  const namesHost = host === hostOf(state) && route.tenant !== OUTSIDER && route.kind !== 'TCPRoute';
  return parentsAt(state, route, entry).filter(
    ({ exempt }) => !(exempt === 'namespace' && route.tenant === 1) && !(exempt === 'host' && namesHost),
  );
}

/** An invalid rule closes the listeners, and so does one that needs requests on a listener for connections. */
function isClosed(state: State, route: Route, entry: Peer['entry']): boolean {
  return parentsAt(state, route, entry).some(
    ({ features, isInvalid }) => isInvalid === true || (isStream(route) && features.some((name) => !isRange(name))),
  );
}

function isRange(feature: string): boolean {
  return feature.endsWith('-source-range');
}

/** Why the rules of the route's parents exclude the client, if they do. */
export function parentExclusion(state: State, route: Route, client: Client, host: string): string | undefined {
  if (isClosed(state, route, client.entry)) return "a parent's rule that cannot be enforced";
  for (const { features, address, tenant } of layersAt(state, route, client.entry, host)) {
    const passes: Record<string, boolean> = {
      'allow-source-range': client.address === address,
      'deny-source-range': client.address === address,
      'auth-secret': client.user === USERS[state.tenants[tenant].user],
      'auth-url': client.hasToken,
      'jwt-secret': client.jwt?.signer === signerOfTenant(state, tenant) && isValidWithoutOptions(client),
    };
    const failed = features.find((name) => passes[name] === false);
    if (failed !== undefined) return `a parent's ${failed}`;
  }
  return undefined;
}

/** A parent requires no scope and no claim. */
function isValidWithoutOptions({ jwt }: Client): boolean {
  return jwt?.fault === undefined || jwt.fault === 'a missing scope' || CLAIM_FAULTS.includes(jwt.fault);
}

/** A client of the route that also has what its parents need, as far as the route's own rules leave room for that. */
export function withParentCredentials(state: State, route: Route, given: Client, host: string): Client {
  const choosesAddress = has(route, 'allow-source-range', 'deny-source-range') || hasSnippetRule(route, 'allow');
  const usesHeader = has(route, 'auth-secret') || needsJwt(route);
  let client = given;
  for (const { features, address, tenant } of layersAt(state, route, client.entry, host)) {
    if (features.some(isRange) && !choosesAddress) client = { ...client, address };
    if (features.includes('auth-url')) client = { ...client, hasToken: true };
    if (usesHeader) continue;
    if (features.includes('auth-secret'))
      client = { ...client, user: USERS[state.tenants[tenant].user], jwt: undefined };
    if (features.includes('jwt-secret'))
      client = { ...client, user: undefined, jwt: { signer: signerOfTenant(state, tenant) } };
  }
  return client;
}

/** For each rule of the parents, what a client lacks to fail it. */
export function parentLacks(state: State, route: Route, client: Client, host: string): Partial<Client>[] {
  return layersAt(state, route, client.entry, host).flatMap(({ features, address, tenant }) => {
    const strangersKey = { signer: signerOfTenant(state, tenant === 0 ? 1 : 0) };
    const lacks: Record<string, Partial<Client>[]> = {
      'allow-source-range': [{ address: other(address) }],
      'deny-source-range': [{ address: other(address) }],
      'auth-secret': [undefined, USERS[other(state.tenants[tenant].user)]].map((user) => ({ user, jwt: undefined })),
      'auth-url': [{ hasToken: false }],
      'jwt-secret': [undefined, strangersKey].map((jwt) => ({ jwt, user: undefined })),
    };
    return features.flatMap((name) => lacks[name] ?? []);
  });
}
