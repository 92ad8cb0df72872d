// How HAProxy chooses and reaches a server. ingress/upstream.ts looks the servers up.
import { text } from 'rendergate';
import type { LogFormat } from '../../backend/model.js';
import { SAME_IN_NGINX, warn } from '../../common/instance.js';
import type { Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';

declare module '../../backend/model.js' {
  interface Policy {
    /** Chooses the server by a consistent hash of this value. It takes precedence over `balance`. */
    hashKey?: LogFormat | undefined;
  }
}

export const UPSTREAM = {
  annotations: ANNOTATIONS,
  backendPolicy({ upstreamHashBy, loadBalance }: Settings, { instance, format }) {
    if (!upstreamHashBy) return undefined;
    if (loadBalance)
      warn(instance, 'AnnotationIgnored', 'load-balance is ignored because upstream-hash-by is set', SAME_IN_NGINX);
    return { hashKey: format(upstreamHashBy) };
  },
  origin: 'upstream-hash-by',
  rules: ({ hashKey }) =>
    hashKey && [
      { request: text`set-var-fmt(txn.hash_key) key:${hashKey}` },
      { lines: text`  balance hash var(txn.hash_key)\n` },
    ],
} satisfies Feature;
