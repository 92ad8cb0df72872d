// Zone-aware routing. A backend has the same servers in every zone, and zones.map says which of them a proxy tries first.
// A retry is balanced over all servers, so the failure of a zone costs one attempt. Backup servers would get a request
// only after every local server had been ejected.
import type { Instance } from '../../common/instance.js';
import type { Feature } from '../feature.js';

export interface ZonePolicy {
  /** As `portKey` returns it. */
  key: string;
  /** Unset if the object has its own number. */
  retries: number | undefined;
  /** Nobody has chosen an algorithm. HAProxy's default can be `random`, with which every retry may go to the failed zone. */
  setsRoundRobin: boolean;
}

declare module '../../backend/model.js' {
  interface Policy {
    zone?: ZonePolicy | undefined;
  }
  interface FeatureSnippets {
    'backend-zone': ZonePolicy;
    'frontend-zones': undefined;
  }
}

declare module '../../common/cells.js' {
  interface PlanningCells {
    /** The Services that objects lead to, by "namespace/name". Only with `zoneAwareRouting`. zones.map has only their endpoints, so others cause no publication. */
    'routed-service': true;
  }
}

export const ZONES = {
  planIngress: (_, { instance, backends }) =>
    void publishServices(instance, () => backends.map(({ service }) => ({ name: service }))),
  rules: ({ zone }) => zone && [{ snippet: 'backend-zone', args: zone, isSeparate: true }],
  isAccessNeutral: true,
  // `defaults` does not allow use-server.
  needsOwnSection: ({ zone }) => zone !== undefined,
  actions: ({ zone }) => zone && [{ description: "prefers endpoints in the proxy's zone" }],
} satisfies Feature;

/** @param servicesOf Without a namespace, a Service is in that of the object. */
export function publishServices(instance: Instance, servicesOf: () => { namespace?: string; name: string }[]): void {
  if (instance.extraContext.zoneAwareRouting !== true) return;
  const keys = servicesOf().map(({ namespace = instance.renderSubject.namespace, name }) => `${namespace}/${name}`);
  for (const key of new Set(keys)) instance.shared.publish('routed-service', key, true);
}
