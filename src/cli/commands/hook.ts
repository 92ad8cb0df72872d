import type { Command } from 'commander';
import type { HookOptions } from '../../tools/hook/hook.js';
import { longSeconds } from '../arguments.js';
import { examples } from '../examples.js';

const EXAMPLES = examples(['Check a configuration within a minute', 'hook --timeout 1m -- config --check --quiet']);

export function addHookCommand(root: Command): void {
  root
    .command('hook')
    .summary("Run a command as one of the chart's hooks")
    .description(
      'Run another command of rendergate with a deadline. The exit code is that of the command, or 2 if it has not ended by itself.',
    )
    .argument('<command...>', 'the command and its options, after --')
    .option('--timeout <duration>', 'how long the command may run, such as 90s or 5m', longSeconds, 240)
    .option('--one-line', "print the result in one line, and write the whole output to the container's termination log")
    .option('--namespace <name>', "the Pod's namespace, for the kubectl command in that line", 'rendergate')
    .option('--advice <text>', 'what to print after a failure')
    .addHelpText('after', EXAMPLES)
    .action(async (command: string[], options: HookOptions) =>
      (await import('../../tools/hook/hook.js')).runHook(command, options),
    );
}
