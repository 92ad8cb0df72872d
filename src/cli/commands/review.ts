import { type Command, Option } from 'commander';
import { repeatable, withInputs } from '../input-options.js';

export function addReviewCommand(root: Command): void {
  withInputs(root.command('review'), 'strict')
    .description(
      'Review manifests as the webhook would, without a cluster. Exit code 0 allowed, 1 denied, 2 not judged or misused.',
    )
    .requiredOption(
      '-f, --filename <path>',
      'file or directory to review, or - for stdin; repeatable, and may overlap with --resources',
      repeatable,
    )
    .addOption(
      new Option('--operation <operation>', 'operation to review; CREATE and UPDATE are equivalent')
        .choices(['CREATE', 'UPDATE', 'DELETE'])
        .default('UPDATE'),
    )
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json', 'diff']).default('text'))
    .action(async (options) => (await import('../offline/review.js')).review(options));
}
