import { type Command, Option } from 'commander';
import type { ValidateOptions } from '../../tools/validate/validate.js';
import { examples } from '../examples.js';
import { withConfigOrValues } from '../input-options.js';

const EXAMPLES = examples(
  ['Check a configuration and run its tests', 'validate --config config/'],
  ['Run one test file, such as an export of the playground', 'validate playground.test.yaml'],
  ['Rerun some tests after each edit', 'validate --config config/ --filter cors --watch'],
  ['Write a report for CI', 'validate --config config/ --output junit'],
);

export function addValidateCommand(root: Command): void {
  withConfigOrValues(root.command('validate'))
    .summary('Check a configuration and run its tests')
    .description(
      'Check a configuration, compile its templates, and run the *.test.yaml files beside it and below tests/. Exit codes: 0 passed, 1 failed, 2 not run or usage error.',
    )
    .argument(
      '[tests...]',
      'run only these test files or directories; without --config, on the rendergate.yaml beside them, or else on the shipped one',
    )
    .showHelpAfterError('(add --help for the options; to check Ingresses or routes, run rendergate review -f PATH)')
    .option('--filter <text>', 'run only the tests whose name or file name contains this text, ignoring case')
    .option('--watch', 'run again when a file changes')
    .option('--update', 'write snapshots instead of comparing them')
    .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'json', 'junit']).default('text'))
    .addHelpText('after', EXAMPLES)
    .action(async (paths: string[], options: ValidateOptions) =>
      (await import('../../tools/validate/validate.js')).validate(paths, options),
    );
}
