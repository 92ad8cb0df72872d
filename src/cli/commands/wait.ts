import type { Command } from 'commander';
import type { WaitOptions } from '../../tools/status/wait.js';
import { longSeconds } from '../arguments.js';
import { examples } from '../examples.js';
import { withInstall } from '../input-options.js';
import { withKubectlFlags } from '../options.js';

const EXAMPLES = examples(['Wait after helm upgrade or helm rollback', 'wait --timeout 2m']);

export function addWaitCommand(root: Command): void {
  withInstall(withKubectlFlags(root.command('wait')))
    .summary('Wait until an install serves its newest configuration')
    .description(
      'Wait until every Ready proxy, or each connected follower of your own program, runs an output of the configuration that is stored in the cluster. ' +
        'The exit code is 0 if it does, 1 if the configuration is refused or the time runs out, and 2 if something could not be seen.',
    )
    .option('--kube', 'accepted for consistency; wait always reads a cluster')
    .option('--timeout <duration>', 'how long to wait, such as 90s or 5m', longSeconds, 300)
    .option('--in-cluster', 'ask the Pods at their own addresses, instead of through the API server')
    .option('--unless-down', 'exit with 0 at once if no server is Ready')
    .addHelpText('after', EXAMPLES)
    .action(async (options: WaitOptions) => (await import('../../tools/status/wait.js')).wait(options));
}
