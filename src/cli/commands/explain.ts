import { type Command, Option } from 'commander';
import { withInputs } from '../input-options.js';

export function addExplainCommand(root: Command): void {
  withInputs(root.command('explain'), 'warn')
    .description('Show which templates read an object, what they rendered for it, and which objects it conflicts with.')
    .argument('<object>', 'ALIAS/NAMESPACE/NAME, such as ingresses/shop/web, or ALIAS/NAME')
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .action(async (object, options) => (await import('../offline/explain.js')).explain(object, options));
}
