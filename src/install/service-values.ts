import * as z from 'zod';
import { REFUSALS } from './refusals.js';

const strings = z.record(z.string(), z.string('must be a string; put it in quotes')).default({});
const port = z.int().min(1).max(65_535).optional();
const type = z
  .enum(['LoadBalancer', 'NodePort', 'ClusterIP'])
  .meta({ default: 'LoadBalancer' })
  .describe('`LoadBalancer`, `NodePort` or `ClusterIP`.');
const externalTrafficPolicy = z
  .enum(['Local', 'Cluster'])
  .meta({ default: 'Local' })
  .describe('`Local` preserves client addresses, which allow lists and rate limits need. `Cluster` does not.');

const targetPorts = z
  .strictObject({
    http: z
      .enum(['http'], 'must be http; to redirect every request, set the default annotation force-ssl-redirect')
      .default('http')
      .describe('Port 80 always leads to `http`.'),
    https: z
      .enum(['https', 'http', 'offloaded'])
      .default('https')
      .describe(
        'Where port 443 leads: `https`, or `http` or `offloaded` if [TLS ends at the load balancer](../guides/cloud.md#tls-that-ends-at-the-load-balancer).',
      ),
  })
  .prefault({})
  .describe("HAProxy's ports behind those of the Service.");

const FOR_LOAD_BALANCER = { 'x-needs': { type: ['LoadBalancer'] } };

const shared = {
  labels: strings.describe('Labels of the Service.'),
  annotations: strings.describe('Annotations of the Service.'),
  ipFamilyPolicy: z
    .enum(['', 'SingleStack', 'PreferDualStack', 'RequireDualStack'])
    .default('')
    .describe(
      '`SingleStack`, `PreferDualStack` or `RequireDualStack`. HAProxy listens on IPv6 if the Service gets that family.',
    ),
  ipFamilies: z
    .array(z.enum(['IPv4', 'IPv6']))
    .max(2)
    .default([])
    .describe('`IPv4`, `IPv6` or both. Kubernetes does not let you change the first one later.'),
  loadBalancerClass: z.string().default('').meta(FOR_LOAD_BALANCER).describe('The load balancer implementation.'),
  loadBalancerIP: z
    .string()
    .regex(/^([\d.]+|[\da-fA-F.]*:[\da-fA-F:.]+)?$/, 'must be an IP address')
    .default('')
    .meta(FOR_LOAD_BALANCER)
    .describe('The address to request from the load balancer.'),
  loadBalancerSourceRanges: z
    .array(z.string())
    .default([])
    .meta(FOR_LOAD_BALANCER)
    .describe('The client networks that the load balancer admits.'),
  nodePorts: z
    .strictObject({ http: port, https: port, tcp: z.record(z.string(), port.unwrap()).optional() })
    .default({})
    .meta({ 'x-needs': { type: ['LoadBalancer', 'NodePort'] } })
    .describe('Fixed node ports, such as `{ http: 30080, https: 30443, tcp: { "5432": 30432 } }`.'),
  targetPorts,
};

const internal = z
  .strictObject({
    enabled: z
      .boolean()
      .default(false)
      .describe(
        'Adds the [internal Service](../guides/integrations.md#an-internal-load-balancer) `rendergate-haproxy-internal`. It inherits no value from `service`.',
      ),
    type: type.default('LoadBalancer'),
    externalTrafficPolicy: externalTrafficPolicy.default('Local'),
    ...shared,
  })
  .refine((one) => !one.enabled || !isPublicByDefault(one), REFUSALS.publicInternalService());

/** The Service of an extra Ingress class. */
export const classService = z.strictObject({
  type: type.default('LoadBalancer'),
  externalTrafficPolicy: externalTrafficPolicy.default('Local'),
  ...shared,
});

/** Whether nothing could keep a cloud from giving the Service a public address. */
export function isPublicByDefault(service: z.output<typeof classService>): boolean {
  const { annotations, loadBalancerClass, loadBalancerIP } = service;
  const isUnset = Object.keys(annotations).length === 0 && loadBalancerClass === '' && loadBalancerIP === '';
  return service.type === 'LoadBalancer' && isUnset;
}

/** The value `service`. */
export const serviceValues = z.strictObject({
  type,
  externalTrafficPolicy,
  ...shared,
  internal: internal.prefault({}),
});
