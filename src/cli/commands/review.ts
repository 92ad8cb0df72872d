import { type Command, Option } from 'commander';
import { withInputs } from '../input-options.js';

export function addReviewCommand(root: Command): void {
  withInputs(root.command('review'))
    .description(
      'Review changes offline: the same verdict as the webhook. Exit code 0 allowed, 1 denied, 2 not judged or misused.',
    )
    .requiredOption(
      '-f, --filename <path>',
      'file or folder with the changed objects, which may lie in --resources already; - reads stdin',
    )
    .addOption(
      new Option('--operation <operation>', 'what happens to them; CREATE and UPDATE are judged alike')
        .choices(['CREATE', 'UPDATE', 'DELETE'])
        .default('UPDATE'),
    )
    .addOption(new Option('--output <format>', 'how to print').choices(['text', 'json', 'diff']).default('text'))
    .action(async (options) => (await import('../review.js')).review(options));
}
