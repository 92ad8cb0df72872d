import * as z from 'zod';
import { EXTENDABLE } from '../config/schema/schema.js';
import { hookValues } from './hook-values.js';
import { haproxyPodValues, objects, serverPodValues } from './pod-values.js';
import { extraClassesValue } from './extra-classes.js';
import { serviceValues } from './service-values.js';

// Give a new value `.default()`, which also applies if the value is null or, after `helm upgrade --reuse-values`, absent.
// `.meta({ default })` sets only the entry in values.yaml. A `title` is a comment in that file.
// `.meta({ 'x-needs' })` names the switch of a value, as in a schema of settings.
const QUOTE = 'must be a string; put it in quotes';
const mapping = z.record(z.string(), z.unknown()).default({});
const strings = z.record(z.string(), z.string(QUOTE)).default({});
const list = z.array(z.record(z.string(), z.unknown())).default([]);
const port = z.int().min(1).max(65_535);
const on = z.boolean().meta({ default: true });
const off = z.boolean().meta({ default: false });

function optionalText(pattern: RegExp, expected: string): z.ZodDefault<z.ZodString> {
  return z
    .string(QUOTE)
    .regex(new RegExp(`^(${pattern.source})?$`), `must be ${expected}`)
    .default('');
}

const name = optionalText(/[a-z0-9]([-.a-z0-9]{0,61}[a-z0-9])?/, 'at most 63 lowercase letters, digits, "-" and "."');

const namespaceName = z
  .string(QUOTE)
  .regex(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/, 'must be the name of one namespace');

const quantities = z.record(z.string(), z.union([z.string(), z.number()], 'must be a quantity such as 512Mi'));
const resources = z.strictObject({ requests: quantities.optional(), limits: quantities.optional() }).default({});

const mainResources = resources.describe(
  'Requests and limits of the main container. See [Sizing](../guides/sizing.md).',
);
const replicas = z.int().min(1).max(100).meta({ default: 2 }).describe('The number of Pods.');

const workload = {
  podAnnotations: strings.describe('Annotations of the Pods.'),
  podLabels: strings.describe('Labels of the Pods.'),
  priorityClassName: name.describe('The PriorityClass of the Pods.'),
  nodeSelector: strings.describe('The labels that a node must have.'),
  tolerations: list.describe('Tolerations of the Pods.'),
  affinity: mapping.describe('Replaces the default preference for different nodes.'),
  topologySpreadConstraints: list.describe('Replaces the default preference for different zones.'),
};

const section = z.record(z.string(), z.unknown()).optional();

function optionalObject(what: string, labels: object = {}): { enabled: z.ZodBoolean; labels: typeof strings } {
  return {
    enabled: off.describe(`Creates ${what}. See [Monitoring](../guides/monitoring.md).`),
    labels: strings.meta({ default: labels }).describe('Labels of that object.'),
  };
}

