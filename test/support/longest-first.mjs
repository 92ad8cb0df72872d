import Sequencer from '@jest/test-sequencer';

/** Suites of many processes, the longest first: begun last, one would keep a single worker busy at the end. */
const LONG = [
  'e2e/upgrade',
  'e2e/apply',
  'e2e/helm',
  'cases/cases',
  'tools/review/review',
  'fuzz/fuzz',
  'e2e/serve',
  'reconcile/coordinator',
  'tools/explain/url',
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
