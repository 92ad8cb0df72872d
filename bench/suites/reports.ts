import { buildLastRelease, type Suites } from './suite.js';

const EJECTION_ROWS = ['ejection-throughput', 'ejection-idle-cpu', 'ejection-idle-cpu-probed'];

const EXTERNAL_AUTH_ROWS = [
  'external-auth-to-nginx',
  'external-auth-to-nginx-keepalive',
  'external-auth-to-open',
  'external-auth-cpu',
];

const JWT_ROWS = ['jwt-to-auth-url', 'jwt-unseen-to-auth-url', 'jwt-to-open'];

/** Timings that run only when they are asked for by name. */
export const REPORT_SUITES: Suites = {
  tls: {
    rows: [
      'tls-full-check-3000-ms',
      'tls-allow-3000-ms',
      ...['deny', 'allow-socket', 'deny-socket'].map((name) => `tls-${name}-to-allow`),
    ],
    run: async () => (await import('../tls/review-rows.js')).tlsReviewRows(),
  },
  'tls-30000': {
    rows: ['tls-review-30000-to-300', 'tls-first-verdict-30000-s', 'tls-start-30000-s', 'tls-resident-30000'],
    run: async () => (await import('../tls/review-rows.js')).tlsGrowthRows(30_000),
  },
  annotations: {
    rows: ['annotated-review-3000'],
    run: async () => (await import('../annotation-rows.js')).annotationRows(),
  },
  'jwt-review': {
    rows: ['jwt-review-3000'],
    run: async () => (await import('../jwt/review-rows.js')).jwtReviewRows(),
  },
  'route-review': {
    rows: ['route-review-to-ingress'],
    run: async () => [await (await import('../routes/review-rows.js')).routeReviewTimeRow()],
  },
  reload: {
    rows: ['endpoint-during-reload'],
    isolated: true,
    run: async () => (await import('../creation/reload-rows.js')).reloadRows(),
  },
  'shared-secret': {
    rows: ['reload-3000-one-secret'],
    isolated: true,
    prepare: buildLastRelease,
    run: async () => (await import('../tls/shared-secret-rows.js')).sharedSecretRows(),
  },
  quarantine: {
    rows: ['quarantine-endpoints-200', 'quarantine-edits-200', 'quarantine-restart-checks'],
    run: async () => (await import('../quarantine-rows.js')).quarantineRows(),
  },
  ejection: {
    rows: EJECTION_ROWS,
    isolated: true,
    run: async () => (await import('../throughput-rows.js')).ejectionRows(EJECTION_ROWS),
  },
  'external-auth': {
    rows: EXTERNAL_AUTH_ROWS,
    isolated: true,
    run: async () => (await import('../external-auth-rows.js')).externalAuthRows(EXTERNAL_AUTH_ROWS),
  },
  jwt: {
    rows: JWT_ROWS,
    isolated: true,
    run: async () => (await import('../jwt/traffic-rows.js')).jwtTrafficRows(JWT_ROWS),
  },
  playground: {
    rows: ['playground-edit-300', 'playground-edit-300-ms'],
    run: async () => (await import('../playground-rows.js')).playgroundRows(),
  },
  cold: {
    rows: ['cold-render-3000', 'cold-render-3000-fresh-thread'],
    run: async () => (await import('../render-rows.js')).coldRows(),
  },
  change: {
    rows: ['one-change-3000', 'one-change-3000-chunks'],
    run: async () => (await import('../render-rows.js')).changeRows(),
  },
  sizes: {
    rows: [300, 1_000, 3_000].flatMap((size) =>
      ['first-result', 'cache-ready', 'immediate-successor', 'unchanged', 'one-change', 'overlay-review'].map(
        (step) => `${step}-${size}-ms`,
      ),
    ),
    run: async () => (await import('../size-rows.js')).sizeRows(),
  },
  overhead: {
    rows: ['execution-overhead', 'green-verify'],
    run: async () => (await import('../overhead-rows.js')).overheadRows(),
  },
};
