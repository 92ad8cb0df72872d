import * as z from 'zod';
import type { Mapping } from '../manifests/manifest.js';
import { isRecord } from '../util/is-record.js';
import { DNS_LABEL, DNS_SUBDOMAIN, HOST, LABEL_VALUE, type NameFormat, QUALIFIED_NAME } from './names.js';

// Rules that the API server enforces and the generated models do not carry, for the kinds that routing depends on.

export function named({ pattern, requirement }: NameFormat): z.ZodString {
  return z.string().regex(pattern, requirement);
}

/** The API server treats an empty string and 0 as unset. */
function optional(schema: z.ZodType): z.ZodType {
  return z.preprocess((value) => (value === '' || value === 0 ? undefined : value), schema.nullish());
}

export const port = z.int().refine((value) => value >= 1 && value <= 65535, 'must be between 1 and 65535');
const protocol = optional(z.enum(['TCP', 'UDP', 'SCTP']));
const annotationKey = z.string().toLowerCase().pipe(named(QUALIFIED_NAME));

/** Schemas that replace the generated one of a field. */
export const FIELD_RULES: Readonly<Record<string, z.ZodType>> = {
  'V1ObjectMeta.namespace': optional(named(DNS_LABEL)),
  'V1ObjectMeta.labels': z.record(named(QUALIFIED_NAME), named(LABEL_VALUE).nullable()).nullish(),
  'V1ObjectMeta.annotations': z.record(annotationKey, z.string().nullable()).nullish(),
  'V1IngressSpec.ingressClassName': named(DNS_SUBDOMAIN).nullish(),
  'V1IngressRule.host': named(HOST).nullish(),
  'V1IngressTLS.secretName': optional(named(DNS_SUBDOMAIN)),
  'V1HTTPIngressPath.pathType': z.enum(['Exact', 'Prefix', 'ImplementationSpecific']),
  'V1IngressServiceBackend.name': named(DNS_LABEL),
  'V1ServiceBackendPort.number': optional(port),
  'V1ServiceSpec.type': optional(z.enum(['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName'])),
  'V1ServicePort.name': optional(named(DNS_LABEL)),
  'V1ServicePort.port': port,
  'V1ServicePort.protocol': protocol,
  'V1EndpointSlice.addressType': z.enum(['IPv4', 'IPv6', 'FQDN']),
  'DiscoveryV1EndpointPort.protocol': protocol,
};

export const REQUIRED_FIELDS: ReadonlySet<string> = new Set([
  'V1Ingress.spec',
  'V1HTTPIngressRuleValue.paths',
  'V1HTTPIngressPath.backend',
  'V1IngressServiceBackend.port',
  'V1IngressClass.spec',
  'V1IngressClassSpec.controller',
  'V1Endpoint.addresses',
]);

type Rule = readonly [holds: (value: Mapping) => boolean, { message: string; path?: string[] }];

function isSet(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

function exactlyOne(first: string, second: string): Rule {
  return [
    (value) => isSet(value[first]) !== isSet(value[second]),
    { message: `must set exactly one of ${first} and ${second}` },
  ];
}

function objectName({ pattern, requirement }: NameFormat): Rule {
  const holds = ({ metadata }: Mapping): boolean => {
    const name = isRecord(metadata) ? metadata['name'] : undefined;
    return typeof name !== 'string' || name === '' || pattern.test(name);
  };
  return [holds, { message: requirement, path: ['metadata', 'name'] }];
}

/** Rules about a whole model. */
export const MODEL_RULES: Readonly<Record<string, Rule>> = {
  V1Ingress: objectName(DNS_SUBDOMAIN),
  V1IngressClass: objectName(DNS_SUBDOMAIN),
  V1Secret: objectName(DNS_SUBDOMAIN),
  V1ConfigMap: objectName(DNS_SUBDOMAIN),
  V1EndpointSlice: objectName(DNS_SUBDOMAIN),
  V1Service: objectName(DNS_LABEL),
  V1Namespace: objectName(DNS_LABEL),
  CustomResource: objectName(DNS_SUBDOMAIN),
  V1IngressSpec: [
    (spec) => isSet(spec['rules']) || isSet(spec['defaultBackend']),
    { message: 'must set rules or defaultBackend' },
  ],
  V1IngressBackend: exactlyOne('service', 'resource'),
  V1ServiceBackendPort: exactlyOne('name', 'number'),
};
