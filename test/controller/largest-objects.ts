/** Gateway API objects at the limits of the standard CRDs. */
import { gateway, GATEWAY_GROUP, httpRoute } from './gateway-objects.js';

export const times = <T>(length: number, make: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => make(index));

/** A DNS label of 63 characters. */
export const longLabel = (start: string): string => `${start}-`.padEnd(63, 'x');

/** A DNS name of 253 characters. */
export const longName = (start: string): string =>
  [longLabel(start), 'y'.repeat(63), 'y'.repeat(63), 'z'.repeat(61)].join('.');

export const NAMESPACE = longLabel('edge');
export const TENANT = longLabel('tenant');
export const CERTIFICATE = longName('certificate');

/** Each of 64 HTTPS listeners refers to CERTIFICATE in TENANT, and to `missing` Secrets that do not exist. */
export function largestGateway(missing: number): object {
  const listeners = times(64, (index) => ({
    name: longName(`listener-${index}`),
    port: 443,
    protocol: 'HTTPS',
    // The first overlaps all others, which adds a condition to each.
    ...(index > 0 && { hostname: longName(`host-${index}`) }),
    allowedRoutes: {
      namespaces: { from: 'All' },
      kinds: [{ kind: 'HTTPRoute' }, ...times(7, (kind) => ({ kind: `Kind${kind}`.padEnd(63, 'x') }))],
    },
    tls: {
      certificateRefs: [CERTIFICATE, ...times(missing, (ref) => longName(`missing-${index}-${ref}`))].map((name) => ({
        namespace: TENANT,
        name,
      })),
    },
  }));
  return gateway(NAMESPACE, longName('gateway'), listeners);
}

/** 16 sources and 16 targets. It lets largestGateway use all Secrets of TENANT, and routes in NAMESPACE all Services. */
export const largestGrant = {
  apiVersion: `${GATEWAY_GROUP}/v1`,
  kind: 'ReferenceGrant',
  metadata: { namespace: TENANT, name: longName('grant') },
  spec: {
    from: [
      ...times(14, (index) => ({ group: longName('group'), kind: 'Gateway', namespace: longLabel(`other-${index}`) })),
      ...['Gateway', 'HTTPRoute'].map((kind) => ({ group: GATEWAY_GROUP, kind, namespace: NAMESPACE })),
    ],
    to: [
      ...times(14, (index) => ({ group: '', kind: 'Secret', name: longName(`other-${index}`) })),
      ...['Secret', 'Service'].map((kind) => ({ group: '', kind })),
    ],
  },
};

export const serviceName = (rule: number, ref: number): string => longLabel(`service-${rule}-${ref}`);

/** 32 parents, and 16 rules with 16 Services of TENANT each. All parents but the first name listeners that it cannot use. */
export function largestRoute(matchesPerRule: number, rule: (index: number) => object = () => ({})): object {
  return httpRoute(NAMESPACE, longName('route'), {
    parentRefs: times(32, (index) => ({
      namespace: NAMESPACE,
      name: longName('gateway'),
      sectionName: longName(`listener-${index + 1}`),
    })),
    hostnames: times(16, (index) => longName(index === 0 ? 'host-1' : `other-${index}`)),
    rules: times(16, (index) => ({
      name: longName(`rule-${index}`),
      matches: times(matchesPerRule, (match) => ({ path: { value: `/${index}/${match}` } })),
      backendRefs: times(16, (ref) => ({ namespace: TENANT, name: serviceName(index, ref), port: 80, weight: 1e6 })),
      ...rule(index),
    })),
  });
}

/** Each includes 0.0.0.0, so it needs a line in every backend and cannot be in a file. */
export function inlineRanges(count: number): string {
  return times(count, (index) => `10.${index >> 8}.${index & 255}.10/1`).join();
}
