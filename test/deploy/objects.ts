/** Objects of a cluster whose Services lead to local ports, for the shipped configuration. */
export const ingressClass = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name: 'haproxy' },
  spec: { controller: 'rendergate.dev/haproxy' },
};

/** A Service with port 80 and, unless it is to have none, its endpoint on this machine. */
export function service(namespace: string, name: string, port?: number): object[] {
  const own = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace },
    spec: { ports: [{ name: 'http', port: 80 }] },
  };
  if (port === undefined) return [own];
  const slice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: `${name}-1`, namespace, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [{ name: 'http', port }],
    endpoints: [{ addresses: ['127.0.0.1'], conditions: { ready: true } }],
  };
  return [own, slice];
}

export const to = (name: string): object => ({ service: { name, port: { number: 80 } } });

/** `annotations` without their prefix. */
export function ingress(
  namespace: string,
  name: string,
  spec: object,
  annotations: Readonly<Record<string, string>> = {},
): object {
  const own = Object.entries(annotations).map(([key, value]) => [`rendergate.dev/${key}`, value]);
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name, namespace, annotations: Object.fromEntries(own) },
    spec: { ingressClassName: 'haproxy', ...spec },
  };
}

export function rule(host: string | undefined, ...paths: [type: string, path: string, service: string][]): object {
  const http = { paths: paths.map(([pathType, path, name]) => ({ pathType, path, backend: to(name) })) };
  return host === undefined ? { http } : { host, http };
}
