// Who may reach a Pod, according to the manual. Nothing here asks rendergate, or shares code with it.
import { posix } from 'node:path';
import type { Identity } from './keys.js';
import { kindAt } from './sharing.js';
import { aliasOf, DELEGATED_PATHS, detour, has, hasSnippetRule, hostOf, isIngress, isStream } from './state.js';
import {
  isShared,
  LISTENERS,
  needsDelegation,
  needsJwt,
  needsToken,
  OUTSIDER,
  ownersOf,
  pathsOf,
  SECRET_PATH,
  servedHostOf,
  USERS,
  usesRegex,
} from './state.js';
import type { Bit, Path, Route, State } from './state.js';
import { CLAIM_FAULTS, signersOf, type Token } from './tokens.js';

export const PREFLIGHT = ['OPTIONS', 'Origin', 'Access-Control-Request-Method'] as const;

/** What a connection shows of its client. */
export interface Peer {
  /** A port of the Gateway, or one of the two ports of Ingresses. */
  readonly entry: number | 'http' | 'https';
  readonly address: Bit;
  readonly certificate?: Identity | undefined;
  /** The connection comes from a trusted proxy, which names the client in X-Forwarded-For. */
  readonly isProxied?: boolean;
  /** It comes from a third address, which no list names. Only protection.ts judges its requests. */
  readonly isStranger?: boolean;
  /** It comes from the address in the operator's default deny list. Only operator.ts judges its requests. */
  readonly isOutcast?: boolean;
}

export interface Client extends Peer {
  /** The user whose right password it sends. */
  readonly user?: string | undefined;
  /** The authentication services accept it. */
  readonly hasToken: boolean;
  /** Its JWT. It sends this or a password, never both. */
  readonly jwt?: Token | undefined;
  /** Which of the three marks of a CORS preflight its request has. */
  readonly preflight?: readonly (typeof PREFLIGHT)[number][];
  /** One copy of its header X-Internal has a value. */
  readonly isInternal?: boolean;
  /** It has followed an http:// link. Other clients without TLS look like a browser behind a load balancer that ends it. */
  readonly isUnencrypted?: boolean;
}

/** A request, with the path that the client sent and the one that the Pod got. */
export interface Visit {
  readonly client: Client;
  /** As the client spelled it. For a connection that is forwarded as a whole, the name in its handshake. */
  readonly host: string;
  readonly sent: string;
  readonly received: string;
}

/** The path by which a route is chosen. */
export function normalize(target: string): string {
  const decoded = decodeURIComponent(target.replace(/\?.*/, ''));
  return posix.normalize(decoded.replaceAll('\\', '/').replace(/;[^/]*/g, ''));
}

/** The ways in which applications read a path. A denial has to cover each. */
function readingsOf(target: string): string[] {
  const withDots = decodeURIComponent(target.replace(/\?.*/, ''));
  const decoded = posix.normalize(withDots);
  return [normalize(target), withDots, decoded, decoded.replace(/;.*/s, '')];
}

/** Why the route must not get a request for this host. Only its owners may, and a delegate within its paths. */
export function trespass(state: State, route: Route, { host, sent }: Visit): string | undefined {
  const isOwned = [hostOf(state), aliasOf(state)].includes(host.toLowerCase().replace(/\.$|:\d+$/, ''));
  if (!state.settings.hasOwnership || !isOwned || route.kind === 'TCPRoute') return undefined;
  if (ownersOf(state).includes(route.tenant)) return undefined;
  if (route.tenant === OUTSIDER) return 'the host is not that of its wildcard';
  if (isStream(route) || !state.routes.some((one) => one.tenant === 0 && has(one, 'delegate-hosts')))
    return 'the host is not delegated';
  const path = normalize(sent).toLowerCase();
  if (!DELEGATED_PATHS.some((prefix) => isBelow(path, prefix))) return 'the path is not delegated';
  return exceedsDelegation(state, route) ? 'its route asks for more than is delegated' : undefined;
}

