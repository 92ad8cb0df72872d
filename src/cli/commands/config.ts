import { type Command, Option } from 'commander';
import type { PrintConfigOptions } from '../../tools/config.js';
import { examples } from '../examples.js';
import { withConfigOrValues } from '../input-options.js';

const EXAMPLES = examples(
  ['Validate a configuration', 'config --config my-config/'],
  ['Check chart values as the servers would', 'config --values values.yaml --check --quiet'],
  ['Turn it into a values file for Helm', 'config --config my-config/ --as-values > my-values.yaml'],
  ['Apply it to a cluster', 'config --config my-config/ --inline | kubectl apply --server-side -n rendergate -f -'],
);

export function addConfigCommand(root: Command): void {
  withConfigOrValues(root.command('config'))
    .summary('Validate and print a RenderConfig')
    .description('Validate a RenderConfig, or the one that chart values describe, and print it.')
    .option('--inline', 'embed the files that it references, so that it can be applied to a cluster', false)
    .addOption(
      new Option('--as-values', 'print it as Helm values of the chart, with its files embedded')
        .default(false)
        .conflicts(['inline', 'values']),
    )
    .option('--check', 'render it without objects and run the checker', false)
    .option('-q, --quiet', 'print only warnings and errors', false)
    .addHelpText('after', EXAMPLES)
    .action(async (options: PrintConfigOptions) => (await import('../../tools/config.js')).printConfig(options));
}
