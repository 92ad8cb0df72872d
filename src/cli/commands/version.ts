import { type Command, Option } from 'commander';
import type { VersionOptions } from '../../tools/version.js';
import { dnsLabel } from '../arguments.js';
import { examples } from '../examples.js';
import { withInstall } from '../input-options.js';
import { withKubectlFlags } from '../options.js';

const EXAMPLES = examples(['Print only the version of this command', 'version --client']);

export function addVersionCommand(root: Command): void {
  withInstall(withKubectlFlags(root.command('version')))
    .summary('Print the versions of this command and of the install')
    .description(
      "Print the version of this command, and that of the install's leader, which is read from a route report.",
    )
    .option('--client', 'do not ask the cluster')
    .option('-n, --namespace <name>', 'namespace whose report is read (default: that of the context)', dnsLabel)
    .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'))
    .addHelpText('after', EXAMPLES)
    .action(async (options: VersionOptions) => (await import('../../tools/version.js')).printVersions(options));
}
