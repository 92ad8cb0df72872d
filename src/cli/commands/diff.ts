import { type Command, InvalidArgumentError, Option } from 'commander';
import { IMPACT_TYPES } from '../../render/protocol/traffic.js';
import type { DiffOptions } from '../../tools/diff/diff.js';
import type { FailOn } from '../../tools/diff/report.js';
import { examples } from '../examples.js';
import { repeatable, withGateways, withInputs } from '../input-options.js';

const EXAMPLES = examples(
  ['Compare a branch with a checkout of its target', 'diff ../target/apps apps --ingress-class haproxy'],
  ['Write a comment for a pull request', 'diff old.yaml new.yaml --resources platform/ --output markdown'],
  ['Fail if a route loses TLS or an access rule', 'diff old/ new/ --fail-on tls-removed,access-removed'],
);

const FAIL_ON: readonly FailOn[] = [...IMPACT_TYPES, 'unseen', 'any', 'reload'];

function failOn(value: string, previous: readonly FailOn[]): readonly FailOn[] {
  const added = value.split(',').map((word) => {
    const type = FAIL_ON.find((known) => known === word.trim());
    if (type === undefined) throw new InvalidArgumentError(`Allowed choices are ${FAIL_ON.join(', ')}.`);
    return type;
  });
  return [...previous, ...added];
}

export function addDiffCommand(root: Command): void {
  const resources = new Option('--resources <path>', 'file or directory with objects that both trees share; repeatable')
    .argParser(repeatable)
    .default([], 'none');
  withGateways(withInputs(root.command('diff'), 'strict', resources))
    .summary('Show what a change to manifests does to traffic')
    .description(
      'Compare two trees of manifests without a cluster: the verdict on the new one, the routes that change, and whether HAProxy would reload. Exit codes: 0 allowed, 1 denied or selected by --fail-on, 2 not judged or usage error.',
    )
    .argument('<old>', 'file or directory before the change, or - for stdin')
    .argument('<new>', 'file or directory after the change, or - for stdin')
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json', 'markdown']).default('text'))
    .addOption(
      new Option(
        '--fail-on <types>',
        `exit with 1 for these impacts, separated by commas: ${IMPACT_TYPES.join(', ')}, unseen; any for all of them; reload for a reload; repeatable`,
      )
        .argParser(failOn)
        .default([], 'none'),
    )
    .addHelpText('after', EXAMPLES)
    .action(async (oldPath: string, newPath: string, options: DiffOptions) =>
      (await import('../../tools/diff/diff.js')).diff(oldPath, newPath, options),
    );
}
