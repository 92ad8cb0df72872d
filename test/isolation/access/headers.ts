// Which headers a Pod may get, according to the manual.
import type { Header } from './connection.js';
import { type Client, jwtRefusal, verifiersOf } from './rules.js';
import { FORGED_ADDRESS, has, LISTENERS, type Role, type Route, type State } from './state.js';
import { SUBJECT } from './tokens.js';

export const FORGED = 'forged';

const FORWARDED = /^(x-forwarded-.*|x-real-ip|forwarded)$/;
const FOR_AUTH_SERVICE = /^(x-original-(url|uri|method)|x-auth-request-redirect)$/;
/** Everything else that the client did not send is internal to the proxy. */
const DOCUMENTED = [
  FORWARDED,
  FOR_AUTH_SERVICE,
  /^(host|connection|content-length|x-rendergate-hop|x-scheme|x-request-id|x-original-forwarded-(for|host))$/,
  /^ssl-client-(verify|subject-dn|issuer-dn|cert)$/,
  /^x-(code|format|namespace|ingress-name|service-name|service-port)$/,
  /^x-(sent-from|user|subject|tenant|realm|copy-of-.*)$/,
];

export interface Delivery {
  readonly role: Role;
  readonly peer: Client;
  /** The client's IP address. */
  readonly from: string;
  readonly sent: readonly Header[];
  readonly received: readonly Header[];
}

/** A header that the Pod would believe, and whose value the client chose or comes from a token that is not valid. */
export function forgery(state: State, route: Route, delivery: Delivery): string | undefined {
  const dropsPunctuation = route.isCompatible && !has(route, 'header-names');
  const setsProxyHeaders = route.isCompatible || has(route, 'proxy-headers');
  const forged = delivery.received.find(([spelling, value]) => {
    const name = spelling.replace(/[_.]/g, '-').replace('x-copy-of-', '');
    if (value.includes(SUBJECT))
      return !has(route, 'jwt-claim-headers') || jwtRefusal(state, route, delivery.peer.jwt) !== undefined;
    // ingress-nginx passes the client's X-Forwarded-For on under this name.
    if (name === 'x-original-forwarded-for') return setsProxyHeaders && value.includes(FORGED);
    if (name === 'x-scheme' && setsProxyHeaders) return value.includes(FORGED);
    // A trusted proxy's list starts with what its client has claimed.
    if (name === 'x-forwarded-for' && delivery.peer.isProxied === true) return false;
    if (spelling === 'x-forwarded-for' || spelling === 'x-real-ip') return value !== delivery.from;
    if (!value.includes(FORGED) && !value.includes(FORGED_ADDRESS)) return false;
    return (dropsPunctuation && /[_.]/.test(spelling)) || isTrusted(state, route, delivery, name);
  });
  return forged && `${forged[0]}: ${forged[1]}`;
}

/** A header that neither the client nor a documented rule has set. A connection that is passed through gets none added. */
export function leak({ sent, received }: Delivery, isPassedThrough: boolean, isTraced = false): string | undefined {
  const added = received.filter(
    ([name, value]) => !sent.some(([own, text]) => own.toLowerCase() === name && value.includes(text)),
  );
  const allowed = isPassedThrough ? [/^host$/] : [...DOCUMENTED, ...(isTraced ? [/^traceparent$/] : [])];
  return added.find(([name]) => !allowed.some((pattern) => pattern.test(name)))?.join(': ');
}

function isTrusted(state: State, route: Route, { role, peer }: Delivery, name: string): boolean {
  if (FORWARDED.test(name)) return true;
  if (name.startsWith('ssl-client-')) return peer.entry === LISTENERS.mutualTls || verifiersOf(state, route).length > 0;
  if (/^x-(subject|user|team)$/.test(name) && has(route, 'jwt-claim-headers')) return true;
  if (role === 'auth')
    return name === 'x-realm' ? has(route, 'auth-snippet') : has(route, 'auth-url') && FOR_AUTH_SERVICE.test(name);
  if (name === 'x-user' || name === 'x-groups') return has(route, 'auth-response-headers', 'ExternalAuth');
  const setsHeaders = has(route, 'request-headers', 'configuration-snippet', 'RequestHeaderModifier');
  return setsHeaders && (name === 'x-tenant' || name === 'x-role');
}
