import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { configFileOf } from '../../config/load-config.js';
import { reportFailure } from '../failure.js';
import { formatJunit } from './junit-report.js';
import { type Report, runSuite, type SuiteOptions } from './run-suite.js';
import { formatFile, formatSummary } from './text-report.js';
import { watch } from './watch.js';

export interface ValidateOptions extends Pick<SuiteOptions, 'config' | 'filter' | 'update'> {
  readonly watch?: boolean;
  readonly output: 'text' | 'json' | 'junit';
}

const FORMATS: Readonly<Record<ValidateOptions['output'], (report: Report) => string>> = {
  text: formatSummary,
  json: (report) => `${JSON.stringify(report, null, 2)}\n`,
  junit: (report) => formatJunit(report.tests),
};

export async function validate(options: ValidateOptions): Promise<void> {
  if (options.watch === true && existsSync(options.config))
    await watch(dirname(configFileOf(options.config)), (inputs) => runOnce(options, inputs));
  else process.exitCode = await runOnce(options, new Set());
}

/** Returns the exit code. */
async function runOnce(options: ValidateOptions, inputs: Set<string>): Promise<number> {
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
    return reportFailure(error, 2);
  }
}
