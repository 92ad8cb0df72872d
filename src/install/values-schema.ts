import * as z from 'zod';
import { EXTENDABLE } from '../config/schema.js';
import { serviceValues } from './service-values.js';

// The defaults are in deploy/chart/values.yaml. Those here apply when null removes a value.
const QUOTE = 'must be a string; put it in quotes';
const mapping = z.record(z.string(), z.unknown()).default({});
const strings = z.record(z.string(), z.string(QUOTE)).default({});
const list = z.array(z.record(z.string(), z.unknown())).default([]);
const port = z.int().min(1).max(65_535);

function optionalText(pattern: RegExp, expected: string): z.ZodDefault<z.ZodString> {
  return z
    .string(QUOTE)
    .regex(new RegExp(`^(${pattern.source})?$`), `must be ${expected}`)
    .default('');
}

const name = optionalText(/[a-z0-9]([-.a-z0-9]{0,61}[a-z0-9])?/, 'at most 63 lowercase letters, digits, "-" and "."');

const quantities = z.record(z.string(), z.union([z.string(), z.number()], 'must be a quantity such as 512Mi'));
const resources = z.strictObject({ requests: quantities.optional(), limits: quantities.optional() }).default({});

const workload = {
  replicas: z.int().min(1).max(100),
  resources,
  podAnnotations: strings,
  podLabels: strings,
  priorityClassName: name,
  nodeSelector: strings,
  tolerations: list,
  affinity: mapping,
  topologySpreadConstraints: list,
};

const section = z.record(z.string(), z.unknown()).optional();
const optionalObject = { enabled: z.boolean(), labels: strings };

/** The values of the chart and of `manifests --values`. The chart's values.schema.json is generated from this. */
export const valuesSchema = z.strictObject({
  image: z.strictObject({
    repository: z
      .string()
      .regex(
        /^([\w.-]+:\d+\/)?[A-Za-z0-9][\w./-]*$/,
        'must be a repository such as example.com/rendergate, without a tag',
      ),
    tag: optionalText(/\w[\w.-]{0,127}(@sha256:[a-f0-9]{64})?/, 'an image tag'),
    digest: optionalText(/sha256:[a-f0-9]{64}/, '"sha256:" and 64 hexadecimal digits'),
    pullPolicy: z.enum(['', 'Always', 'IfNotPresent', 'Never']).default(''),
  }),
  imagePullSecrets: z.array(z.strictObject({ name: z.string() })).default([]),
  fullnameOverride: name,
  existingNamespace: z.boolean(),
  commonLabels: strings.describe(
    'Labels of the installed objects and Pods, except the IngressClass, the GatewayClass and the CRD. No selector uses them.',
  ),
  logLevel: z
    .enum(['debug', 'info', 'warn', 'error'])
    .default('info')
    .describe('The minimum level that the server and the follower log: `debug`, `info`, `warn` or `error`.'),
  watchNamespaces: z
    .array(z.string(QUOTE).regex(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/, 'must be the name of one namespace'))
    .default([])
    .describe(
      '[Limits](../guides/watch-namespaces.md) the watches, the webhook and RBAC to these namespaces. Empty: all.',
    ),
  ingressClass: z.strictObject({
    create: z.boolean(),
    name,
    default: z.literal([true, false, 'auto']),
    compatibility: z.enum(['', 'ingress-nginx']).default(''),
  }),
  // `helm upgrade --reuse-values` passes no default for a value that the old chart lacked.
  gatewayAPI: z.strictObject({ enabled: z.boolean().default(true) }).default({ enabled: true }),
  gatewayClass: z
    .strictObject({ create: z.literal([true, false, 'auto']).default('auto'), name })
    .default({ create: 'auto', name: '' }),
  admission: z.strictObject({
    mode: z.enum(['enforce', 'warn']),
    dependencyFailurePolicy: z.enum(['Ignore', 'Fail']),
    timeoutSeconds: z.int().min(3).max(30).default(10),
  }),
  extraContext: mapping,
  config: z
    .strictObject({
      extends: z.enum(EXTENDABLE).optional(),
      watchedResources: section,
      controllerResources: section,
      modules: section,
      snippets: section,
      components: section,
      outputs: section,
      check: section,
      admission: z.looseObject({ mode: z.never('set the top-level admission.mode instead').optional() }).optional(),
      render: section,
      apply: section,
      http: section,
    })
    .default({}),
  renderConfig: name,
  server: z.strictObject({ ...workload, checkerResources: resources }),
  haproxy: z.strictObject({
    ...workload,
    image: optionalText(/[A-Za-z0-9][\w./:@-]*/, 'an image such as example.com/haproxy:3.0'),
    nbthread: z.int().min(0).max(64).default(0),
    reloadIntervalSeconds: z.number().min(0).max(3600),
    startupTimeoutSeconds: z.int().min(10).max(86_400).default(1800),
    followerResources: resources,
  }),
  service: serviceValues,
  certManager: z.strictObject({ enabled: z.boolean(), issuerRef: strings }),
  networkPolicy: z.strictObject({ enabled: z.boolean(), apiServerPorts: z.array(port).min(1), extraEgress: list }),
  serviceMonitor: z.strictObject({
    ...optionalObject,
    interval: z.string().regex(/^(\d+(ms|s|m|h))+$/, 'must be a duration such as 30s'),
  }),
  prometheusRule: z.strictObject(optionalObject),
  dashboard: z.strictObject(optionalObject),
  // Unused here. Helm passes both when this chart is a dependency of another.
  global: section,
  enabled: z.boolean().optional(),
});

export type Values = z.output<typeof valuesSchema>;

/** The names that are valid at a path, for "did you mean". */
export function valueNames(path: readonly PropertyKey[]): string[] {
  const shapeOf = (schema: unknown): Readonly<Record<PropertyKey, unknown>> => {
    if (schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault || schema instanceof z.ZodArray)
      return shapeOf(schema.unwrap());
    return schema instanceof z.ZodObject ? schema.shape : {};
  };
  const names = path.filter((step) => typeof step === 'string');
  return Object.keys(names.reduce((shape, step) => shapeOf(shape[step]), shapeOf(valuesSchema)));
}
