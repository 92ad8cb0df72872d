import { createEmptyTestResult } from '@jest/test-result';
import circus from 'jest-circus/runner';
import { withCpuLog } from './cpu-time.mjs';
import { unmetNeed } from './machine-limits.mjs';

/** Skips a file that cannot even load on this machine. It has no tests yet that environment.mjs could skip. */
export default async function runFile(globalConfig, config, environment, runtime, testFilePath, ...rest) {
  const run = () => (circus.default ?? circus)(globalConfig, config, environment, runtime, testFilePath, ...rest);
  try {
    return await withCpuLog(testFilePath, run);
  } catch (error) {
    const need = await unmetNeed(error);
    if (need === undefined) throw error;
    const title = `all tests [needs ${need}]`;
    const test = { title, fullName: title, ancestorTitles: [], status: 'pending', failureMessages: [] };
    return { ...createEmptyTestResult(), testFilePath, numPendingTests: 1, testResults: [test] };
  }
}
