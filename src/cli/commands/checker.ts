import type { Command } from 'commander';
import { LOG_LEVEL, withConfig } from '../options.js';

export function addCheckerCommand(root: Command): void {
  withConfig(root.command('checker'))
    .description(
      'Run the checker for `serve --checker-socket`, in a container of its own: no token, no key, other user.',
    )
    .requiredOption('--socket <path>', 'Unix socket to serve on; owner and group of the socket may connect')
    .option('--probe', 'only ask whether a checker answers there (exit code 0), for probes', false)
    .addOption(LOG_LEVEL)
    .action(async (options) => (await import('../../app/checker.js')).checker(options));
}
