import { type Command, InvalidArgumentError, Option } from 'commander';
import type { UpgradeCheckOptions } from '../../tools/upgrade/upgrade-check.js';
import { examples } from '../examples.js';
import { withClusterByDefault, withGateways, withInputs, withKube } from '../input-options.js';

const EXAMPLES = examples(
  ['Check the current cluster before an upgrade to this release', 'upgrade-check --kube --values values.yaml'],
  ['Check an install that follows a RenderConfig object', 'upgrade-check --kube --config rendergate.yaml'],
);

export function addUpgradeCheckCommand(root: Command): void {
  const command = withGateways(withInputs(root.command('upgrade-check'), 'warn'))
    .summary('Check that this release can take over an install')
    .description(
      'Check that this release accepts the new configuration, and the one that the install uses, and name the objects that its new defaults affect. Changes nothing. ' +
        'Exit codes: 0 it does, 1 the upgrade must not be applied, 2 invalid new configuration, incomplete check or usage error.',
    )
    .option(
      '--from <version>',
      'the running release, to get a warning if it is too old for a direct upgrade',
      validVersion,
    )
    .option('--checker-socket <path>', 'run the checks through `rendergate checker` on this Unix socket')
    .addOption(
      new Option(
        '--chart-objects <file>',
        'also exit with 1 if objects would lose routes with --config, and with the classes and the Gateway in this file',
      ).conflicts('values'),
    )
    .option(
      '--best-effort',
      'only warn about what cannot be read or takes over four minutes, instead of exiting with 2',
    );
  withClusterByDefault(command);
  withKube(command, ['resources', 'gateway', 'gatewayClass'])
    .addHelpText('after', EXAMPLES)
    .action(async (options: UpgradeCheckOptions) =>
      (await import('../../tools/upgrade/upgrade-check.js')).checkUpgrade(options),
    );
}

function validVersion(value: string): string {
  if (!/^\d+\.\d+\.\d+$/.test(value)) throw new InvalidArgumentError('Expected a version such as 0.7.0.');
  return value;
}
