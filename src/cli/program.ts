import { Command, Help } from 'commander';
import { addBenchCommand } from './commands/bench.js';
import { addCheckerCommand } from './commands/checker.js';
import { addCompletionCommand } from './commands/completion.js';
import { addConfigCommand } from './commands/config.js';
import { addDemoCommand } from './commands/demo.js';
import { addDiffCommand } from './commands/diff.js';
import { addExplainCommand } from './commands/explain.js';
import { addFollowCommand } from './commands/follow.js';
import { addHookCommand } from './commands/hook.js';
import { addManifestsCommand } from './commands/manifests.js';
import { addHostOwnershipCommand } from './commands/host-ownership.js';
import { addMigrateCommand } from './commands/migrate.js';
import { addPlaygroundCommand } from './commands/playground.js';
import { addProxyConfigCommand } from './commands/proxy-config.js';
import { addRenderCommand } from './commands/render.js';
import { addReviewCommand } from './commands/review.js';
import { addRoutesCommand } from './commands/routes.js';
import { addServeCommand } from './commands/serve.js';
import { addStatusCommand } from './commands/status.js';
import { addUpgradeCheckCommand } from './commands/upgrade-check.js';
import { addValidateCommand } from './commands/validate.js';
import { addVersionCommand } from './commands/version.js';
import { addWaitCommand } from './commands/wait.js';
import { isPlugin } from './examples.js';
import { packageVersion } from '../util/package-root.js';

const GROUPS = new Map([
  ['For application developers:', [addRoutesCommand, addExplainCommand, addReviewCommand, addDiffCommand]],
  [
    'For operators:',
    [
      ...[addStatusCommand, addWaitCommand, addProxyConfigCommand, addManifestsCommand],
      ...[addMigrateCommand, addHostOwnershipCommand, addUpgradeCheckCommand, addBenchCommand],
    ],
  ],
  ['For template authors:', [addRenderCommand, addValidateCommand, addPlaygroundCommand, addConfigCommand]],
  ['In the Pods of an install:', [addServeCommand, addCheckerCommand, addFollowCommand, addHookCommand]],
  ['Other commands:', [addDemoCommand, addVersionCommand, addCompletionCommand]],
]);

/** Builds the command tree. Parsing throws a CommanderError instead of exiting the process. */
export function program(): Command {
  const root = new Command('rendergate')
    .description(
      'Validate changes to Kubernetes objects by rendering and checking the resulting HAProxy configuration.',
    )
    .showHelpAfterError('(add --help for the options)')
    .version(packageVersion(), '--version', 'print the version')
    .exitOverride();

  if (isPlugin) root.configureHelp({ commandUsage: pluginUsage });
  for (const [heading, commands] of GROUPS) {
    root.commandsGroup(heading);
    for (const addCommand of commands) addCommand(root);
  }
  return root.helpCommand(true);
}

function pluginUsage(command: Command): string {
  return `kubectl ${new Help().commandUsage(command)}`;
}
