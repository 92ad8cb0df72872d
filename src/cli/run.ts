import { basename } from 'node:path';
import { CommanderError } from 'commander';
import { reportFailure } from '../tools/failure.js';
import { UsageError } from '../util/usage-error.js';
import { COMPLETE, completionsOf } from './commands/completion.js';
import { program } from './program.js';

/** Exit codes: 0 done or allowed, 1 denied or a fault in the input, 2 misused or not judged. */
const MISUSED = 2;

/** Runs the command that `args` name. It reports errors on stderr and sets `process.exitCode`. */
export async function runCommand(args: readonly string[]): Promise<void> {
  const isForKubectl = basename(process.argv[1] ?? '') === 'kubectl_complete-rendergate';
  if (isForKubectl || args[0] === COMPLETE) {
    const found = completionsOf(program(), isForKubectl ? args : args.slice(1));
    return void process.stdout.write(found.map((word) => `${word}\n`).join(''));
  }
  try {
    await program().parseAsync(args, { from: 'user' });
  } catch (error) {
    // Help and version end here too, with code 0; a wrong option has been explained already.
    if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : MISUSED;
    else process.exitCode = reportFailure(error, error instanceof UsageError ? MISUSED : 1);
  }
}
