import { ThreadLost } from '../../render/host/render-thread.js';
import { AssertionRunner } from './assertions.js';
import { compareRenders, shuffled } from './determinism.js';
import type { Executor, Reviewed } from './executor.js';
import { withChange } from './fixtures.js';
import { ignoredKinds, type KindOwnership } from './ignored-kinds.js';
import { describeRejection, type Failure, TestAborted, type TestResult } from './result.js';
import type { Snapshots } from './snapshots.js';
import type { TestCase } from './test-file.js';

export async function runTest(test: TestCase, executor: Executor, snapshots: Snapshots): Promise<TestResult> {
  const started = performance.now();
  const result = (status: TestResult['status'], failures: readonly Failure[]): TestResult => {
    const { file, line } = test.location;
    return { file, line, name: test.name, status, durationMs: Math.round(performance.now() - started), failures };
  };
  try {
    const failures = await evaluate(test, executor, snapshots);
    return result(failures.length === 0 ? 'passed' : 'failed', failures);
  } catch (error) {
    if (error instanceof TestAborted) return result(error.status, error.failures);
    if (error instanceof ThreadLost) return result('error', [{ message: error.message }]);
    throw error;
  }
}

async function evaluate(test: TestCase, executor: Executor, snapshots: Snapshots): Promise<readonly Failure[]> {
  let { fixtures } = test;
  let reviewResult: Reviewed | undefined;
  const ownership: KindOwnership[] = [];
  if (test.change !== undefined) {
    const base = await executor.render(fixtures);
    ownership.push(executor.ownership(fixtures));
    const { passed, faults } = await executor.check(base);
    if (!passed) return describeRejection('the fixtures before the change', faults);
    reviewResult = await executor.review(base, test.change);
    if (reviewResult.verdict.kind === 'allowed') fixtures = withChange(fixtures, test.change);
  }
  const rendered = await executor.render(fixtures);
  const ignored = ignoredKinds([...ownership, executor.ownership(fixtures)], test.assert);
  if (ignored.length > 0) return ignored.map((message) => ({ message }));
  const failures = await new AssertionRunner(test, rendered, executor, snapshots).run(reviewResult);
  const reordered = await executor.render({ ...fixtures, objects: shuffled(fixtures.objects, test.name) });
  return [...failures, ...compareRenders(rendered, reordered)];
}
