// The bearer tokens of the clients, and the provider that publishes one of their keys.
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { AUDIENCE, ISSUER, jwksOf, makeKey, type SigningKey, tokenOf } from '../../deploy/jwt/tokens.js';
import { type Bit, has, type Route, type State, type TenantIndex } from './state.js';

export const PROVIDER = 'staff';
export const SCOPES = ['orders:read', 'orders:write'];
export const GROUP = 'admins';
/** No other header has this value. */
export const SUBJECT = 'subject-of-the-token';
export const TOLERANCE_SECONDS = 300;

/** Each tenant has two keys, of which its Secret holds one. */
export type Signer = typeof PROVIDER | `${TenantIndex}.${Bit}`;
export type SigningKeys = Readonly<Record<Signer, SigningKey>>;

const expiredFor = (seconds: number): object => ({ exp: Math.floor(Date.now() / 1_000) - seconds });

/** What each fault changes in the claims of a token that satisfies every rule. */
const FAULTS = {
  'no signature': () => ({}),
  'another issuer': () => ({ iss: `${ISSUER}.test` }),
  'another audience': () => ({ aud: [`${AUDIENCE}-test`] }),
  'an expiry beyond the tolerance': () => expiredFor(TOLERANCE_SECONDS + 10),
  'a recent expiry': () => expiredFor(10),
  'a missing scope': () => ({ scope: SCOPES[0] }),
  'a missing claim': () => ({ groups: undefined }),
  'another value of a claim': () => ({ groups: ['guests'] }),
};

export interface Token {
  readonly signer: Signer;
  readonly fault?: keyof typeof FAULTS | undefined;
}

/** All have one ID and one issuer, so only the signature tells their tokens apart. */
export function makeSigningKeys(): SigningKeys {
  const signers: Signer[] = [PROVIDER, '0.0', '0.1', '1.0', '1.1', '2.0', '2.1'];
  return Object.fromEntries(signers.map((signer) => [signer, makeKey('ES256', 'current')])) as SigningKeys;
}

export function signerOfTenant({ tenants }: State, tenant: TenantIndex): Signer {
  return `${tenant}.${tenants[tenant].signingKey}`;
}

export function signerOf(state: State, route: Route): Signer {
  return has(route, 'jwt-provider') ? PROVIDER : signerOfTenant(state, route.tenant);
}

export function encode({ signer, fault }: Token, keys: SigningKeys): string {
  const claims = { sub: SUBJECT, scope: SCOPES.join(' '), groups: ['users', GROUP], ...(fault && FAULTS[fault]()) };
  if (fault !== 'no signature') return tokenOf(keys[signer], claims);
  return tokenOf(keys[signer], claims, { alg: 'none' }).replace(/[^.]+$/, '');
}

/** Serves the provider's key set at every path of a free port. */
export async function startProvider(keys: SigningKeys): Promise<Server> {
  const server = createServer((_, response) => response.end(jwksOf(keys[PROVIDER])));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}
