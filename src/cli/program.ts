import { basename } from 'node:path';
import { Command } from 'commander';
import { addBenchCommand } from './commands/bench.js';
import { addCheckerCommand } from './commands/checker.js';
import { addConfigCommand } from './commands/config.js';
import { addDemoCommand } from './commands/demo.js';
import { addDiffCommand } from './commands/diff.js';
import { addExplainCommand } from './commands/explain.js';
import { addFollowCommand } from './commands/follow.js';
import { addManifestsCommand } from './commands/manifests.js';
import { addHostOwnershipCommand } from './commands/host-ownership.js';
import { addMigrateCommand } from './commands/migrate.js';
import { addPlaygroundCommand } from './commands/playground.js';
import { addRenderCommand } from './commands/render.js';
import { addReviewCommand } from './commands/review.js';
import { addRoutesCommand } from './commands/routes.js';
import { addServeCommand } from './commands/serve.js';
import { addStatusCommand } from './commands/status.js';
import { addValidateCommand } from './commands/validate.js';
import { addWaitCommand } from './commands/wait.js';
import { packageVersion } from '../util/package-root.js';

/** Builds the command tree. Parsing throws a CommanderError instead of exiting the process. */
export function program(): Command {
  const root = new Command('rendergate')
    .description(
      'Validate changes to Kubernetes objects by rendering and checking the resulting HAProxy configuration.',
    )
    .showHelpAfterError('(add --help for the options)')
    .version(packageVersion(), '--version', 'print the version')
    .exitOverride();

  addServeCommand(root);
  addCheckerCommand(root);
  addFollowCommand(root);
  addStatusCommand(root);
  addWaitCommand(root);
  addRoutesCommand(root);
  addReviewCommand(root);
  addDiffCommand(root);
  addRenderCommand(root);
  addExplainCommand(root);
  addValidateCommand(root);
  addPlaygroundCommand(root);
  addBenchCommand(root);
  addMigrateCommand(root);
  addHostOwnershipCommand(root);
  addConfigCommand(root);
  addManifestsCommand(root);
  addDemoCommand(root);
  if (basename(process.argv[1] ?? '') === 'kubectl-rendergate') root.hook('preAction', readClusterByDefault);
  return root;
}

/** As a kubectl plugin, the commands that show what is served read the cluster unless they are given manifests. */
function readClusterByDefault(_root: Command, command: Command): void {
  const showsInstall = command.options.some(({ long }) => long === '--install-namespace');
  if (showsInstall && command.getOptionValueSource('resources') !== 'cli') command.setOptionValue('kube', true);
}
