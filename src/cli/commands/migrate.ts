import { type Command, Option } from 'commander';
import type { MigrateOptions } from '../../tools/migrate/migrate.js';
import { examples } from '../examples.js';
import { withInputs, withKube } from '../input-options.js';

const EXAMPLES = examples(
  ['Check the Ingresses of the current cluster', 'migrate --kube'],
  ['Check a directory of manifests, and print JSON', 'migrate --resources manifests/ --output json'],
  ['Also print the chart values for a ConfigMap', 'migrate --resources manifests/ --configmap ingress-nginx.yaml'],
);

export function addMigrateCommand(root: Command): void {
  const command = withInputs(root.command('migrate'), 'warn')
    .summary('Report which Ingresses of other classes would work')
    .description(
      'Report whether each Ingress of another class would work in a class with ingress-nginx compatibility, ' +
        'and print the chart values that correspond to the settings of ingress-nginx. ' +
        'Changes nothing. Exit codes: 0 none is blocked, 1 some are blocked, 2 incomplete report or usage error.',
    );
  withKube(command, ['resources', 'namespace'])
    .option(
      '--configmap <file>',
      "manifests of ingress-nginx's ConfigMap and, for its flags, its Deployment (default with --kube: those in the cluster)",
    )
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .addHelpText('after', EXAMPLES)
    .action(async (options: MigrateOptions) => (await import('../../tools/migrate/migrate.js')).migrate(options));
}
