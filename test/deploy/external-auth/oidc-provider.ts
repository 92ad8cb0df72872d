import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface OidcProvider {
  readonly issuer: string;
  close(): void;
}

/** An OpenID Connect provider on loopback that signs everybody in as the user with these claims. */
export async function startOidcProvider(claims: object): Promise<OidcProvider> {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  let client = {};
  const tokens = (): object => {
    const iat = Math.floor(Date.now() / 1000);
    const payload = { ...claims, ...client, iss: issuer, iat, exp: iat + 3600 };
    const signed = `${encode({ alg: 'RS256', kid: 'key' })}.${encode(payload)}`;
    const signature = sign('sha256', Buffer.from(signed), privateKey).toString('base64url');
    return { token_type: 'Bearer', access_token: 'access', expires_in: 3600, id_token: `${signed}.${signature}` };
  };
  const documents: Record<string, () => object> = {
    '/.well-known/openid-configuration': () => ({
      issuer,
      authorization_endpoint: `${issuer}/authorize`,
      token_endpoint: `${issuer}/token`,
      jwks_uri: `${issuer}/keys`,
      id_token_signing_alg_values_supported: ['RS256'],
    }),
    '/keys': () => ({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'key', alg: 'RS256', use: 'sig' }] }),
    '/token': tokens,
  };
  const server = createServer((request, response) => {
    const { pathname, searchParams: query } = new URL(request.url ?? '/', issuer);
    if (pathname === '/authorize') {
      client = { aud: query.get('client_id'), nonce: query.get('nonce') ?? undefined };
      const result = new URLSearchParams({ code: 'code', state: query.get('state') ?? '' });
      response.writeHead(302, { location: `${query.get('redirect_uri')}?${result}` }).end();
    } else {
      const document = documents[pathname]?.();
      response.writeHead(document ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(document));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { issuer, close: () => void server.close().closeAllConnections() };
}
