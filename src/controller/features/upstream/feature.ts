// How HAProxy chooses and reaches a server. Each front end looks the servers up with `chosenServers`.
import { text } from 'rendergate';
import type { LogFormat, Rule, Target, Upstream } from '../../backend/model.js';
import { lookUpServers, withStableIds } from '../../backend/servers.js';
import { type Instance, SAME_IN_NGINX, warn } from '../../common/instance.js';
import type { Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { warnAboutHeaderSize } from './header-size.js';

declare module '../../backend/model.js' {
  interface Policy {
    /** Chooses the server by a consistent hash of this value. It takes precedence over `balance`. */
    hashKey?: LogFormat | undefined;
  }
}

export const UPSTREAM = {
  annotations: ANNOTATIONS,
  publish: (settings: Settings, instance) => void warnAboutHeaderSize(instance, settings),
  backendPolicy({ upstreamHashBy, loadBalance }: Settings, { instance, format }) {
    if (upstreamHashBy && loadBalance)
      warn(instance, 'AnnotationIgnored', 'load-balance is ignored because upstream-hash-by is set', SAME_IN_NGINX);
    return { hashKey: upstreamHashBy && format(upstreamHashBy) };
  },
  origin: 'upstream-hash-by',
  rules({ hashKey }) {
    const rules: Rule[] = [];
    if (hashKey) {
      rules.push({ request: text`set-var-fmt(txn.hash_key) key:${hashKey}` });
      rules.push({ lines: text`  balance hash var(txn.hash_key)\n` });
    }
    return rules;
  },
  isAccessNeutral: true,
} satisfies Feature;

/** The servers of a backend, as `service-upstream` and the balancing algorithm need them. */
export function chosenServers(
  instance: Instance,
  target: Target,
  {
    serviceUpstream,
    upstreamHashBy,
    loadBalance,
    affinity,
    followsCookie,
  }: Settings & { affinity?: string | undefined },
): ReturnType<typeof lookUpServers> {
  const found = lookUpServers(instance, target, serviceUpstream);
  const isHashed = Boolean(upstreamHashBy ?? affinity ?? followsCookie ?? loadBalance?.usesIds);
  return isHashed ? { ...found, servers: withStableIds(found.servers) } : found;
}

/**
 * Few servers take WebSockets over HTTP/2.
 * Changes and returns its argument, because the server budget would not limit a copy.
 */
export function withHttp1WebSockets(upstream: Upstream): Upstream {
  upstream.options = text`${upstream.options} ws h1`;
  upstream.hasHttp1WebSockets = true;
  return upstream;
}
