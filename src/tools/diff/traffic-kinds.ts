import { groupOf } from '../../cluster/client/api-group.js';
import type { RenderConfig } from '../../config/render-config.js';
import { mappingsAt } from '../../input/gateway/references.js';
import { hasProxy } from '../../install/proxy.js';
import type { ManifestObject } from '../../manifests/manifest.js';

export const ROUTING_KIND = /^(Ingress|Gateway|ListenerSet|\w+Route)$/;
const TRAFFIC_KIND = /Route|Ingress|Gateway|Middleware|Proxy|Tunnel|Envoy|DNSEndpoint/;
const TRAFFIC_GROUP =
  /gateway|ingress|traefik|containo|istio|contour|konghq|apisix|nginx|haproxy|ambassador|solo\.io|kuadrant|linkerd|elbv2|networking\.gke|serving\.knative/;
const PROXY_CONFIG_MAP = /ingress|traefik|cloudflared|(tcp|udp)-services/;

/** Whether an object looks like a route, a policy or a setting of some proxy. */
export function mayAffectTraffic(object: ManifestObject): boolean {
  if (object.kind === 'ConfigMap') return PROXY_CONFIG_MAP.test(object.name);
  const value: unknown = JSON.parse(object.text);
  const targets = ['targetRef', 'targetRefs'].flatMap((field) => mappingsAt(value, 'spec', field));
  const kinds = [object.kind, ...targets.map(({ kind }) => String(kind))];
  return TRAFFIC_GROUP.test(groupOf(object)) || kinds.some((kind) => TRAFFIC_KIND.test(kind));
}

/** Whether a configuration is known to route requests, even if it declares no traffic. */
export function servesRoutes(config: RenderConfig): boolean {
  return hasProxy(config) || config.watchedResources.some(({ kind }) => ROUTING_KIND.test(kind));
}
