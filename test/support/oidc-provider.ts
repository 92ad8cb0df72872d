import { generateKeyPairSync } from 'node:crypto';
import { createServer, type RequestListener } from 'node:http';
import Provider from 'oidc-provider';
import { startServer } from './listen.js';

export const API = 'https://api.example.com';
const CLIENT = { client_id: 'job', client_secret: 'secret', redirect_uris: [], response_types: [] };

/** A private RS256 key for `signWith`. */
export function signingKey(kid: string): object {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  return { ...privateKey.export({ format: 'jwk' }), kid, alg: 'RS256', use: 'sig' };
}

/** The package oidc-provider on loopback. It issues access tokens for `API`. `configuration` overrides its settings. */
export async function startOidcProvider(configuration: object = {}, first = signingKey('first')) {
  let listener: RequestListener;
  let outage: RequestListener | undefined;
  const server = await startServer(createServer((...exchange) => (outage ?? listener)(...exchange)));
  const issuer = `http://127.0.0.1:${server.port}`;
  /** Publishes all of these keys, and signs with the first. */
  const signWith = (...keys: object[]): void => {
    listener = new Provider(issuer, {
      jwks: { keys },
      cookies: { keys: ['test'] },
      ttl: { ClientCredentials: 600 },
      clients: [{ ...CLIENT, grant_types: ['client_credentials'] }],
      features: {
        devInteractions: { enabled: false },
        clientCredentials: { enabled: true },
        resourceIndicators: { getResourceServerInfo: () => ({ scope: 'read write', accessTokenFormat: 'jwt' }) },
      },
      ...configuration,
    }).callback();
  };
  signWith(first);
  return {
    issuer,
    first,
    signWith,
    /** Answers every request with `answer`, or normally again. */
    fail: (answer: RequestListener | undefined): void => void (outage = answer),
    async token(scope = 'read'): Promise<string> {
      const response = await fetch(`${issuer}/token`, {
        method: 'POST',
        headers: { authorization: `Basic ${btoa(`${CLIENT.client_id}:${CLIENT.client_secret}`)}` },
        body: new URLSearchParams({ grant_type: 'client_credentials', resource: API, scope }),
      });
      const body = (await response.json()) as { access_token?: string };
      if (body.access_token === undefined) throw new Error(`no token: ${JSON.stringify(body)}`);
      return body.access_token;
    },
  };
}
