#!/usr/bin/env node
import { Command, CommanderError } from 'commander';
import { endAtSignals } from '../server/shutdown.js';
import { addCheckerCommand } from './commands/checker.js';
import { addConfigCommand } from './commands/config.js';
import { addDemoCommand } from './commands/demo.js';
import { addExplainCommand } from './commands/explain.js';
import { addFollowCommand } from './commands/follow.js';
import { addManifestsCommand } from './commands/manifests.js';
import { addRenderCommand } from './commands/render.js';
import { addReviewCommand } from './commands/review.js';
import { addServeCommand } from './commands/serve.js';
import { reportFailure } from './failure.js';
import { UsageError } from '../util/usage-error.js';
import { packageVersion } from '../util/package-root.js';

/** Exit codes: 0 done or allowed, 1 denied or a fault in the input, 2 misused or not judged. */
const MISUSED = 2;

function program(): Command {
  const root = new Command('rendergate')
    .description('Reviews changes to Kubernetes objects against the load-balancer configuration that they would give.')
    .showHelpAfterError('(add --help for the options)')
    .version(packageVersion(), '--version')
    .exitOverride();

  addServeCommand(root);
  addCheckerCommand(root);
  addFollowCommand(root);
  addReviewCommand(root);
  addRenderCommand(root);
  addExplainCommand(root);
  addConfigCommand(root);
  addManifestsCommand(root);
  addDemoCommand(root);
  return root;
}

async function main(): Promise<void> {
  if (process.pid === 1) endAtSignals();
  try {
    await program().parseAsync();
  } catch (error) {
    // Help and version end here too, with code 0; a wrong option has been explained already.
    if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : MISUSED;
    else process.exitCode = reportFailure(error, error instanceof UsageError ? MISUSED : 1);
  }
}

await main();
