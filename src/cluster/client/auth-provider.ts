import type { RequestOptions } from 'node:https';
import { KubeConfig } from '@kubernetes/client-node';

/** Returns the current value of the Authorization header, if the provider has one. */
export type AuthProvider = () => Promise<string | undefined>;

/** client-node implements the auth providers, such as OIDC. It is large, so import this module only for a user who has one. */
export function openAuthProvider(server: string, authProvider: unknown): AuthProvider {
  const config = new KubeConfig();
  // It only chooses the options of a request that is never sent.
  config.loadFromClusterAndUser({ name: 'cluster', server, skipTLSVerify: true }, { name: 'user', authProvider });
  return async () => {
    const headers: Record<string, string> = {};
    const options: RequestOptions = { headers };
    await config.applyToHTTPSOptions(options);
    return headers['Authorization'];
  };
}
