// How HAProxy chooses and reaches a server. ingress/upstream.ts looks the servers up.
import { text } from 'rendergate';
import type { Backend, LogFormat, Rule, Upstream } from '../../backend/model.js';
import { SAME_IN_NGINX, warn } from '../../common/instance.js';
import type { Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';

declare module '../../backend/model.js' {
  interface Policy {
    /** Chooses the server by a consistent hash of this value. It takes precedence over `balance`. */
    hashKey?: LogFormat | undefined;
    /** The connection of an upgrade request is not used again. */
    closesUpgrades?: true | undefined;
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
  origin: 'upstream-hash-by, appProtocol',
  rules({ hashKey, closesUpgrades }) {
    const rules: Rule[] = [];
    if (hashKey) {
      rules.push({ request: text`set-var-fmt(txn.hash_key) key:${hashKey}` });
      rules.push({ lines: text`  balance hash var(txn.hash_key)\n` });
    }
    if (closesUpgrades) rules.push({ request: text`add-header Connection close if { req.hdr(upgrade) -m found }` });
    return rules;
  },
} satisfies Feature;

/**
 * Few servers take WebSockets over HTTP/2. After a refused upgrade, HAProxy would send other requests over the
 * HTTP/1.1 connection, so that is closed.
 */
export function withHttp1WebSockets({ name, policy, upstream }: Backend & { upstream: Upstream }): Backend {
  const options = text`${upstream.options} ws h1`;
  return { name, policy: { ...policy, closesUpgrades: true }, upstream: { ...upstream, options } };
}
