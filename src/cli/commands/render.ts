import type { Command } from 'commander';
import { withInputs } from '../input-options.js';

export function addRenderCommand(root: Command): void {
  withInputs(root.command('render'), 'warn')
    .description(
      'Render the load balancer configuration into a directory. Exit code 0 complete and checked, 1 incomplete or rejected by the checker, 2 not checked or misused.',
    )
    .requiredOption('-o, --output <dir>', 'directory to write to')
    .action(async (options) => (await import('../offline/render.js')).render(options));
}
