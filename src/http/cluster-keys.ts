import type { HttpSettings } from '../config/render-config.js';
import { orTimeout } from '../util/limited-signal.js';
import { messageOf } from '../util/system-error.js';
import type { Fetched } from './fetch-text.js';

/** The server's own connection to the API server, which has its CA and its current token. */
export interface ApiServerReader {
  json(call: { readonly path: string; readonly accept: string; readonly signal: AbortSignal }): Promise<unknown>;
}

const ORIGIN = 'https://kubernetes.default.svc';
/** The only path that a template can read with the server's token, which also opens every Secret. */
const PATH = '/openid/v1/jwks';

/** Whether the URL is that of the keys for service account tokens, and the operator has given it no credentials. */
export function isClusterKeys(url: string, { origins }: HttpSettings): boolean {
  return url === ORIGIN + PATH && origins[ORIGIN]?.credentials === undefined;
}

/** Never rejects. */
export async function fetchClusterKeys(
  apiServer: ApiServerReader,
  { timeoutMs }: HttpSettings,
  caller: AbortSignal,
): Promise<Fetched> {
  const signal = orTimeout(caller, timeoutMs);
  try {
    const keys = await apiServer.json({ path: PATH, accept: 'application/jwk-set+json', signal });
    return { kind: 'text', text: JSON.stringify(keys), validators: {} };
  } catch (error) {
    return { kind: 'failed', why: signal.aborted ? `it did not answer within ${timeoutMs} ms` : messageOf(error) };
  }
}
