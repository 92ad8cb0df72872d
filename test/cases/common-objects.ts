import { z } from 'zod';

import { rule } from '../support/objects.js';

const INGRESS_CLASS = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { name: 'haproxy' },
  spec: { controller: '@controller' },
};

const serviceElement = z.strictObject({
  '@service': z.strictObject({ namespace: z.string(), name: z.string(), address: z.string() }),
});

const ruleElement = z.strictObject({ '@rule': z.strictObject({ host: z.string(), service: z.string() }) });

/** Replaces the list elements `@ingress-class`, `@service` and `@rule` by what they stand for (data/README.md). */
export function expandCommonObjects(value: unknown): unknown {
  if (Array.isArray(value)) return value.flatMap(expandElement);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, entry]) => [key, expandCommonObjects(entry)]));
}

function expandElement(element: unknown): unknown[] {
  if (element === '@ingress-class') return [INGRESS_CLASS];
  if (typeof element !== 'object' || element === null) return [element];
  if ('@service' in element) {
    const { namespace, name, address } = serviceElement.parse(element)['@service'];
    return serviceWithEndpoint(namespace, name, address);
  }
  if ('@rule' in element) {
    const { host, service } = ruleElement.parse(element)['@rule'];
    return [rule(host, ['Prefix', '/', service])];
  }
  return [expandCommonObjects(element)];
}

function serviceWithEndpoint(namespace: string, name: string, address: string): object[] {
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace },
    spec: {
      type: 'ClusterIP',
      clusterIP: '203.0.113.200',
      selector: { app: name },
      ports: [{ name: 'http', port: 80, targetPort: 8080, protocol: 'TCP' }],
    },
  };
  const slice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: `${name}-x1`, namespace, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
    endpoints: [{ addresses: [address], conditions: { ready: true, serving: true, terminating: false } }],
  };
  return [service, slice];
}
