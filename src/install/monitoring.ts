import { parse } from 'yaml';
import type { RenderConfig } from '../config/render-config.js';
import { chartFile } from './chart-files.js';
import { HAPROXY_NAME, type InstallOptions, type Manifest, metadata, NAME } from './manifest.js';
import { HAPROXY_PORTS, HEALTH_PORT } from './ports.js';
import { hasProxy, PROXY_METRICS } from './proxy.js';
import { headlessService } from './services.js';

const OPERATOR = 'monitoring.coreos.com/v1';
const SCRAPED = { 'rendergate.dev/metrics': 'true' };
/** Leaves out HAProxy's per-server series, which grow with the number of Pods. */
const HAPROXY_PARAMS = { scope: ['global', 'frontend', 'backend', 'sticktable'] };
/** Prometheus renames the application's namespace in ingress-nginx's series. Queries expect it under either name. */
const APPLICATION_NAMESPACE = {
  action: 'replace',
  sourceLabels: ['exported_namespace'],
  regex: '(.+)',
  targetLabel: 'namespace',
};

/** The objects for Prometheus and Grafana that the values enable. */
export function monitoring(config: RenderConfig, options: InstallOptions): Manifest[] {
  const { values } = options;
  return [
    ...(values.serviceMonitor.enabled ? serviceMonitor(config, options) : []),
    ...(values.prometheusRule.enabled ? [prometheusRule(config, options)] : []),
    ...(values.dashboard.enabled ? [dashboard(options)] : []),
  ];
}

function serviceMonitor(config: RenderConfig, { namespace, values }: InstallOptions): Manifest[] {
  const { labels, interval } = values.serviceMonitor;
  const endpoint = (port: string): object => ({ port, path: '/metrics', interval });
  const haproxyPorts = { status: HAPROXY_PORTS.status, follow: HEALTH_PORT };
  const proxyService = headlessService(`${HAPROXY_NAME}-metrics`, namespace, 'haproxy', haproxyPorts, SCRAPED);
  const proxyEndpoints = [
    { ...endpoint('follow'), metricRelabelings: [APPLICATION_NAMESPACE] },
    { ...endpoint('status'), params: HAPROXY_PARAMS },
  ];
  return [
    headlessService(`${NAME}-metrics`, namespace, 'server', { health: values.server.ports.health }, SCRAPED),
    ...(hasProxy(config) ? [proxyService] : []),
    {
      apiVersion: OPERATOR,
      kind: 'ServiceMonitor',
      metadata: metadata(NAME, namespace, undefined, labels),
      spec: {
        selector: { matchLabels: SCRAPED },
        endpoints: [endpoint('health'), ...(hasProxy(config) ? proxyEndpoints : [])],
      },
    },
  ];
}

function prometheusRule(config: RenderConfig, { namespace, values }: InstallOptions): Manifest {
  const { groups } = parse(chartFile('files/alerts.yaml')) as { groups: { rules: { expr: string }[] }[] };
  const applies = ({ expr }: { expr: string }): boolean => hasProxy(config) || !new RegExp(PROXY_METRICS).test(expr);
  return {
    apiVersion: OPERATOR,
    kind: 'PrometheusRule',
    metadata: metadata(NAME, namespace, undefined, values.prometheusRule.labels),
    spec: { groups: groups.map((group) => ({ ...group, rules: group.rules.filter(applies) })) },
  };
}

function dashboard({ namespace, values }: InstallOptions): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: metadata(`${NAME}-dashboard`, namespace, undefined, values.dashboard.labels),
    data: {
      'rendergate.json': chartFile('files/dashboard.json'),
      'rendergate-traffic.json': chartFile('files/traffic-dashboard.json'),
    },
  };
}
