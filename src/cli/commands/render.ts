import type { Command } from 'commander';
import { withInputs } from '../input-options.js';

export function addRenderCommand(root: Command): void {
  withInputs(root.command('render'))
    .description(
      'Render the configuration of the manifests into a folder. Exit code 1 if an object or a manifest file had to be left out or the checker refuses the files.',
    )
    .requiredOption('-o, --output <dir>', 'folder to write to')
    .action(async (options) => (await import('../render.js')).render(options));
}
