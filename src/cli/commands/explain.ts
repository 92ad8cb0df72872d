import { type Command, Option } from 'commander';
import type { ExplainOptions } from '../../tools/explain.js';
import { examples } from '../examples.js';
import { withGateways, withInputs } from '../input-options.js';

const EXAMPLES = examples(
  ['Explain the Ingress "web" in the namespace "shop"', 'explain ingresses/shop/web --resources manifests/'],
  ['Explain an HTTPRoute whose Gateway is not in the manifests', 'explain httproutes/shop/web --gateway infra/public'],
);

export function addExplainCommand(root: Command): void {
  withGateways(withInputs(root.command('explain'), 'warn'))
    .summary('Show how an object affects the configuration')
    .description('Show which templates read an object, what they rendered for it, and which objects it conflicts with.')
    .argument('<object>', 'ALIAS/NAMESPACE/NAME, such as ingresses/shop/web, or ALIAS/NAME')
    .addOption(new Option('--output <format>', 'output format').choices(['text', 'json']).default('text'))
    .addHelpText('after', EXAMPLES)
    .action(async (object: string, options: ExplainOptions) =>
      (await import('../../tools/explain.js')).explain(object, options),
    );
}
