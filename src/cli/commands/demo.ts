import type { Command } from 'commander';
import type { DemoOptions } from '../../tools/demo/demo.js';
import { examples } from '../examples.js';

const EXAMPLES = examples(['Keep the demo running to send your own reviews', 'demo --keep-serving']);

export function addDemoCommand(root: Command): void {
  root
    .command('demo')
    .summary('Run a demo without a cluster')
    .description('Start the webhook on sample manifests, send it admission reviews and print the results.')
    .option('--keep-serving', 'keep running until interrupted, and print a curl command to try', false)
    .addHelpText('after', EXAMPLES)
    .action(async (options: DemoOptions) => (await import('../../tools/demo/demo.js')).demo(options));
}
