import { relative } from 'node:path';

/** With RENDERGATE_NO_SKIPS=1, a skipped test fails the run. CI sets it, so that a missing program cannot hide a test. */
export default class SkippedTests {
  #error;

  onRunComplete(_contexts, { testResults }) {
    if (process.env.RENDERGATE_NO_SKIPS !== '1') return;
    const skipped = testResults.flatMap(({ testFilePath, testResults: tests }) =>
      tests
        .filter(({ status }) => status !== 'passed' && status !== 'failed')
        .map(({ fullName }) => `  ${relative('', testFilePath)}: ${fullName}`),
    );
    if (skipped.length === 0) return;
    this.#error = new Error(`These tests were skipped. Install what they need:\n${skipped.join('\n')}`);
    process.stderr.write(`\n${this.#error.message}\n`);
  }

  getLastError() {
    return this.#error;
  }
}
