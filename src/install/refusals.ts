type Argument = string | number;

/**
 * The messages for values that contradict each other. The chart gets each as a printf format, so a message must not compute
 * with its arguments.
 */
export const REFUSALS = {
  ownConfigWithProxy: () =>
    'ownConfig installs no HAProxy, but it has spec.extends or the output haproxy.cfg; remove that, or use the value config instead',
  nginxValue: () =>
    "is a value of ingress-nginx's chart; run rendergate migrate, which translates that controller's settings into values for this one (see docs/guides/migrate.md)",
  publicInternalService: () =>
    'would get a public address; set the annotations, loadBalancerClass or loadBalancerIP that make your load balancer internal',
  publicClassService: () =>
    'would get a public address; set the annotations, loadBalancerClass or loadBalancerIP that make your load balancer internal, or set internal to false',
  classNameTaken: (name) =>
    `extraIngressClasses.${name} has the name of the main class; choose another, or change ingressClass.name`,
  classPortInUse: (name, port, same) =>
    `extraIngressClasses.${name} needs the port ${port}, which is in use; set others in extraContext.extraIngressClasses.${same}.bind`,
  classOnNodes: (name, same) =>
    `extraIngressClasses.${name} is internal, but haproxy.hostNetwork would open its ports on every address of the nodes; ` +
    `give internal IP addresses in extraContext.extraIngressClasses.${same}.bind (see docs/reference/ingress-classes.md)`,
  tcpPortInUse: (port) => `tcp.${port} needs a port that is already in use or above 65535; choose another`,
  tcpUnwatched: (port, namespace) =>
    `tcp.${port} is in the namespace ${namespace}, which is not watched: add it to watchNamespaces`,
  settingUnwatched: (setting, namespace, own) =>
    `extraContext.${setting} is in the namespace ${namespace}, which is not watched: add it to watchNamespaces, or move the object to ${own}`,
  sharedGatewayOff: () =>
    'sharedGateway.create needs Gateway API, which is off in this configuration; set gatewayAPI.enabled to true ' +
    '(see docs/guides/configure.md#turning-gateway-api-off), or sharedGateway.create to false',
  sharedGatewayUnwatched: (namespace) =>
    `sharedGateway.create puts a Gateway in the namespace ${namespace}, which is not watched: add it to watchNamespaces`,
  otherSharedGateway: (created) =>
    `sharedGateway.create needs extraContext.sharedGateway to be ${created}; remove your own setting, or set sharedGateway.create to false`,
  sharedGatewayWithoutCrds: () =>
    'sharedGateway.create needs the Gateway API CRDs, which the cluster does not have; install them first (see docs/guides/gateway-api.md)',
  listenerSetsWithoutCrd: () =>
    'sharedGateway.listenerSets is true, but the cluster has no ListenerSet CRD; install Gateway API 1.5 or later, or set it to auto',
  hostPortWithHostNetwork: (name, hostPort, containerPort) =>
    `haproxy.hostPort.ports.${name} is ${hostPort}, but with haproxy.hostNetwork no port is forwarded and HAProxy listens on ` +
    `${containerPort}; turn one of them off, or set extraContext.bind.${name} (see docs/guides/bare-metal.md)`,
  serverPortTwice: (name, port) => `server.ports.${name} is ${port}, as is another port of the server; choose another`,
  serverPortOnNode: (name, port) =>
    `server.ports.${name} is ${port}, which HAProxy takes on its nodes, and server.hostNetwork needs it there too; choose another`,
  noOffloadedPort: () =>
    'targetPorts.https of a Service is offloaded, but extraContext.bind.offloaded has no address; add one such as "*:8480"',
  /** Only a warning, because an install without redirects works. */
  redirectLoop: () =>
    'targetPorts.https of a Service is http, but nothing tells HAProxy which requests were HTTPS, so redirects to HTTPS loop; ' +
    'set it to offloaded, or set extraContext.proxyProtocol or extraContext.trustedProxies (see docs/guides/cloud.md)',
  udpPortNeedsPatch: (name, namespace, patch) =>
    `http3.enabled needs a UDP port in Service ${name}, which Helm cannot add without server-side apply; run this ` +
    `and upgrade again: kubectl patch service ${name} -n ${namespace} --type=json -p '${patch}'`,
  shortGracePeriod: (component, grace, drain) =>
    `${component}.terminationGracePeriodSeconds (${grace}) must be above ${component}.drainSeconds (${drain}), ` +
    'or Pods are killed with open requests; raise it, or lower drainSeconds',
  twoBudgets: (component) => `${component}.podDisruptionBudget has both minAvailable and maxUnavailable; remove one`,
  daemonSetBudget: () =>
    'haproxy.podDisruptionBudget of a DaemonSet supports only a number in minAvailable; set that, or remove the limit',
  autoscaledDaemonSet: () =>
    'haproxy.autoscaling cannot scale a DaemonSet; turn it off, or set haproxy.kind to Deployment',
  minAboveMaxReplicas: (min, max) =>
    `haproxy.autoscaling.minReplicas (${min}) is above maxReplicas (${max}); lower it, or raise maxReplicas`,
  noAutoscalingTarget: () =>
    'haproxy.autoscaling has no target; set targetCPUUtilizationPercentage or targetMemoryUtilizationPercentage',
  targetWithoutRequest: (name) =>
    `haproxy.autoscaling has a ${name} target, which is a percentage of haproxy.resources.requests.${name}; set that request`,
} satisfies Record<string, (...values: Argument[]) => string>;
