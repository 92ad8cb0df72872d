import { expect, it } from '@jest/globals';
import { CredentialSource } from '../../../src/cluster/client/credentials.js';

const cluster = { server: 'https://cluster.test' };
const authorizationOf = async (user) => (await new CredentialSource({ cluster, user }).get()).headers['authorization'];

it('takes the token of an auth provider, unless the user has other credentials', async () => {
  const token = `e30.${Buffer.from(JSON.stringify({ exp: 2 ** 32 })).toString('base64url')}.signature`;
  const user = { 'auth-provider': { name: 'oidc', config: { 'id-token': token } } };
  expect(await authorizationOf(user)).toBe(`Bearer ${token}`);
  expect(await authorizationOf({ ...user, username: 'ann', password: 'x' })).toBe(`Basic ${btoa('ann:x')}`);
  expect(await authorizationOf({ ...user, token: 'own' })).toBe('Bearer own');
});
