import Sequencer from '@jest/test-sequencer';

/** Suites of many processes, the longest first: begun last, one would keep a single worker busy at the end. */
const LONG = [
  ...['upgrade', 'upgrade-helm', 'operations', 'apply', 'helm', 'workloads', 'arming', 'follow', 'takeover'].map(
    (name) => `e2e/${name}`,
  ),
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

/** A fresh clone knows no durations, so jest would go by the size of the files. */
export default class LongestFirst extends Sequencer {
  sort(tests) {
    const place = ({ path }) => {
      const at = LONG.findIndex((name) => path.endsWith(`test/${name}.test.ts`));
      return at < 0 ? LONG.length : at;
    };
    return [...super.sort(tests)].sort((a, b) => place(a) - place(b));
  }
}
