import type { Command } from 'commander';

export function addDemoCommand(root: Command): void {
  root
    .command('demo')
    .description('Start the webhook on the demo cluster, post reviews and show the verdicts.')
    .option('--keep-serving', 'serve the demo until it is stopped, with a curl line to paste', false)
    .action(async (options) => (await import('../demo/demo.js')).demo(options));
}
