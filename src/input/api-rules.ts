import * as z from 'zod';
import type { Mapping } from '../manifests/manifest.js';
import { valuesAt } from '../store/json-path.js';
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
const portName = z
  .string()
  .regex(
    /^(?=.{1,15}$)(?=.*[a-z])[a-z0-9]+(?:-[a-z0-9]+)*$/,
    'must have at most 15 lowercase letters, digits or "-", with a letter',
  );
const labels = z.record(named(QUALIFIED_NAME), named(LABEL_VALUE).nullable()).nullish();
export const base64 = z
  .string()
  .overwrite((text) => text.replace(/[\r\n]/g, ''))
  .pipe(z.base64('must be base64-encoded'));
const dataKey = z.string().regex(/^[-.\w]{1,253}$/, 'must have only letters, digits, "-", "_" or "."');
const annotationKey = z.string().toLowerCase().pipe(named(QUALIFIED_NAME));

/** Schemas that replace the generated one of a field. */
export const FIELD_RULES: Readonly<Record<string, z.ZodType>> = {
  'V1ObjectMeta.namespace': optional(named(DNS_LABEL)),
  'V1ObjectMeta.labels': labels,
  'V1ObjectMeta.annotations': z.record(annotationKey, z.string().nullable()).nullish(),
  'V1IngressSpec.ingressClassName': named(DNS_SUBDOMAIN).nullish(),
  'V1IngressRule.host': named(HOST).nullish(),
  'V1IngressTLS.hosts': z.array(named(HOST).min(1, 'must not be empty')).nullish(),
  'V1IngressTLS.secretName': optional(named(DNS_SUBDOMAIN)),
  'V1HTTPIngressPath.pathType': z.enum(['Exact', 'Prefix', 'ImplementationSpecific']),
  'V1IngressServiceBackend.name': named(DNS_LABEL),
  'V1ServiceBackendPort.number': optional(port),
  'V1ServiceBackendPort.name': optional(portName),
  'V1IngressClassSpec.controller': z.string().regex(/^[a-z0-9.-]+\/\S+$/, 'must be a domain with a path'),
  'V1Secret.data': z.record(dataKey, base64.nullable()).nullish(),
  'V1Secret.stringData': z.record(dataKey, z.string().nullable()).nullish(),
  'V1ServiceSpec.selector': labels,
  'V1ServiceSpec.type': optional(z.enum(['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName'])),
  'V1ServicePort.name': optional(named(DNS_LABEL)),
  'V1ServicePort.port': port,
  'V1ServicePort.targetPort': optional(z.union([port, portName], 'must be a port, or a name of at most 15 characters')),
  'V1ServicePort.appProtocol': named(QUALIFIED_NAME).nullish(),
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

function rule(field: string, message: string, holds: Rule[0]): Rule {
  return [holds, { message, path: [field] }];
}

function portsOf({ ports }: Mapping): readonly Mapping[] {
  return Array.isArray(ports) ? ports.filter(isRecord) : [];
}

function distinctPorts(what: string, keyOf: (port: Mapping) => unknown): Rule {
  return rule(
    'ports',
    `must have different ${what}`,
    (spec) => new Set(portsOf(spec).map(keyOf)).size === portsOf(spec).length,
  );
}

/** Rules about a whole model. */
export const MODEL_RULES: Readonly<Record<string, readonly Rule[]>> = {
  V1Ingress: [objectName(DNS_SUBDOMAIN)],
  V1IngressClass: [objectName(DNS_SUBDOMAIN)],
  V1Secret: [
    objectName(DNS_SUBDOMAIN),
    rule('data', 'must have tls.crt and tls.key', ({ type, data, stringData }) => {
      const keys = [data, stringData].flatMap((one) => Object.keys(one ?? {}));
      return type !== 'kubernetes.io/tls' || (keys.includes('tls.crt') && keys.includes('tls.key'));
    }),
  ],
  V1ConfigMap: [objectName(DNS_SUBDOMAIN)],
  V1EndpointSlice: [objectName(DNS_SUBDOMAIN)],
  V1Service: [objectName(DNS_LABEL)],
  V1Namespace: [objectName(DNS_LABEL)],
  CustomResource: [objectName(DNS_SUBDOMAIN)],
  V1IngressSpec: [
    [(spec) => isSet(spec['rules']) || isSet(spec['defaultBackend']), { message: 'must set rules or defaultBackend' }],
  ],
  V1HTTPIngressRuleValue: [rule('paths', 'must not be empty', ({ paths }) => isSet(paths))],
  V1HTTPIngressPath: [
    rule(
      'path',
      'must start with "/", and unless it is ImplementationSpecific, have no "//", "%2f", "." or ".."',
      ({ path, pathType }) =>
        (pathType === 'ImplementationSpecific' ? /^(?:\/|$)/ : /^(?!.*(?:\/\/|%2f|\/\.\.?(?:\/|$)))\//is).test(
          typeof path === 'string' ? path : '',
        ),
    ),
  ],
  V1IngressBackend: [exactlyOne('service', 'resource')],
  V1ServiceBackendPort: [exactlyOne('name', 'number')],
  V1ServiceSpec: [
    rule(
      'ports',
      'is required',
      (spec) => isSet(spec['ports']) || spec['type'] === 'ExternalName' || spec['clusterIP'] === 'None',
    ),
    rule(
      'ports',
      'must each have a name',
      (spec) => portsOf(spec).length < 2 || portsOf(spec).every(({ name }) => isSet(name)),
    ),
    distinctPorts('names', ({ name }) => name || Symbol()),
    distinctPorts('numbers or protocols', ({ port, protocol }) => JSON.stringify([port, protocol || 'TCP'])),
    rule(
      'type',
      'must be NodePort or LoadBalancer for a nodePort',
      (spec) => (spec['type'] || 'ClusterIP') !== 'ClusterIP' || !portsOf(spec).some(({ nodePort }) => nodePort),
    ),
    rule(
      'clusterIP',
      'cannot be None for this type',
      ({ type, clusterIP }) => clusterIP !== 'None' || !type || type === 'ClusterIP',
    ),
    rule(
      'externalName',
      'must be a lowercase DNS name',
      ({ type, externalName: name }) =>
        type !== 'ExternalName' || (typeof name === 'string' && DNS_SUBDOMAIN.pattern.test(name.replace(/\.$/, ''))),
    ),
  ],
};

/** An existing Ingress may have both. */
export const CREATION_SCHEMA = z.looseObject({}).refine(
  (object) => {
    const [annotation] = valuesAt(object, ['metadata', 'annotations', 'kubernetes.io/ingress.class']);
    const [name] = valuesAt(object, ['spec', 'ingressClassName']);
    return object['kind'] !== 'Ingress' || (annotation ?? name) === (name ?? annotation);
  },
  { message: 'must match the annotation kubernetes.io/ingress.class; remove that', path: ['spec', 'ingressClassName'] },
);
