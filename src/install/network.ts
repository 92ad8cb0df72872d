import type { RenderConfig } from '../config/render-config.js';
import { type InstallOptions, type Manifest, metadata, NAME, selectorOf } from './manifest.js';
import { portsOfOrigins } from './read-urls.js';
import { HEALTH_PORT, HTTPS_PORT } from './server.js';

const DNS = [port(53, 'UDP'), port(53)];

/**
 * Who may talk to the server's Pods, and to whom they talk. The API server, like probes, has no address to name here.
 * Policies are for Pods: the checker's container would reach what the server's does, and closes its network itself (deploy/no-network.pl).
 */
export function networkPolicy(config: RenderConfig, { namespace, values }: InstallOptions): Manifest[] {
  const { enabled, apiServerPorts, extraEgress } = values.networkPolicy;
  if (!enabled) return [];
  const urls = portsOfOrigins(config).map((number) => port(number));
  const own = { podSelector: { matchLabels: selectorOf('server') } };
  return [
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: metadata(NAME, namespace, 'server'),
      spec: {
        ...own,
        policyTypes: ['Ingress', 'Egress'],
        ingress: [{ ports: [port(HTTPS_PORT), port(HEALTH_PORT)] }],
        egress: [
          { ports: DNS },
          { ports: apiServerPorts.map((number) => port(number)) },
          // Siblings are asked whether they have a graph (decision 0029, 4).
          { to: [own], ports: [port(HTTPS_PORT)] },
          // And those who follow beside HAProxy whether it runs what is published.
          { to: [{ podSelector: { matchLabels: selectorOf('haproxy') } }], ports: [port(HEALTH_PORT)] },
          ...(urls.length === 0 ? [] : [{ ports: urls }]),
          ...extraEgress,
        ],
      },
    },
  ];
}

function port(number: number, protocol: 'TCP' | 'UDP' = 'TCP'): object {
  return { port: number, protocol };
}
