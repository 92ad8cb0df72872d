import { expect, it } from '@jest/globals';
import { readResults, type Result, summarize } from './results.js';

const OUTPUT = `=== RUN   TestConformance
=== RUN   TestConformance/Weight
=== PAUSE TestConformance/Weight
=== RUN   TestConformance/Mirror
    conformance.go:56: Skipping Mirror: suite does not support HTTPRouteRequestMirror
--- SKIP: TestConformance/Mirror (0.00s)
=== RUN   TestConformance/Matching
=== RUN   TestConformance/Matching/to_'/a'
=== RUN   TestConformance/Matching/to_'/b'
    http.go:1: Request passed
--- PASS: TestConformance/Matching/to_'/b' (0.10s)
=== NAME  TestConformance/Matching/to_'/a'
    http.go:2: got 404
--- FAIL: TestConformance/Matching/to_'/a' (30.00s)
--- FAIL: TestConformance/Matching (30.20s)
=== CONT  TestConformance/Weight
--- PASS: TestConformance/Weight (1.00s)`.replace(/^(?=\S)/gm, '\x16');

const TESTS = { name: 'GATEWAY-HTTP', core: ['Weight', 'Matching', 'Last'], extended: ['Mirror', 'CORS'] };
const PROFILES = [TESTS, { name: 'GATEWAY-TCP', core: ['Weight'], extended: ['Mirror'] }];

async function read(): Promise<Result[]> {
  const results = [];
  for await (const result of readResults(OUTPUT.split('\n'))) results.push(result);
  return results;
}

it('reports tests with the output of their failed subtests', async () => {
  expect(await read()).toMatchObject([
    { name: 'Mirror', outcome: 'SKIP' },
    { name: 'Matching', outcome: 'FAIL', duration: '30.20s', output: ['http.go:2: got 404', "in to_'/a'"] },
    { name: 'Weight', outcome: 'PASS' },
  ]);
});

it('explains a skipped test and fails a test without a result', async () => {
  expect(summarize(PROFILES, { selected: [...TESTS.core, 'Mirror'], required: TESTS.core }, await read())).toEqual({
    passed: 1,
    failed: 2,
    lines: [
      'FAILED Last did not run: the suite ended early',
      'skip   Mirror: the GatewayClass does not support HTTPRouteRequestMirror',
      'GATEWAY-HTTP core: 1 of 3 passed, 2 failed',
      'GATEWAY-HTTP extended: 0 of 2 passed, 1 skipped, 1 not selected',
      'GATEWAY-TCP core: 1 of 1 passed',
      'GATEWAY-TCP extended: 0 of 1 passed, 1 skipped',
    ],
  });
});

it('fails a required test that was skipped', async () => {
  expect(summarize(PROFILES, { selected: ['Mirror'], required: ['Mirror'] }, await read()).failed).toBe(1);
});
