import { existsSync } from 'node:fs';
import { ConfigError } from '../../config/render-config.js';
import { hasOwnConfig } from '../../input/options.js';
import { warn } from '../../input/summary.js';
import { UsageError } from '../../util/usage-error.js';
import { reportFailure } from '../failure.js';
import { FOR_MANIFESTS, selectTests, suiteDirectory, type TestSelection } from './find-tests.js';
import { formatJunit } from './junit-report.js';
import { type Report, runSuite, type SuiteOptions } from './run-suite.js';
import { formatFile, formatSummary } from './text-report.js';
import { watch } from './watch.js';

export interface ValidateOptions extends Omit<SuiteOptions, 'paths' | 'inputs' | 'onFile'> {
  readonly watch?: boolean;
  readonly output: 'text' | 'json' | 'junit';
}

const FORMATS: Readonly<Record<ValidateOptions['output'], (report: Report) => string>> = {
  text: formatSummary,
  json: (report) => `${JSON.stringify(report, null, 2)}\n`,
  junit: (report) => formatJunit(report.tests),
};

export async function validate(paths: readonly string[], given: ValidateOptions): Promise<void> {
  const options = { ...given, ...selectTests(paths.length === 0 ? undefined : paths, given) };
  if (!hasOwnConfig(options) && options.paths === undefined)
    warn(`without --config or --values, this tests the shipped configuration; ${FOR_MANIFESTS}`);
  if (options.watch === true && options.values?.includes('-'))
    throw new UsageError('--watch cannot read standard input again; pass a file to --values');
  if (options.watch === true && [options.config, ...(options.values ?? [])].every((path) => existsSync(path)))
    await watch(suiteDirectory(options), (inputs) => runOnce(options, inputs));
  else process.exitCode = await runOnce(options, new Set());
}

/** Returns the exit code. */
async function runOnce(options: ValidateOptions & TestSelection, inputs: Set<string>): Promise<number> {
  try {
    const report = await runSuite({
      ...options,
      inputs,
      onFile: (file, results) => {
        if (options.output === 'text') process.stdout.write(formatFile(file, results));
      },
    });
    if (report.tests.length === 0)
      process.stderr.write('warning: there are no *.test.yaml files beside the configuration or below tests/\n');
    process.stdout.write(FORMATS[options.output](report));
    if (report.errors > 0) return 2;
    return report.failed > 0 ? 1 : 0;
  } catch (error) {
    const code = reportFailure(error, 2);
    if (isWrongFile(error))
      process.stderr.write(
        `validate tests a configuration; to run a test file, name it without an option; ${FOR_MANIFESTS}\n`,
      );
    return code;
  }
}

/** Whether the file as a whole is refused, as a manifest or a folder of manifests is. */
function isWrongFile(error: unknown): boolean {
  return error instanceof ConfigError && error.diagnostics.every(({ field }) => field === '' || field === 'kind');
}
