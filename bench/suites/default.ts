import { buildLastRelease, controllerSuite, type Suites } from './suite.js';

const INSTRUCTION_ROWS = ['ingress', 'compatible', 'internal', 'route', 'header-routes', 'tracing'].map(
  (name) => `instructions-${name}`,
);

/** What `npm run bench` runs. Together they take about 40 minutes on two cores. */
export const DEFAULT_SUITES: Suites = {
  review: {
    rows: ['review-after-pause', 'review-in-sequence'],
    isolated: true,
    prepare: buildLastRelease,
    run: async () => (await import('../headline/review-rows.js')).reviewRows(),
  },
  'controllers-30': controllerSuite(30),
  'controllers-300': controllerSuite(300),
  'controllers-3000': controllerSuite(3_000),
  instructions: {
    rows: INSTRUCTION_ROWS,
    isolated: true,
    run: async () => (await import('../instructions/rows.js')).instructionRows(INSTRUCTION_ROWS),
  },
  'tls-10000': {
    rows: ['tls-review-10000-to-300', 'tls-first-verdict-10000-s', 'tls-start-10000-s', 'tls-resident-10000'],
    run: async () => (await import('../tls/review-rows.js')).tlsGrowthRows(10_000, { residentLimit: 800 }),
  },
  growth: {
    rows: [
      'growth-executed',
      'growth-verified',
      'growth-edges',
      'growth-chunk-characters',
      'growth-index-nodes',
      'growth-chunk-nodes',
      'overlay-review-30000-to-300',
    ],
    run: async () => (await import('../size-rows.js')).growthRows(),
  },
  'large-ingress': {
    rows: ['large-ingress-15000-to-1500'],
    run: async () => (await import('../large-ingress-rows.js')).largeIngressRows('large-ingress-15000-to-1500'),
  },
  rules: {
    rows: ['rules-review-3000-to-100'],
    run: async () => (await import('../rule-rows.js')).ruleRows(),
  },
  stores: {
    rows: ['pin-on-demand-30000-to-300'],
    run: async () => (await import('../store-rows.js')).storeRows(),
  },
  http: {
    rows: ['http-replay-1-ms', 'http-replay-100-ms', 'http-replay-1000-ms', 'http-replay-beside-1000'],
    run: async () => (await import('../http-rows.js')).httpRows(),
  },
  heap: {
    rows: ['graph-memory', 'graph-nodes'],
    run: async () => (await import('../overhead-rows.js')).memoryRows(),
  },
  routes: {
    rows: [
      ...['', '-one-host'].flatMap((suffix) =>
        ['changed-instances', 'added-instances', 'unscoped-checks'].map((name) => `route-${name}${suffix}`),
      ),
    ],
    run: async () => (await import('../routes/review-rows.js')).routeReviewRows(),
  },
  'route-kinds': {
    rows: ['grpcroute', 'tlsroute', 'tcproute'].flatMap((kind) =>
      ['changed-instances', 'added-instances', 'unscoped-checks'].map((name) => `${kind}-${name}`),
    ),
    run: async () => (await import('../routes/kind-rows.js')).routeKindRows(),
  },
  burst: {
    rows: [
      'burst-unjudged',
      'burst-denied',
      'burst-ms',
      'burst-checker-runs',
      'burst-checkers-at-once',
      'burst-livez-p99',
      'burst-livez-max',
      'burst-heap',
    ],
    run: async () => (await import('../burst-rows.js')).burstRows(),
  },
};
