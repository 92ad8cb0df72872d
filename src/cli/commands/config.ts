import type { Command } from 'commander';
import { withConfig } from '../options.js';

export function addConfigCommand(root: Command): void {
  withConfig(root.command('config'))
    .description('Check a RenderConfig and print it; with --inline as `kubectl apply --server-side` takes it.')
    .option('--inline', 'with the texts of the template files in it', false)
    .action(async (options) => (await import('../config.js')).printConfig(options));
}
