import { type Command, Option } from 'commander';
import type { HostOwnershipOptions } from '../../tools/host-ownership.js';
import { examples } from '../examples.js';
import { withGateways, withInputs, withKube } from '../input-options.js';

const EXAMPLES = examples(
  ['Try the mode first on the current cluster', 'host-ownership --kube'],
  [
    'Keep each host with its owner, whatever the age of its objects',
    'host-ownership --kube --print-grants > grants.yaml',
  ],
  ['Try the grants of a configuration on manifests', 'host-ownership --config rendergate.yaml --resources manifests/'],
);

export function addHostOwnershipCommand(root: Command): void {
  const command = withGateways(withInputs(root.command('host-ownership'), 'warn'))
    .summary('List what host ownership would stop serving')
    .description(
      'List the hosts, paths and certificates that would not be served with extraContext.hostOwnership, each with its owner and the fix. ' +
        'Changes nothing. Exit codes: 0 nothing would change, 1 something would, 2 incomplete report or usage error.',
    );
  withKube(command, ['resources', 'namespace'])
    .addOption(
      new Option(
        '--mode <mode>',
        'the mode to try (default: grants if the configuration has that, or else first)',
      ).choices(['adopt', 'first', 'grants']),
    )
    .option(
      '--print-grants',
      'print chart values that grant each host to its present owners, or with --mode adopt each shared host; the list goes to stderr',
    )
    .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'))
    .addHelpText('after', EXAMPLES)
    .action(async (options: HostOwnershipOptions) =>
      (await import('../../tools/host-ownership.js')).listViolations(options),
    );
}
