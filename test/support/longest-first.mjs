import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import Sequencer from '@jest/test-sequencer';

/** Suites of many processes, the longest first: begun last, one would keep a single worker busy at the end. */
const LONG = [
  ...[
    'older-manifests',
    'older-helm',
    'upgrade',
    'operations',
    'apply',
    'helm',
    'workloads',
    'arming',
    'follow',
    'takeover',
  ].map((name) => `e2e/${name}`),
  'cases/cases.integration',
  'tools/diff/reach.integration',
  'app/iterations/fallback.integration',
  'differential/differential.integration',
  'docs/examples.integration',
  'fuzz/fuzz.integration',
  'deploy/released-overrides.integration',
  'mistakes/settings.integration',
  'mistakes/references.integration',
  'tools/diff/gate.integration',
  'deploy/heavy-traffic.integration',
  'install/chart.integration',
  'config/damage.property.integration',
  'tools/validate/shipped.integration',
  'golden/golden',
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