/** The values of the chart and of `manifests --values`. The chart's values.yaml and schema are generated from this. */
export const valuesSchema = z.strictObject({
  image: z.strictObject({
    repository: z
      .string()
      .regex(
        /^([\w.-]+:\d+\/)?[A-Za-z0-9][\w./-]*$/,
        'must be a repository such as example.com/rendergate, without a tag',
      )
      .meta({ default: 'rendergate' })
      .describe('The image, without a tag. No public registry has it, so build and push `deploy/Dockerfile`.'),
    tag: optionalText(/\w[\w.-]{0,127}(@sha256:[a-f0-9]{64})?/, 'an image tag').describe(
      'Empty: the version of rendergate. Quote a numeric tag, or use `--set-string`.',
    ),
    digest: optionalText(/sha256:[a-f0-9]{64}/, '"sha256:" and 64 hexadecimal digits').describe(
      '`sha256:...`. Takes precedence over the tag.',
    ),
    pullPolicy: z
      .enum(['', 'Always', 'IfNotPresent', 'Never'])
      .default('')
      .describe('`Always`, `IfNotPresent` or `Never`. Empty: Kubernetes chooses.'),
  }),
  imagePullSecrets: z
    .array(z.strictObject({ name: z.string() }))
    .default([])
    .describe('Registry credentials, such as `[{ name: registry-login }]`.'),
  fixedUserIds: z
    .boolean()
    .default(true)
    .describe('`false` leaves the user and group IDs of the Pods to the cluster, as OpenShift requires.'),
  fullnameOverride: name.describe(
    'Name of the [cluster-scoped objects](../getting-started/install.md#a-second-install), and of the controller. Empty: `rendergate` in the namespace `rendergate`, otherwise `rendergate-NAMESPACE`.',
  ),
  existingNamespace: off.describe(
    'Stops `rendergate manifests` from creating and labelling the namespace. The chart never does.',
  ),
  commonLabels: strings.describe(
    'Labels of the installed objects and Pods, except the IngressClass, the GatewayClass and the CRD. No selector uses them.',
  ),
  logLevel: z
    .enum(['debug', 'info', 'warn', 'error'])
    .default('info')
    .describe('The minimum level that the server and the follower log: `debug`, `info`, `warn` or `error`.'),
  watchNamespaces: z
    .array(namespaceName)
    .default([])
    .describe(
      '[Limits](../guides/watch-namespaces.md) the watches, the webhook and RBAC to these namespaces, which must exist. Empty: all.',
    ),
  ingressClass: z.strictObject({
    create: on.describe('Creates the IngressClass.'),
    name: name.describe('Empty: the name of the cluster-scoped objects.'),
    default: z
      .literal([true, false, 'auto'])
      .meta({ default: 'auto' })
      .describe(
        'Serves Ingresses without a class. `auto` is true only if `helm install` finds no other IngressClass, and upgrades keep that choice. With `manifests`, `helm template` or Argo CD it is false.',
      ),
    compatibility: z
      .enum(['', 'ingress-nginx'])
      .default('')
      .describe(
        '`ingress-nginx` turns on [ingress-nginx compatibility](ingress-nginx.md) for the class. It also generates a [default certificate](tls.md#default-certificate), so set it even with `create: false`.',
      ),
  }),
  extraIngressClasses: extraClassesValue,
  gatewayAPI: z
    .strictObject({
      enabled: z
        .boolean()
        .default(true)
        .describe(
          'Serves [Gateway API](../guides/gateway-api.md) once the cluster has its CRDs. `false` also removes its RBAC rules and Services.',
        ),
    })
    .prefault({}),
  gatewayClass: z
    .strictObject({
      create: z
        .literal([true, false, 'auto'])
        .default('auto')
        .describe(
          'Creates the GatewayClass. `auto` is true only if Helm finds its CRD, or with `sharedGateway.create`.',
        ),
      name: name.describe('Empty: the name of the cluster-scoped objects.'),
    })
    .prefault({}),
  sharedGateway: z
    .strictObject({
      create: z
        .boolean()
        .default(false)
        .describe(
          "Creates the Gateway `rendergate` in the install's namespace, and serves it on the address and ports of the Ingresses. It needs the Gateway API CRDs.",
        ),
      certificateRefs: z
        .array(z.strictObject({ name: z.string(QUOTE).min(1), namespace: namespaceName.optional() }))
        .default([])
        .meta({ 'x-needs': 'create' })
        .describe(
          "The TLS Secrets of its HTTPS listener, such as `[{ name: wildcard }]`. One in another namespace needs a ReferenceGrant. Empty: `defaultCertificate` if that is in the install's namespace, and otherwise no such listener.",
        ),
      namespaceSelector: z
        .strictObject({
          matchLabels: z.record(z.string(), z.string(QUOTE)).optional(),
          matchExpressions: list.unwrap().optional(),
        })
        .default({})
        .meta({ 'x-needs': 'create' })
        .describe(
          'The namespaces whose routes and ListenerSets can attach, such as `{ matchLabels: { edge: public } }`. Empty: all.',
        ),
      annotations: strings.describe(
        'Annotations of the Gateway, such as the [access rules](access.md#gateways) for all its routes: `{ rendergate.dev/allow-source-range: 10.0.0.0/8 }`.',
      ),
      listenerSets: z
        .literal([true, false, 'auto'])
        .default('auto')
        .describe(
          'Lets ListenerSets attach, which needs Gateway API 1.5. `auto` is true only if Helm finds their CRD.',
        ),
    })
    .prefault({}),
  admission: z.strictObject({
    mode: z
      .enum(['enforce', 'warn'])
      .meta({ default: 'enforce' })
      .describe('`enforce` denies bad changes. `warn` admits them with a warning.'),
    dependencyFailurePolicy: z
      .enum(['Ignore', 'Fail'])
      .meta({ default: 'Ignore' })
      .describe('`Fail` blocks Service and TLS Secret writes while rendergate is down.'),
    timeoutSeconds: z
      .union([z.literal('auto'), z.int().min(3).max(30)], 'must be auto, or a number from 3 to 30')
      .default('auto')
      .describe(
        'How long the API server [waits for a review](../concepts/admission.md#the-webhooks-timeout). `auto` is 29 for a write that fails without a review, and 10 for any other.',
      ),
  }),
  extraContext: mapping.describe(
    '[Settings](settings.md) of the shipped templates. By default a Gateway can request any address, and label and annotate its Service; `gateway.staticAddresses` and `gateway.infrastructureKeys` limit that, unless they are empty lists.',
  ),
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
      extraContextSchema: section,
    })
    .default({})
    .describe(
      'Overrides `components`, `outputs`, `watchedResources` and other RenderConfig fields. Templates are inline, and `null` removes a shipped entry. RBAC rules follow.',
    ),
  acceptLoss: z
    .string()
    .regex(
      /^(sha256-[0-9a-f]{16}(\.[0-9a-f]{16})?)?$/,
      'must be the digest that rendergate status or rendergate diff prints',
    )
    .default('')
    .describe(
      'The digest of a configuration that may come into use [although objects lose routes](../guides/configure.md#a-change-that-loses-routes). It has no effect on any other.',
    ),
  ownConfig: z
    .string('must be the text of a RenderConfig; pass its file with --set-file, or write it after "ownConfig: |"')
    .default('')
    .describe(
      'The text of a RenderConfig for [another program](../guides/standalone.md#install-the-webhook-alone), with inline templates. It replaces the shipped one, and no HAProxy is installed.',
    ),
  followers: z
    .array(
      z.strictObject({
        namespace: namespaceName,
        serviceAccount: z
          .string(QUOTE)
          .regex(/^[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?$/, 'must be the name of one service account'),
      }),
    )
    .default([])
    .describe(
      'Your own Pods that [run `rendergate follow`](../guides/standalone.md#follow-as-a-sidecar), such as `[{ namespace: monitoring, serviceAccount: prometheus }]`. They can read all that is published.',
    ),
  renderConfig: name.describe(
    'Follows this RenderConfig object instead of the ConfigMap. Set `admission.mode` and `extraContext`, including `controller` and `publishService: rendergate-haproxy`, in that object.',
  ),
  routeReports: z
    .strictObject({
      enabled: z
        .boolean()
        .default(true)
        .describe(
          'Makes the leader write [what it serves](../guides/routes.md#where-the-answer-comes-from) into each namespace, for users with the role `view`.',
        ),
    })
    .prefault({}),
  operators: z
    .array(z.looseObject({ kind: z.enum(['User', 'Group', 'ServiceAccount']), name: z.string() }))
    .default([])
    .describe('RBAC subjects that get the [read-only roles for operators](../guides/status.md#permissions).'),
  ...hookValues,
  server: z.strictObject({
    replicas,
    resources: mainResources.meta({
      default: { requests: { cpu: '80m', memory: '176Mi' }, limits: { memory: '2Gi' } },
    }),
    ...workload,
    podAnnotations: strings
      .meta({ default: { 'linkerd.io/inject': 'disabled' } })
      .describe('Annotations of the Pods, and of those of hooks. The default keeps them out of a service mesh.'),
    podLabels: strings
      .meta({ default: { 'sidecar.istio.io/inject': 'false', 'istio.io/dataplane-mode': 'none' } })
      .describe('Labels of the same Pods. The defaults keep them out of a [service mesh](../guides/service-mesh.md).'),
    ...serverPodValues,
    checkerProgram: z
      .strictObject({
        image: z.string(QUOTE).regex(/^[A-Za-z0-9][\w./:@-]*$/, 'must be an image such as example.com/name:tag'),
        path: z.string(QUOTE).regex(/^\/.*[^/]$/, 'must be the absolute path of a file in the image'),
      })
      .optional()
      .describe(
        "`{ image, path }` of a program that is copied to the [checker's PATH](../guides/standalone.md#the-checkers-program). The image must have `cp`.",
      ),
    checkerResources: resources
      .meta({ default: { requests: { cpu: '50m', memory: '48Mi' } } })
      .describe(
        'Requests and limits of the sidecar that runs `haproxy -c`. Its default memory limit follows from `config.check`.',
      ),
  }),
  haproxy: z.strictObject({
    replicas: replicas.meta({ 'x-needs': { kind: ['Deployment'] } }),
    resources: mainResources.meta({
      default: { requests: { cpu: '250m', memory: '96Mi' }, limits: { memory: '2Gi' } },
    }),
    ...workload,
    ...haproxyPodValues,
    image: optionalText(/[A-Za-z0-9][\w./:@-]*/, 'an image such as example.com/haproxy:3.0').describe(
      "Empty: the rendergate image. Must have `sh`, `ln`, `mv`, `rm` and `sleep`, and should have the checker's HAProxy version.",
    ),
    nbthread: z
      .int()
      .min(0)
      .max(64)
      .default(0)
      .describe(
        '0 is two per requested CPU, at least 4, within the CPU limit. More threads need a higher memory limit.',
      ),
    reloadIntervalSeconds: z
      .number()
      .min(0)
      .max(3600)
      .meta({ default: 3 })
      .describe('Minimum time between reloads. Endpoint changes do not wait for it.'),
    startupTimeoutSeconds: z
      .int()
      .min(10)
      .max(86_400)
      .default(1800)
      .describe('How long a starting HAProxy may take to load its configuration, beyond ten minutes for fetching it.'),
    followerResources: resources
      .meta({ default: { requests: { cpu: '20m', memory: '80Mi' }, limits: { memory: '1Gi' } } })
      .describe('Requests and limits of the sidecar that fetches the configuration and reloads HAProxy.'),
    followerEnv: objects.describe('More environment variables for that sidecar, which also exports spans.'),
    followerVolumeMounts: objects.describe('More volume mounts for that sidecar, from extraVolumes.'),
  }),
  service: serviceValues.meta({
    title:
      "The Service in front of HAProxy. Each Gateway's Service gets the same settings, except nodePorts, targetPorts, loadBalancerIP and internal; extraContext.gateway.service overrides them.",
  }),
  tcp: z
    .record(
      z.string().regex(/^[1-9]\d{0,4}$/, 'must be a port'),
      z
        .string(QUOTE)
        .regex(
          /^[a-z0-9-]{1,63}\/[a-z0-9-]{1,63}:[a-z0-9-]{1,63}(:(PROXY)?){0,2}$/,
          'must be a Service and its port, as NAMESPACE/NAME:PORT',
        ),
    )
    .default({})
    .describe('[TCP services](../guides/tcp-services.md) by port, such as `{ "5432": db/postgres:5432 }`.'),
  http3: z
    .strictObject({
      enabled: z
        .boolean()
        .default(false)
        .describe(
          'Serves [HTTP/3](../guides/http3.md) for Ingresses and HTTPS listeners, and adds its UDP ports to the Services. It is experimental.',
        ),
    })
    .prefault({}),
  certManager: z.strictObject({
    enabled: off.describe('cert-manager issues the webhook certificate.'),
    issuerRef: strings.describe(
      'Your own issuer, such as `{ kind: ClusterIssuer, name: internal-ca }`. It must fill in `ca.crt`. Empty: a CA for this install.',
    ),
  }),
  networkPolicy: z.strictObject({
    enabled: on.describe('Restricts the traffic of the server Pods, unless they have `server.hostNetwork`.'),
    apiServerPorts: z
      .array(port)
      .min(1)
      .meta({ default: [443, 6443, 8443, 16_443] })
      .describe('Must include the port that `kubectl get endpointslice kubernetes -n default` shows.'),
    extraEgress: list.describe('Further egress rules of the server Pods.'),
    haproxy: z
      .strictObject({
        enabled: z.boolean().default(false).describe('Creates the policy, unless the Pods have `haproxy.hostNetwork`.'),
        from: list.describe('The peers that can reach the proxies, such as clients and Prometheus. Empty means all.'),
        to: list.describe('The peers that the proxies can reach, such as applications. Empty means all.'),
      })
      .prefault({})
      .describe(
        'A policy for the HAProxy Pods, which they need under [default-deny](../guides/restricted-namespaces.md).',
      ),
  }),
  serviceMonitor: z.strictObject({
    ...optionalObject('a ServiceMonitor for the Prometheus Operator'),
    interval: z
      .string()
      .regex(/^(\d+(ms|s|m|h))+$/, 'must be a duration such as 30s')
      .meta({ default: '30s' })
      .describe('The scrape interval.'),
  }),
  prometheusRule: z.strictObject(optionalObject('a PrometheusRule with the alerts')),
  dashboard: z.strictObject(optionalObject('a ConfigMap with the Grafana dashboards', { grafana_dashboard: '1' })),
  global: section.describe('Unused. Helm passes it when this chart is a dependency of another.'),
  enabled: z.boolean().optional().describe('Unused. A parent chart can name it in a `condition`.'),
});

export type Values = z.output<typeof valuesSchema>;

/** Whether the servers generate a default certificate. */
export function generatesCertificate({ ingressClass, extraIngressClasses }: Values): boolean {
  return [ingressClass, ...Object.values(extraIngressClasses)].some(({ compatibility }) => compatibility !== '');
}

/** The names that are valid at a path, for "did you mean". */
export function valueNames(path: readonly PropertyKey[]): string[] {
  const unwrapped = (schema: unknown): unknown =>
    schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault || schema instanceof z.ZodArray
      ? unwrapped(schema.unwrap())
      : schema;
  const shapeOf = (schema: unknown): Readonly<Record<string, unknown>> =>
    schema instanceof z.ZodObject ? schema.shape : {};
  const child = (schema: unknown, step: string): unknown =>
    unwrapped(schema instanceof z.ZodRecord ? schema.valueType : shapeOf(schema)[step]);
  return Object.keys(shapeOf(path.filter((step) => typeof step === 'string').reduce<unknown>(child, valuesSchema)));
}
