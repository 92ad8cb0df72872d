import type { Outage } from './outage.js';
import type { ProxyPod } from './pods.js';
import { LIMITS } from './times.js';

/** What a proxy owes its clients during an outage. Times are in unscaled seconds, and Infinity means no guarantee. */
export interface Guarantees {
  readonly serves: boolean;
  /** It does not fall back to cluster IPs, so headless Services work and sessions stay. */
  readonly keepsPods: boolean;
  readonly withdrawalSeconds: number;
  readonly changeSeconds: number;
}

export const HEALTHY: Guarantees = {
  serves: true,
  keepsPods: true,
  withdrawalSeconds: LIMITS.withdrawal,
  changeSeconds: LIMITS.change,
};

/** What both guarantee. */
export function commonGuarantees(first: Guarantees, second: Guarantees): Guarantees {
  return {
    serves: first.serves && second.serves,
    keepsPods: first.keepsPods && second.keepsPods,
    withdrawalSeconds: Math.max(first.withdrawalSeconds, second.withdrawalSeconds),
    changeSeconds: Math.max(first.changeSeconds, second.changeSeconds),
  };
}

/** `staggerSeconds` is the time between the first failure and the last, which may start the limits again. */
export function guaranteesOf(proxy: ProxyPod, outage: Outage, staggerSeconds: number): Guarantees {
  const { servers } = outage.install;
  const serves = outage.works(proxy.haproxy);
  const reachesApi = outage.reachesApi(proxy);
  const reachesLiveServer = servers.some((server) => outage.connects(proxy, server) && outage.reachesApi(server));
  const leaders = servers.filter((server) => outage.canLead(server));
  const getsSecrets = reachesApi && !outage.hits('secret-writes');
  const hearsLeader = leaders.length > 0 && (getsSecrets || leaders.every((server) => outage.connects(proxy, server)));
  const keepsPods = reachesLiveServer || hearsLeader || !reachesApi;
  const isUpdated = serves && outage.works(proxy.follower) && (reachesLiveServer || reachesApi);
  if (!isUpdated) return { serves, keepsPods, withdrawalSeconds: Infinity, changeSeconds: Infinity };

  const needsApi = !servers.every((server) => outage.connects(proxy, server));
  const watchers = needsApi ? [...servers, proxy] : servers;
  const isSilent = watchers.some(({ api }) => outage.is(api, 'hung', 'silent'));
  const extra = staggerSeconds + (isSilent ? LIMITS.silence : 0);
  return {
    serves,
    keepsPods,
    withdrawalSeconds: extra + (reachesLiveServer ? LIMITS.withdrawal : LIMITS.withdrawalWithoutServer),
    changeSeconds: hearsLeader ? extra + LIMITS.change : Infinity,
  };
}
