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
import { addServeCommand } from './commands/serve.js';
import { addValidateCommand } from './commands/validate.js';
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
  return root;
}
