import type { Pair } from './client-pairs.js';

/** The class that `ingress` names, which the shipped configuration serves. */
export const ingressClass = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name: 'haproxy' },
  spec: { controller: 'rendergate.dev/haproxy' },
};

/** The same class under any name, with ingress-nginx compatibility. */
export function compatibleClassNamed(name: string) {
  return { ...ingressClass, metadata: { name, annotations: { 'rendergate.dev/compatibility': 'ingress-nginx' } } };
}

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

/** A Service with one EndpointSlice for each of these ports on this machine. */
export function serviceWithPods(namespace: string, name: string, ports: readonly number[]): object[] {
  const labels = { 'kubernetes.io/service-name': name };
  const slices = ports.map((port) => ({
    ...service(namespace, name, port)[1],
    metadata: { namespace, name: `${name}-${port}`, labels },
  }));
  return [...service(namespace, name), ...slices];
}

export const to = (name: string): object => ({ service: { name, port: { number: 80 } } });

type Annotations = Readonly<Record<string, string>>;

function withPrefix(prefix: string, annotations: Annotations): Annotations {
  return Object.fromEntries(
    Object.entries(annotations).map(([key, value]) => [key.includes('/') ? key : `${prefix}/${key}`, value]),
  );
}

export function nginxAnnotations(annotations: Annotations): Annotations {
  return withPrefix('nginx.ingress.kubernetes.io', annotations);
}

/** An Ingress of the class `haproxy`, unless `spec` names another. Annotations without a prefix get `rendergate.dev/`. */
export function ingress(
  namespace: string,
  name: string,
  spec: object,
  annotations: Annotations = {},
  metadata: object = {},
): object {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name, namespace, annotations: withPrefix('rendergate.dev', annotations), ...metadata },
    spec: { ingressClassName: 'haproxy', ...spec },
  };
}

export function rule(host: string | undefined, ...paths: [type: string, path: string, service: string][]): object {
  const http = { paths: paths.map(([pathType, path, name]) => ({ pathType, path, backend: to(name) })) };
  return host === undefined ? { http } : { host, http };
}

/** `title` is "namespace/name". */
export function secret(title: string, texts: Record<string, string>, type = 'Opaque'): object {
  const [namespace, name] = title.split('/');
  const data = Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')] as const);
  return { apiVersion: 'v1', kind: 'Secret', type, metadata: { namespace, name }, data: Object.fromEntries(data) };
}

export function configMap(title: string, data: Record<string, string>): object {
  const [namespace, name] = title.split('/');
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name }, data };
}

export function tlsSecret(title: string, { cert, key }: Pair): object {
  return secret(title, { 'tls.crt': cert, 'tls.key': key }, 'kubernetes.io/tls');
}