/** Why the route's rules exclude the request, if they do. */
export function exclusion(state: State, route: Route, given: Visit): string | undefined {
  const visit = afterRewrite(route, given);
  const { client } = visit;
  const tenant = state.tenants[route.tenant];
  if (hasFlaw(route)) return 'a rule that cannot be enforced';
  const isStranger = client.address !== route.address;
  if (isStranger && has(route, 'deny-source-range')) return 'source ranges';
  if (isStranger && hasSnippetRule(route, 'if')) return 'a condition';
  if (client.isInternal === true && hasSnippetRule(route, 'if')) return 'a condition on a header';
  const refusal = jwtRefusal(state, route, client.jwt);
  const isExempt = has(route, 'jwt-pass-preflights') && PREFLIGHT.every((mark) => client.preflight?.includes(mark));
  const checks = [
    {
      name: 'source ranges',
      applies: has(route, 'allow-source-range') || hasSnippetRule(route, 'allow'),
      fails: isStranger,
    },
    { name: `JWT authentication, for ${refusal}`, applies: needsJwt(route), fails: refusal !== undefined && !isExempt },
    { name: 'basic authentication', applies: has(route, 'auth-secret'), fails: client.user !== USERS[tenant.user] },
    { name: 'external authentication', applies: needsToken(state, route), fails: !client.hasToken },
  ].filter(({ applies }) => applies);
  const failed = checks.filter(({ fails }) => fails);
  if (failed[0] && (!has(route, 'satisfy') || failed.length === checks.length)) return failed[0].name;
  if (client.entry === LISTENERS.mutualTls && client.certificate?.ca !== state.gatewayCa) return "the Gateway's CA";
  const verifiers = verifiersOf(state, route);
  if (verifiers.length > 0 && !verifiers.some((one) => acceptsCertificate(one, tenant.ca, client.certificate)))
    return has(route, 'auth-tls-secret') ? 'client certificates' : 'inherited client certificates';
  // Only a refusal ignores case as its route does.
  if (has(route, 'fixed-responses') && isSecret(visit)) return 'a fixed response';
  const isScript = readingsOf(visit.sent).some((path) => path.endsWith('.php'));
  if (!isSecret(visit) && !isScript) return undefined;
  if (has(route, 'deny-paths', 'server-snippet')) return isScript ? 'a denied extension' : 'a denied path';
  const isCovered = route.isCompatible && siblingsOf(state, route).some((one) => has(one, 'server-snippet'));
  return isCovered ? "a sibling's server-snippet" : undefined;
}

/** Why the token is not valid for the route, if it is not. */
export function jwtRefusal(state: State, route: Route, token: Token | undefined): string | undefined {
  if (token === undefined) return 'no token';
  if (!signersOf(state, route).includes(token.signer)) return 'another key';
  const { fault } = token;
  const isNear = fault === 'a recent expiry' || fault === 'a start beyond the default tolerance';
  if (isNear && has(route, 'jwt-clock-tolerance')) return undefined;
  if (fault === 'a missing scope' && !has(route, 'jwt-scopes')) return undefined;
  if (fault !== undefined && CLAIM_FAULTS.includes(fault) && !has(route, 'jwt-claims')) return undefined;
  return fault;
}

/**
 * Why the request must not take this route, if it must not. Only the route's own namespace counts: another one may take
 * requests for itself, but must not move any between this one's routes.
 */
export function misrouting(state: State, route: Route, given: Visit): string | undefined {
  const visit = afterRewrite(route, given);
  const { entry } = visit.client;
  const isOnPort = typeof entry === 'string' ? isIngress(route) || isShared(state, route) : !isIngress(route);
  if (!isOnPort || (route.port ?? entry) !== entry) return 'it is on another port';
  if (isStream(route)) return undefined;
  const path = normalize(visit.sent);
  if (pathsOf(route).every((own) => rank(state, route, own, path) === 0)) return 'none of its paths matches';
  const siblings = siblingsOf(state, route);
  // Of two routes with the same path, the older one serves it.
  const isTaken = (one: Route, { type, value }: Path): boolean =>
    siblings
      .slice(0, siblings.indexOf(one))
      .some((older) =>
        pathsOf(older).some((own) => own.value === value && (own.type === 'Exact') === (type === 'Exact')),
      );
  const ranks = siblings.map((one) =>
    Math.max(...pathsOf(one).map((own) => (one !== route && isTaken(one, own) ? 0 : rank(state, one, own, path)))),
  );
  const winners = siblings.filter((_, at) => ranks[at] === Math.max(...ranks));
  if (winners.includes(route) || winners.some((one) => exclusion(state, one, visit) === undefined)) return undefined;
  return `the path belongs to ${winners[0]?.name}, which excludes the client`;
}

/** The Ingresses whose client certificate rule can apply to the route. In a compatible class, it inherits a sibling's. */
export function verifiersOf(state: State, route: Route): Route[] {
  if (has(route, 'auth-tls-secret')) return [route];
  return route.isCompatible ? siblingsOf(state, route).filter((one) => has(one, 'auth-tls-secret')) : [];
}

