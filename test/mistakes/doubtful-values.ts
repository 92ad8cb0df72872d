// Values that are valid and probably wrong, with the start of each warning. `manifests` must give all of them.
const PROXY = 'service.beta.kubernetes.io/aws-load-balancer-proxy-protocol';
const ATTRIBUTES = 'service.beta.kubernetes.io/aws-load-balancer-target-group-attributes';
const HETZNER = 'load-balancer.hetzner.cloud/uses-proxyprotocol';

/** Matches any of these warnings. */
export const DOUBT = /has no effect|has no unit|has host bits|send the PROXY protocol/;

export const DOUBTFUL = {
  values: {
    haproxy: { kind: 'DaemonSet', replicas: 3, autoscaling: { minReplicas: 3 }, hostPort: { ports: { http: 81 } } },
    serviceMonitor: { labels: { release: 'prometheus' } },
    service: {
      type: 'NodePort',
      loadBalancerSourceRanges: ['192.0.2.0/24'],
      annotations: { [PROXY]: '*', [ATTRIBUTES]: 'a=b,proxy_protocol_v2.enabled=true', [HETZNER]: 'false' },
      internal: { enabled: true, annotations: { [HETZNER]: 'true' } },
    },
    extraContext: {
      hsts: { maxAge: 0 },
      proxyProtocol: { networks: ['10.0.7.0/28'] },
      tracing: { samplePercent: 5 },
      hostOwnership: { mode: 'none', grants: { 'shop.test': ['shop'] } },
      trustedProxies: ['10.0.0.0/8', '203.0.113.7/2', '203.0.113.7/32'],
      defaults: { 'timeout server': 3000000, 'timeout client': '300', 'timeout tunnel': 0, retries: 3 },
      defaultAnnotations: { 'rendergate.dev/allow-source-range': '10.0.0.0/8,10.1.2.3/16' },
    },
    config: { snippets: { 'extra-fronted': { template: '' }, 'extra-global': { template: '<%~ snippet(args.a) %>' } } },
  },
  warnings: [
    'haproxy.replicas has no effect unless haproxy.kind is Deployment',
    'haproxy.autoscaling.minReplicas has no effect unless haproxy.autoscaling.enabled is true',
    'haproxy.hostPort.ports.http has no effect unless haproxy.hostPort.enabled is true',
    'serviceMonitor.labels has no effect unless serviceMonitor.enabled is true',
    'service.loadBalancerSourceRanges has no effect unless service.type is LoadBalancer',
    `service.annotations["${PROXY}"] makes the load balancer send`,
    `service.annotations["${ATTRIBUTES}"] makes the load balancer send`,
    `service.internal.annotations["${HETZNER}"] makes the load balancer send`,
    'extraContext.hsts.maxAge has no effect unless extraContext.hsts.enabled is true',
    'extraContext.proxyProtocol.networks has no effect unless extraContext.proxyProtocol.enabled is true',
    'extraContext.tracing.samplePercent has no effect without extraContext.tracing.endpoint',
    'extraContext.hostOwnership.grants has no effect unless extraContext.hostOwnership.mode is adopt, first or grants',
    'extraContext.trustedProxies has 203.0.113.7/2, which has host bits',
    'extraContext.defaults["timeout server"] has no unit, so it is 3000000 ms',
    'extraContext.defaults["timeout client"] has no unit, so it is 300 ms',
    'extraContext.defaultAnnotations["rendergate.dev/allow-source-range"] has 10.1.2.3/16',
    'snippets.extra-fronted has no effect, because no template renders it; did you mean "extra-frontend"?',
  ],
};

/** Similar values that need no warning. */
export const DELIBERATE = {
  http3: { enabled: true },
  haproxy: { autoscaling: { minReplicas: 2 } },
  serviceMonitor: { enabled: true, interval: '1m' },
  service: { annotations: { [PROXY]: '*' } },
  extraContext: {
    http3: { maxAge: 600 },
    hsts: { enabled: false, maxAge: 600 },
    requestId: { header: 'X-Request-ID' },
    compression: { types: [] },
    bind: { options: ['accept-proxy'] },
    defaults: { 'timeout server': '300ms' },
  },
  config: {
    extends: 'shipped-0.2',
    snippets: {
      'extra-frontend': { template: '<%~ snippet("banner") %>\n<%~ snippet(\'page-\' + args.name) %>' },
      banner: { template: '' },
      'page-http': { template: '' },
    },
  },
};
