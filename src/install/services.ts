import type { RenderConfig } from '../config/render-config.js';
import { checkExtraClasses, CLASS_SERVICE_PREFIX, classAddresses } from './extra-classes.js';
import { listeningPorts, offloadedPort, portOf } from './haproxy-ports.js';
import {
  type Component,
  HAPROXY_NAME,
  type InstallOptions,
  type Manifest,
  metadata,
  NAME,
  selectorOf,
  withoutEmpty,
} from './manifest.js';
import { SERVICE_PORTS } from './ports.js';
import { httpsTargetPort, offloadedContext } from './target-ports.js';
import { type TcpPort, tcpPorts } from './tcp-ports.js';
import type { Values } from './values-schema.js';

type ServiceValues = Omit<Values['service'], 'internal'>;

const INTERNAL_NAME = `${HAPROXY_NAME}-internal`;

/** The Pod ports behind those of a Service. */
interface Targets {
  readonly http: string | number;
  readonly https: string | number;
  readonly http3: string | number;
  readonly tcp: readonly TcpPort[];
}

/** The Service in front of HAProxy, the internal one if it is enabled, and one for each extra class. Throws UsageError. */
export function trafficServices(config: RenderConfig, options: InstallOptions): Manifest[] {
  const { values, fullname } = options;
  const { service: main, extraIngressClasses } = values;
  const tcp = tcpPorts(values);
  const ofMain = (name: string, settings: ServiceValues): Manifest => {
    const https = httpsTargetPort(settings.targetPorts.https, config);
    return service(name, settings, { http: 'http', https, http3: 'http3', tcp }, options);
  };
  checkExtraClasses(config, extraIngressClasses, {
    mainClass: values.ingressClass.name || fullname,
    hostNetwork: values.haproxy.hostNetwork,
    usedPorts: [
      ...Object.values(listeningPorts(config)),
      offloadedPort(config) ?? 0,
      ...tcp.map(({ podPort }) => podPort),
    ],
  });
  // With numbers as its targets, a new class needs no new Pods.
  const ofClasses = Object.entries(extraIngressClasses).map(([name, { service: settings }]) => {
    const port = (which: string): number => portOf(classAddresses(config, name, which)[0]) ?? 0;
    const targets = { http: port('http'), https: port(settings.targetPorts.https), http3: port('https'), tcp: [] };
    return service(CLASS_SERVICE_PREFIX + name, settings, targets, options);
  });
  return [
    ofMain(HAPROXY_NAME, main),
    ...(main.internal.enabled ? [ofMain(INTERNAL_NAME, main.internal)] : []),
    ...ofClasses,
  ];
}

/** The settings of the shipped templates that follow from the Services. */
export function serviceContext(values: Values): object {
  const { service: main, watchNamespaces } = values;
  const { internal } = main;
  const shared = {
    ...main,
    nodePorts: undefined,
    targetPorts: undefined,
    loadBalancerIP: undefined,
    internal: undefined,
  };
  const classes = Object.keys(values.extraIngressClasses).sort();
  const ofClasses = Object.values(values.extraIngressClasses).map((one) => one.service);
  const setsFamilies = [main, ...(internal.enabled ? [internal] : []), ...ofClasses].some(
    ({ ipFamilyPolicy, ipFamilies }) => ipFamilyPolicy !== '' || ipFamilies.length > 0,
  );
  // The webhook's Service has the cluster's primary family. A limited install cannot read that from the API server's.
  const ipFamiliesFrom = [NAME, HAPROXY_NAME, INTERNAL_NAME, ...classes.map((name) => CLASS_SERVICE_PREFIX + name)];
  return {
    ...((setsFamilies || watchNamespaces.length > 0) && { ipFamiliesFrom }),
    ...withoutEmpty({ tcpServices: Object.fromEntries(tcpPorts(values).map((one) => [one.podPort, one.target])) }),
    ...offloadedContext(values),
    ...(values.http3.enabled && { http3: { enabled: true } }),
    gateway: { service: withoutEmpty({ ...shared, selector: selectorOf('haproxy') }) },
  };
}

/** Leaves out the fields that the API server rejects for the Service's type. */
function service(
  name: string,
  settings: ServiceValues,
  targets: Targets,
  { namespace, values }: InstallOptions,
): Manifest {
  const { type, labels, annotations, externalTrafficPolicy, ipFamilyPolicy, ipFamilies, nodePorts } = settings;
  const { loadBalancerClass, loadBalancerIP, loadBalancerSourceRanges } = settings;
  const isExternal = type !== 'ClusterIP';
  const entryOf = (
    name: string,
    port: number,
    targetPort: string | number,
    nodePort: number | undefined,
    protocol = 'TCP',
  ): object => withoutEmpty({ name, port, targetPort, protocol, nodePort: isExternal ? nodePort : undefined });
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { ...metadata(name, namespace, 'haproxy', labels), ...withoutEmpty({ annotations }) },
    spec: {
      type,
      ...(isExternal ? { externalTrafficPolicy } : {}),
      ...(type === 'LoadBalancer' ? withoutEmpty({ loadBalancerClass, loadBalancerIP, loadBalancerSourceRanges }) : {}),
      ...withoutEmpty({ ipFamilyPolicy, ipFamilies }),
      selector: selectorOf('haproxy'),
      ports: [
        entryOf('http', SERVICE_PORTS.http, targets.http, nodePorts.http),
        entryOf('https', SERVICE_PORTS.https, targets.https, nodePorts.https),
        // Clients are told to use the number of the TCP port.
        ...(values.http3.enabled ? [entryOf('http3', SERVICE_PORTS.https, targets.http3, nodePorts.https, 'UDP')] : []),
        // With a number as its target, a new port needs no new Pods.
        ...targets.tcp.map(({ port, podPort }) => entryOf(`${port}-tcp`, port, podPort, nodePorts.tcp?.[port])),
      ],
    },
  };
}

/** A Service of its own keeps internal ports off the load balancer. */
export function headlessService(
  name: string,
  namespace: string,
  component: Component,
  ports: Readonly<Record<string, number>>,
  labels?: object,
): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: metadata(name, namespace, component, labels),
    spec: {
      clusterIP: 'None',
      selector: selectorOf(component),
      ports: Object.entries(ports).map(([name, port]) => ({ name, port, targetPort: name, protocol: 'TCP' })),
    },
  };
}
