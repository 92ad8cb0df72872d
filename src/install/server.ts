import type { RenderConfig } from '../config/render-config.js';
import { ISSUED_SECRET } from './cert-manager.js';
import { checkerProgram } from './checker-program.js';
import { checkerContainer, CHECKER_SOCKET, CHECKER_SOCKET_MOUNT, CHECKER_VOLUMES } from './checker.js';
import { checkDigest, CONFIG_FOLDER, CONFIG_MAP, configVolume } from './config-map.js';
import {
  DEFAULT_TLS_SECRET,
  FOLLOWERS_NAME,
  SERVERS_NAME,
  type InstallOptions,
  logArguments,
  type Manifest,
  metadata,
  NAME,
  PUBLISHED_NAME,
  publishedNamespace,
  selectorOf,
  TLS_SECRET,
} from './manifest.js';
import { hasProxy } from './proxy.js';
import { credentialsMount, credentialsVolume } from './read-urls.js';
import {
  CONTAINER_SECURITY,
  disruptionBudget,
  gracePeriod,
  HOST_NETWORK,
  imageFields,
  memoryVolume,
  podMetadata,
  podSecurity,
  podSettings,
  probe,
  ROLLING,
  STARTUP_PERIOD,
  STOP_FIRST,
  TOKEN_MOUNT,
  tokenVolume,
  fieldEnv,
} from './pod.js';
import { checkServerPorts } from './server-node.js';
import { headlessService } from './services.js';
import { viewRoleName } from './route-reports.js';
import { generatesCertificate } from './values-schema.js';

const RUN_FOLDER = '/var/run/rendergate';
const TLS_FOLDER = '/var/run/rendergate-tls';

/** The webhook server: Deployment, PodDisruptionBudget and the Service by which the API server calls it. */
export function server(config: RenderConfig, options: InstallOptions): Manifest[] {
  const { namespace, replicas } = options;
  checkServerPorts(config, options.values);
  const own = metadata(NAME, namespace, 'server');
  const labels = selectorOf('server');
  const annotations = { 'rendergate.dev/check-digest': checkDigest(config) };
  return [
    service(own),
    streamService(options),
    ...disruptionBudget(own, 'server', options.values),
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: own,
      spec: {
        replicas,
        strategy: options.values.server.hostNetwork ? STOP_FIRST : ROLLING,
        selector: { matchLabels: labels },
        template: { metadata: podMetadata('server', options.values, annotations), spec: podSpec(config, options) },
      },
    },
  ];
}

/** A server that is not Ready, for example without its checker, can still confirm endpoints. */
function streamService({ namespace, values }: InstallOptions): Manifest {
  const headless = headlessService(SERVERS_NAME, namespace, 'server', { stream: values.server.ports.stream });
  return { ...headless, spec: { ...(headless['spec'] as object), publishNotReadyAddresses: true } };
}

/** Routes only to ready replicas (`publishNotReadyAddresses` stays false), because an unready one would deny. */
function service(own: Manifest['metadata']): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: own,
    spec: {
      selector: selectorOf('server'),
      ports: [{ name: 'https', port: 443, targetPort: 'https', protocol: 'TCP' }],
    },
  };
}

function podSpec(config: RenderConfig, options: InstallOptions): object {
  const program = checkerProgram(options.values);
  return {
    serviceAccountName: NAME,
    // Only the server's container mounts the token. The checker has none.
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: gracePeriod('server', options.values),
    ...(options.values.server.hostNetwork && HOST_NETWORK),
    securityContext: podSecurity(options.values),
    ...podSettings('server', options.values),
    initContainers: [...program.initContainers, checkerContainer(config, options)],
    containers: [container(config, options), ...options.values.server.extraContainers],
    volumes: [
      ...[configVolume('config', options.files), memoryVolume('run'), memoryVolume('tmp'), tokenVolume()],
      ...CHECKER_VOLUMES,
      ...program.volumes,
      ...(options.values.certManager.enabled ? [{ name: 'tls', secret: { secretName: ISSUED_SECRET } }] : []),
      ...credentialsVolume(config),
      ...options.values.server.extraVolumes,
    ],
  };
}

function container(config: RenderConfig, options: InstallOptions): object {
  const { image, renderConfig, values } = options;
  const { ports } = values.server;
  return {
    name: NAME,
    ...imageFields(image, values),
    args: serveArguments(config, options),
    env: [
      fieldEnv('POD_NAME', 'metadata.name'),
      fieldEnv('POD_UID', 'metadata.uid'),
      fieldEnv('POD_NAMESPACE', 'metadata.namespace'),
      fieldEnv('POD_IP', 'status.podIP'),
      ...values.server.extraEnv,
    ],
    ports: [
      { name: 'https', containerPort: ports.webhook, protocol: 'TCP' },
      { name: 'health', containerPort: ports.health, protocol: 'TCP' },
      { name: 'stream', containerPort: ports.stream, protocol: 'TCP' },
    ],
    // The server listens before its first render, so startup takes seconds at any cluster size.
    startupProbe: probe('/livez', 'health', STARTUP_PERIOD, 120 / STARTUP_PERIOD),
    readinessProbe: probe('/readyz', 'health', 5, 2),
    // Tolerant, because a restart loses the graph, and reviews then wait for a cold render.
    livenessProbe: probe('/livez', 'health', 10, 6),
    resources: values.server.resources,
    securityContext: CONTAINER_SECURITY,
    volumeMounts: [
      ...(renderConfig === undefined ? [{ name: 'config', mountPath: CONFIG_FOLDER, readOnly: true }] : []),
      { name: 'run', mountPath: RUN_FOLDER },
      { name: 'tmp', mountPath: '/tmp' },
      TOKEN_MOUNT,
      CHECKER_SOCKET_MOUNT,
      ...(values.certManager.enabled ? [{ name: 'tls', mountPath: TLS_FOLDER, readOnly: true }] : []),
      ...credentialsMount(config),
      ...values.server.extraVolumeMounts,
    ],
  };
}

function serveArguments(config: RenderConfig, { namespace, fullname, renderConfig, values }: InstallOptions): string[] {
  const { ports } = values.server;
  return [
    ...['serve', '--kube', '--namespace', namespace, '--service', NAME],
    ...['--publish-secret', `${publishedNamespace(namespace)}/${PUBLISHED_NAME}`],
    ...(hasProxy(config) ? ['--followers', FOLLOWERS_NAME] : []),
    '--secret-only',
    ...['--stream-port', String(ports.stream), '--stream-address', `${SERVERS_NAME}.${namespace}.svc:${ports.stream}`],
    ...['--leader-elect', '--webhook-configuration', fullname, '--checker-socket', CHECKER_SOCKET],
    ...(values.certManager.enabled
      ? ['--tls-cert', `${TLS_FOLDER}/tls.crt`, '--tls-key', `${TLS_FOLDER}/tls.key`]
      : ['--tls-secret', TLS_SECRET]),
    ...(values.routeReports.enabled ? ['--route-reports', viewRoleName(fullname)] : []),
    ...(generatesCertificate(values) ? ['--generate-certificate', DEFAULT_TLS_SECRET] : []),
    ...(renderConfig === undefined
      ? ['--config', CONFIG_FOLDER, '--config-map', CONFIG_MAP]
      : ['--render-config', renderConfig]),
    ...['--output', `${RUN_FOLDER}/output`, '--certs', `${RUN_FOLDER}/certs`],
    ...['--port', String(ports.webhook), '--health-port', String(ports.health)],
    ...['--propagation', String(values.server.drainSeconds)],
    ...logArguments(values),
  ];
}
