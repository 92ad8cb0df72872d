import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import Sequencer from '@jest/test-sequencer';

/** Suites of many processes, the longest first: begun last, one would keep a single worker busy at the end. */
const LONG = [
  'e2e/operations',
  'e2e/upgrade',
  'e2e/tasks',
  'e2e/helm',
  'e2e/apply',
  'e2e/workloads',
  'e2e/arming',
  'e2e/takeover',
  'e2e/tutorial',
  'e2e/install',
  'e2e/faults',
  'e2e/readiness',
  'e2e/follow',
  'cases/cases.integration',
  'overload/mixed-workloads.integration',
  'overload/frontends.integration',
  'controller/heavy-traffic.integration',
  'mistakes/references.integration',
  'app/iterations/fallback.integration',
  'web/playground.integration',
  'admission/long-reviews.integration',
  'tracing/tracing.integration',
  'mistakes/running.integration',
  'controller/ingress-limits.integration',
  'controller/proxy-state.integration',
  'reconcile/proven-blame.integration',
  'controller/released-overrides.integration',
  'overload/bursts.integration',
  'tools/live/status.integration',
  'tools/live/routes.integration',
  'controller/pem-verdicts.integration',
  'docs/examples.integration',
  'tools/playground/playground.integration',
  'install/chart.integration',
  'fuzz/fuzz.integration',
  'differential/differential.integration',
  'tools/diff/gate.integration',
  'tools/diff/reach.integration',
  'cli/commands.integration',
  'config/damage.property.integration',
  'controller/metered-limits.integration',
  'mistakes/settings.integration',
  'golden/golden',
  'docs/manual',
];

function shuffled(tests, seed) {
  const keyOf = ({ path }) =>
    createHash('sha256')
      .update(`${seed} ${relative('', path)}`)
      .digest('hex');
  return tests.toSorted((a, b) => keyOf(a).localeCompare(keyOf(b)));
}

/** A fresh clone knows no durations, so jest would go by the size of the files. TEST_ORDER_SEED shuffles them instead. */
export default class LongestFirst extends Sequencer {
  sort(tests) {
    const seed = process.env.TEST_ORDER_SEED;
    if (seed) return shuffled(tests, seed);
    const place = ({ path }) => {
      const at = LONG.findIndex((name) => path.endsWith(`test/${name}.test.ts`));
      return at < 0 ? LONG.length : at;
    };
    return [...super.sort(tests)].sort((a, b) => place(a) - place(b));
  }
}
