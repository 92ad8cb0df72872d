import { parse } from 'yaml';
import type { RenderConfig } from '../config/render-config.js';
import { chartFile } from './chart-files.js';
import {
  type Component,
  HAPROXY_NAME,
  type InstallOptions,
  type Manifest,
  metadata,
  NAME,
  selectorOf,
} from './manifest.js';
import { HAPROXY_PORTS, HEALTH_PORT } from './ports.js';

const OPERATOR = 'monitoring.coreos.com/v1';
const SCRAPED = { 'rendergate.dev/metrics': 'true' };
/** Leaves out HAProxy's per-server series, which grow with the number of Pods. */
const HAPROXY_PARAMS = { scope: ['global', 'frontend', 'backend', 'sticktable'] };

/** The objects for Prometheus and Grafana that the values enable. */
export function monitoring(_config: RenderConfig, options: InstallOptions): Manifest[] {
  const { values } = options;
  return [
    ...(values.serviceMonitor.enabled ? serviceMonitor(options) : []),
    ...(values.prometheusRule.enabled ? [prometheusRule(options)] : []),
    ...(values.dashboard.enabled ? [dashboard(options)] : []),
  ];
}

function serviceMonitor({ namespace, values }: InstallOptions): Manifest[] {
  const { labels, interval } = values.serviceMonitor;
  const endpoint = (port: string): object => ({ port, path: '/metrics', interval });
  return [
    metricsService(NAME, namespace, 'server', { health: HEALTH_PORT }),
    metricsService(HAPROXY_NAME, namespace, 'haproxy', { status: HAPROXY_PORTS.status, follow: HEALTH_PORT }),
    {
      apiVersion: OPERATOR,
      kind: 'ServiceMonitor',
      metadata: metadata(NAME, namespace, undefined, labels),
      spec: {
        selector: { matchLabels: SCRAPED },
        endpoints: [endpoint('health'), endpoint('follow'), { ...endpoint('status'), params: HAPROXY_PARAMS }],
      },
    },
  ];
}

/** A Service of its own keeps the metrics ports off the load balancer. */
function metricsService(
  prefix: string,
  namespace: string,
  component: Component,
  ports: Readonly<Record<string, number>>,
): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: metadata(`${prefix}-metrics`, namespace, component, SCRAPED),
    spec: {
      clusterIP: 'None',
      selector: selectorOf(component),
      ports: Object.entries(ports).map(([name, port]) => ({ name, port, targetPort: name, protocol: 'TCP' })),
    },
  };
}

function prometheusRule({ namespace, values }: InstallOptions): Manifest {
  return {
    apiVersion: OPERATOR,
    kind: 'PrometheusRule',
    metadata: metadata(NAME, namespace, undefined, values.prometheusRule.labels),
    spec: parse(chartFile('files/alerts.yaml')) as unknown,
  };
}

function dashboard({ namespace, values }: InstallOptions): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: metadata(`${NAME}-dashboard`, namespace, undefined, values.dashboard.labels),
    data: { 'rendergate.json': chartFile('files/dashboard.json') },
  };
}
