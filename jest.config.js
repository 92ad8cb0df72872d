import { availableParallelism } from 'node:os';

/** They need minutes, and most of them a control plane: `npm run e2e` runs them alone. */
const ON_A_CONTROL_PLANE = 'test/(docs/tutorial|e2e/[^/]+)\\.test\\.ts$';

/** Suites that start many processes, threads or servers: `npm run test:integration` runs them. */
const INTEGRATION = `test/(${[
  '.*\\.integration',
  'admission/judge-bounds',
  'app/(follow|serve|iterations/.*)',
  'cases/(cases|routes)',
  'cli/commands',
  'cluster/(certificates/.*|client/api-client|leader/.*|watch/.*)',
  'dataplane/(follow/followers|publish/publish-directory|reload/reload-(loop|socket))',
  'deploy/(annotation-traps|classes|monitoring|neighbours|operator-lines|tenants)',
  'docs/examples',
  'e2e/(odd-input|protocol|protocol-answer|secrecy|serve)',
  'fuzz/fuzz',
  'install/(chart|print)',
  'reconcile/(applying|coordinator|leading|reconcile-checker)',
  'render/(host/.*|quarantine/quarantine-restart|worker/heap|worker/run-bounded)',
  'server/(https-server|shutdown)',
  'support/left-out',
  'template/raw-lines',
  'tools/(explain/(object|url)|diff/diff|review/.*)',
  'util/(heap-tuning|or-close)',
].join('|')})\\.test\\.ts$`;

const isE2e = process.env.RENDERGATE_E2E === '1';
const only = isE2e ? ON_A_CONTROL_PLANE : process.env.RENDERGATE_INTEGRATION === '1' ? INTEGRATION : undefined;

/** Unit tests run here; what needs the hardened compartment goes through the real render thread (built code in dist/). */
export default {
  testEnvironment: './test/support/environment.mjs',
  roots: ['<rootDir>/test'],
  testRegex: only ?? '\\.test\\.ts$',
  testPathIgnorePatterns: ['/node_modules/', ...(only ? [] : [ON_A_CONTROL_PLANE, INTEGRATION])],
  extensionsToTreatAsEsm: ['.ts'],
  moduleNameMapper: { '^(\\.{1,2}/.*)\\.js$': '$1' },
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      { jsc: { target: 'es2022', parser: { syntax: 'typescript' } }, module: { type: 'es6' }, sourceMaps: 'inline' },
    ],
  },
  // Jest would take one worker on two cores; much of the time here is spent in child processes, and in waiting for them. A
  // control plane of its own for each file is work for a core: with one more they ran out of their time limits.
  maxWorkers: availableParallelism() + (isE2e ? 0 : 1),
  ...(isE2e && { globalSetup: './test/e2e/setup/global-setup.mjs' }),
  testSequencer: './test/support/longest-first.mjs',
  reporters: ['default', ...(isE2e ? [] : ['./test/support/left-out.mjs'])],
  testTimeout: isE2e ? 300_000 : 120_000,
};
