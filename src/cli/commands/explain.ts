import { type Command, Option } from 'commander';
import { withInputs } from '../input-options.js';

export function addExplainCommand(root: Command): void {
  withInputs(root.command('explain'))
    .description('Say who reads an object, what was written for it, and who has the keys that it contends for.')
    .argument('<object>', 'ALIAS/NAMESPACE/NAME, such as ingresses/shop/web, or ALIAS/NAME')
    .addOption(new Option('--output <format>', 'how to print').choices(['text', 'json']).default('text'))
    .action(async (object, options) => (await import('../explain.js')).explain(object, options));
}
