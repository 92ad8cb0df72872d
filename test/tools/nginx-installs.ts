import { configMap } from '../support/objects.js';

export interface NginxInstall {
  readonly name: string;
  readonly className: string;
  readonly controller: string;
  readonly settings?: Record<string, string>;
  readonly flags?: readonly string[];
  readonly annotations?: Record<string, string>;
  /** The address in the status of its Service. */
  readonly ip?: string;
}

export const PUBLIC_NGINX = { name: 'public', className: 'nginx', controller: 'k8s.io/ingress-nginx' };
export const INTERNAL_NGINX = {
  name: 'internal',
  className: 'nginx-internal',
  controller: 'k8s.io/internal-ingress-nginx',
  annotations: { 'networking.gke.io/load-balancer-type': 'Internal' },
};

/** What the chart of ingress-nginx creates, without Pods. The IngressClass comes first. */
export function nginxObjects({
  name,
  className,
  controller,
  settings = {},
  flags = [],
  annotations,
  ip,
}: NginxInstall) {
  const metadata = { namespace: 'ingress-nginx', name };
  const args = [
    '/nginx-ingress-controller',
    `--publish-service=$(POD_NAMESPACE)/${name}`,
    `--configmap=$(POD_NAMESPACE)/${name}`,
    `--controller-class=${controller}`,
    `--ingress-class=${className}`,
    ...flags,
  ];
  const labels = { app: name };
  const containers = [{ name: 'controller', image: 'registry.example/ingress-nginx/controller:v1.13.0', args }];
  const template = { metadata: { labels }, spec: { containers } };
  return [
    { apiVersion: 'networking.k8s.io/v1', kind: 'IngressClass', metadata: { name: className }, spec: { controller } },
    configMap(`ingress-nginx/${name}`, settings),
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { replicas: 0, selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { ...metadata, annotations },
      spec: { type: 'LoadBalancer', selector: labels, ports: [{ name: 'http', port: 80 }] },
      ...(ip && { status: { loadBalancer: { ingress: [{ ip }] } } }),
    },
  ];
}
