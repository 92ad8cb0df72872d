import type { Command } from 'commander';
import { withConfig, withCredentials } from './options.js';

export function withInputs(command: Command): Command {
  return withCredentials(withConfig(command)).option(
    '--resources <path>',
    'folder (or file) of manifests that stands for the cluster',
    '.',
  );
}
