import { figuresOf, rowName, SHAPE_NAMES, type ShapeName } from '../shapes/names.js';
import { controllerSuite, downloadGatewayCrds, type Suite, type Suites } from './suite.js';

const CLUSTER_ROWS = ['resident-3000', 'resident-10000'];

const LIVE_ROWS = [
  'live-reloads',
  'live-failed-requests',
  'live-websockets-cut',
  'live-create-p99-ms',
  'live-create-unjudged',
];

const REPORT_ROWS = ['reports-memory', 'reports-change-latency'];

const LOAD_ROWS = [
  ...['checker', 'render'].flatMap((workload) =>
    ['goodput-2x', 'quiet-2x', 'quiet-5x', 'not-retried', 'quiet-failed'].map((figure) => `load-${workload}-${figure}`),
  ),
  'load-dry-runs-failed',
  'load-dry-runs-to-writes',
];

const CLIENT_ROWS = ['helm', 'helm-user', 'flux', 'namespaces'].flatMap((burst) =>
  ['lost', 'other-failed', 'other-to-idle'].map((figure) => `clients-${burst}-${figure}`),
);

const LARGE_GATEWAY_ROWS = ['hostname', 'port'].flatMap((listener) =>
  ['failed', 'other-failed'].map((figure) => `gateway-${listener}-${figure}`),
);

const STREAM_ROWS = ['stream-etcd-bytes', 'stream-endpoint-change'] as const;

const CHURN_ROWS = ['churn-reloads', 'churn-failed-requests', 'churn-websockets-cut'];

const ROUTES_LIVE_ROWS = [
  'routes-with-status',
  'routes-served',
  'routes-create-s',
  'routes-first-200-ms',
  'routes-change-reloads',
  'routes-change-failed-requests',
  'routes-change-ms',
  'routes-delete-s',
  'routes-left-behind',
  'routes-services-left',
  'routes-in-flight',
  'routes-unjudged',
  'routes-resident',
];

const THROUGHPUT_ROWS = [
  'throughput-to-minimal',
  'throughput-route-to-minimal',
  'throughput-header-3000-to-30',
  'throughput-3000-to-30',
  'throughput-with-route-metrics',
  'throughput-with-exact-metrics',
];

const TRACING_ROWS = ['tracing-throughput', 'tracing-off-lines'];

const FAILOVER_ROWS = ['failover-failed', 'failover-slow', 'failover-failed-open-connections'];

const ZONE_ROWS = ['zones-requests-leaving', 'zones-throughput'];

function shapeSuite(shape: ShapeName): Suite {
  return {
    rows: figuresOf(shape).map((figure) => rowName(shape, figure)),
    isolated: true,
    run: async () => (await import('../shapes/rows.js')).shapeRows(shape),
  };
}

/** Counts, memory and growth that take too long for the default run. `--long` runs them. */
export const LONG_SUITES: Suites = {
  ...Object.fromEntries(SHAPE_NAMES.map((shape) => [`shape-${shape}`, shapeSuite(shape)])),
  live: {
    rows: LIVE_ROWS,
    isolated: true,
    run: async () => (await import('../tls/live-rows.js')).liveRows(LIVE_ROWS),
  },
  churn: {
    rows: CHURN_ROWS,
    isolated: true,
    prepare: downloadGatewayCrds,
    run: async () => (await import('../creation/churn-rows.js')).churnRows(CHURN_ROWS),
  },
  'routes-live': {
    rows: ROUTES_LIVE_ROWS,
    isolated: true,
    prepare: downloadGatewayCrds,
    run: async () => (await import('../routes/live-rows.js')).routeLiveRows(ROUTES_LIVE_ROWS),
  },
  load: {
    rows: LOAD_ROWS,
    isolated: true,
    run: async () => (await import('../admission/load-rows.js')).loadRows(LOAD_ROWS),
  },
  clients: {
    rows: CLIENT_ROWS,
    isolated: true,
    run: async () => (await import('../admission/client-rows.js')).clientRows(CLIENT_ROWS),
  },
  'large-gateway': {
    rows: LARGE_GATEWAY_ROWS,
    isolated: true,
    prepare: downloadGatewayCrds,
    run: async () => (await import('../admission/large-gateway-rows.js')).largeGatewayRows(LARGE_GATEWAY_ROWS),
  },
  overload: {
    rows: [
      'overload-failed-probes',
      'overload-failed-requests',
      'overload-failed-neighbor',
      'overload-memory',
      'overload-http1-upload-memory',
      'overload-http1-upload-failed',
      'overload-http2-upload-memory',
      'overload-http2-upload-failed',
      'overload-sudden-upload-memory',
      'overload-sudden-upload-failed',
      'overload-http3-upload-memory',
      'overload-http3-upload-failed',
      'http2-own-connection-cpu',
    ],
    isolated: true,
    run: async () => (await import('../overload-rows.js')).overloadRows(),
  },
  failover: {
    rows: FAILOVER_ROWS,
    isolated: true,
    run: async () => (await import('../failover-rows.js')).failoverRows(FAILOVER_ROWS),
  },
  'shared-limits': {
    rows: [
      'shared-limit-error',
      'shared-limit-error-changing',
      'shared-limit-error-one-event',
      'shared-limit-failed',
      'shared-limit-wait-ms',
      'shared-limit-cpu',
    ],
    isolated: true,
    run: async () => (await import('../shared-limit-rows.js')).sharedLimitRows(),
  },
  zones: {
    rows: ZONE_ROWS,
    isolated: true,
    run: async () => (await import('../zone-rows.js')).zoneRows(ZONE_ROWS),
  },
  tracing: {
    rows: TRACING_ROWS,
    isolated: true,
    run: async () => (await import('../tracing-rows.js')).tracingRows(TRACING_ROWS),
  },
  stream: {
    rows: STREAM_ROWS,
    run: async () => (await import('../creation/stream-rows.js')).streamRows(STREAM_ROWS),
  },
  'controllers-10000': controllerSuite(10_000),
  cluster: {
    rows: CLUSTER_ROWS,
    run: async () => (await import('../cluster-rows.js')).clusterRows(CLUSTER_ROWS),
  },
  'route-reports': {
    rows: REPORT_ROWS,
    isolated: true,
    run: async () => (await import('../route-report-rows.js')).routeReportRows(REPORT_ROWS),
  },
  'create-10000': {
    rows: ['create-10000-to-300'],
    isolated: true,
    run: async () => (await import('../creation/growth-rows.js')).creationGrowthRows(),
  },
  throughput: {
    rows: THROUGHPUT_ROWS,
    isolated: true,
    run: async () => (await import('../throughput-rows.js')).throughputRows(THROUGHPUT_ROWS),
  },
  'route-list': {
    rows: ['routes-10000-ingresses-s', 'routes-namespace-10000-to-300'],
    run: async () => (await import('../route-list-rows.js')).routeListRows(),
  },
  repository: {
    rows: ['repository-2000-s', 'repository-2000-to-200'],
    run: async () => (await import('../repository-rows.js')).repositoryRows(),
  },
};