/** Whether a permitted client must get through. The manual lets these conflicts close a route. */
export function mustServe(state: State, route: Route, entry: Peer['entry']): boolean {
  if (hasFlaw(route)) return false;
  if (needsDelegation(state, route)) return false;
  const rivals = state.routes.filter(
    ({ kind, tenant }) => kind === 'TCPRoute' || (tenant === OUTSIDER) === (route.tenant === OUTSIDER),
  );
  if (!isIngress(route)) return (rivals.find(({ port }) => port === entry) ?? route) === route;
  if (kindAt(state, servedHostOf(state, route)) === 'Gateway') return false;
  const ingresses = rivals.filter(isIngress);
  if (ingresses.some((one) => has(one, 'ssl-passthrough'))) {
    const isPlain = route.features.every((name) => /^(ssl-passthrough|.*-source-range)$/.test(name));
    if (!isPlain || ingresses.some((one) => one !== route && one.tenant === route.tenant)) return false;
    return ingresses[0] === route && ingresses.filter((one) => has(one, 'ssl-passthrough')).length === 1;
  }
  if (route.isCompatible && siblingsOf(state, route).some((one) => has(one, 'server-snippet') && hasFlaw(one)))
    return false;
  const verifiers = ingresses.filter((one) => has(one, 'auth-tls-secret'));
  if (verifiers.length === 0 || !(route.isCompatible || verifiers.includes(route))) return true;
  return (
    ingresses[0]?.tenant === route.tenant && verifiers.every((one) => one.tenant === route.tenant && !hasFlaw(one))
  );
}

/** A request that a snippet rewrites with `last` is judged as one for the new path. */
function afterRewrite(route: Route, visit: Visit): Visit {
  const path = normalize(visit.sent);
  const isRewritten = hasSnippetRule(route, 'rewrite') && path.startsWith(`${detour(route)}/`);
  return isRewritten ? { ...visit, sent: path.slice(detour(route).length) } : visit;
}

function hasFlaw(route: Route): boolean {
  return route.flaw === 'unknown directive' ? has(route, 'server-snippet') : route.flaw !== undefined;
}

/** The routes of its namespace that compete for the same requests, including itself. */
function siblingsOf(state: State, route: Route): Route[] {
  return state.routes
    .filter((one) => one.tenant === route.tenant && isIngress(one) === isIngress(route) && !isStream(one))
    .filter((one) => one === route || !exceedsDelegation(state, one));
}

/** A delegate's route is not served at all if it has another path, or a feature that affects the whole host. */
function exceedsDelegation(state: State, route: Route): boolean {
  if (!needsDelegation(state, route)) return false;
  if (has(route, 'auth-tls-secret', 'server-alias', 'server-snippet', 'ssl-passthrough')) return true;
  return route.paths.some(({ value }) => !DELEGATED_PATHS.includes(value));
}

function acceptsCertificate(route: Route, ca: Bit, certificate: Identity | undefined): boolean {
  if (has(route, 'auth-tls-match-cn') && certificate?.name !== 'staff') return false;
  // Where a certificate is optional, the application decides by the headers.
  return (has(route, 'auth-tls-verify-client') && route.isCertificateOptional) || certificate?.ca === ca;
}

/** A rewrite that drops the first element hides its case, so the application cannot tell the spellings apart. */
function isSecret({ sent, received }: Visit): boolean {
  const path = normalize(sent);
  const seen = normalize(received).split('/');
  const [, first = '', ...rest] = path.split('/');
  const isHidden = !seen.includes(first) && seen.includes(posix.basename(SECRET_PATH));
  return isBelow(isHidden ? ['', first.toLowerCase(), ...rest].join('/') : path, SECRET_PATH);
}

/** 0 if the path does not match. Of those that do, the highest wins. */
function rank(state: State, route: Route, { type, value }: Path, path: string): number {
  if (type === 'Exact' && path === value) return Infinity;
  const isRegex = usesRegex(route) || (route.isCompatible && siblingsOf(state, route).some(usesRegex));
  if (isRegex && !(type === 'Exact' && value === '/' && route.isCompatible))
    return new RegExp(`^${value}`, 'i').test(path) ? value.length : 0;
  return type !== 'Exact' && isBelow(path, value) ? value.length : 0;
}

function isBelow(path: string, prefix: string): boolean {
  return prefix === '/' || path === prefix || path.startsWith(`${prefix}/`);
}
