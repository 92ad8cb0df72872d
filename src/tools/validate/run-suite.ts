import { relative, resolve } from 'node:path';
import { loadCommandConfig } from '../command-config.js';
import { templatesOf } from '../../config/render-config.js';
import { UsageError } from '../../util/usage-error.js';
import type { LoadedConfig } from '../config-loader.js';
import { Executor } from './executor.js';
import { suiteDirectory, testFilesOf, type TestSelection } from './find-tests.js';
import type { TestResult } from './result.js';
import { runTest } from './run-test.js';
import { Snapshots } from './snapshots.js';
import { readTestFile, type TestCase } from './test-file.js';

export interface SuiteOptions extends TestSelection {
  readonly filter?: string;
  readonly update?: boolean;
  /** Collects the absolute paths of templates, tests and fixtures. */
  readonly inputs?: Set<string>;
  readonly onFile?: (file: string, results: readonly TestResult[]) => void;
}

/** What `--output json` prints. */
export interface Report {
  readonly passed: number;
  readonly failed: number;
  readonly errors: number;
  /** Tests that the filter excludes. */
  readonly skipped: number;
  readonly snapshotsUpdated: number;
  readonly durationMs: number;
  readonly tests: readonly TestResult[];
}

/** Throws ConfigError or UsageError if the configuration, a test file or the filter is invalid. */
export async function runSuite(options: SuiteOptions): Promise<Report> {
  const { filter, update = false, inputs = new Set<string>() } = options;
  const started = performance.now();
  const loaded = await loadCommandConfig(options);
  const directory = suiteDirectory(options);
  for (const file of options.values ?? []) inputs.add(resolve(file));
  for (const { file, inherited } of templatesOf(loaded.config))
    if (!inherited && file) inputs.add(resolve(directory, file));
  const directories = testFilesOf(options);
  const files = await readAll(directories.keys(), loaded, inputs);
  const all = [...files.values()].flat();
  const isSelected = ({ name, location }: TestCase): boolean =>
    [name, relative(directories.get(location.file) ?? directory, location.file)].some((text) =>
      text.toLowerCase().includes(filter?.toLowerCase() ?? ''),
    );
  if (filter !== undefined && !all.some(isSelected))
    throw new UsageError(`--filter ${JSON.stringify(filter)} matches no test name or file name (${all.length} tests)`);

  const tests: TestResult[] = [];
  let snapshotsUpdated = 0;
  let executor: Executor | undefined;
  try {
    for (const [file, cases] of files) {
      if (!cases.some(isSelected)) continue;
      const snapshots = new Snapshots(file, update);
      const results: TestResult[] = [];
      for (const test of cases.filter(isSelected)) {
        if (executor?.config !== test.config) {
          await executor?.close();
          executor = new Executor(test.config);
        }
        results.push(await runTest(test, executor, snapshots));
      }
      snapshotsUpdated += snapshots.save(cases);
      options.onFile?.(file, results);
      tests.push(...results);
    }
  } finally {
    await executor?.close();
  }
  const durationMs = Math.round(performance.now() - started);
  return { ...countResults(tests), skipped: all.length - tests.length, snapshotsUpdated, durationMs, tests };
}

export function countResults(tests: readonly TestResult[]): Pick<Report, 'passed' | 'failed' | 'errors'> {
  const count = (status: TestResult['status']): number => tests.filter((test) => test.status === status).length;
  return { passed: count('passed'), failed: count('failed'), errors: count('error') };
}

async function readAll(
  paths: Iterable<string>,
  tested: LoadedConfig,
  inputs: Set<string>,
): Promise<Map<string, TestCase[]>> {
  const files = new Map<string, TestCase[]>();
  const errors = new Set<string>();
  for (const file of paths) {
    inputs.add(resolve(file));
    try {
      files.set(file, await readTestFile(file, tested, inputs));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      errors.add(error.message);
    }
  }
  if (errors.size > 0) throw new UsageError([...errors].join('\n'));
  return files;
}
