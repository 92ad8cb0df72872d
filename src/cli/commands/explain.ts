import { type Command, Option } from 'commander';
import type { ExplainOptions } from '../../tools/explain/explain.js';
import { examples } from '../examples.js';
import { repeatable, withClusterByDefault, withGateways, withInputs, withKube } from '../input-options.js';

const EXAMPLES = examples(
  ['Explain what the current cluster does with a request', 'explain --url https://shop.example.com/cart --kube'],
  ['Explain the Ingress "web" in the namespace "shop"', 'explain ingress/web -n shop --resources manifests/'],
  [
    'Explain an HTTPRoute whose Gateway is not in the manifests',
    'explain httproute/web -n shop --gateway infra/public',
  ],
);

export function addExplainCommand(root: Command): void {
  const command = withGateways(withInputs(root.command('explain'), 'warn'))
    .summary('Show how a request is routed, or what an object renders')
    .description(
      'With --url, show which rule takes a request and how it is answered, without sending it. ' +
        'With an object, show which templates read it, what they rendered for it, and which objects it conflicts with.',
    )
    .argument('[object]', 'TYPE/NAME as in kubectl, such as ingress/web, or TYPE/NAMESPACE/NAME')
    .argument('[name]', 'name of the object, after only its type')
    .option('--url <url>', 'explain a request for this http or https URL')
    .option('--method <method>', 'method of the request (default: GET)')
    .option('--header <header>', "header of the request, as 'Name: value'; repeatable", repeatable)
    .option('--source <address>', 'IP address of the client, for allow and deny lists')
    .option('--insecure', 'for a client that accepts any certificate');
  withClusterByDefault(command);
  withKube(command, ['resources', 'gateway', 'gatewayClass'])
    .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'))
    .addHelpText('after', EXAMPLES)
    .action(async (object: string | undefined, name: string | undefined, options: ExplainOptions) =>
      (await import('../../tools/explain/explain.js')).explain(
        name === undefined ? object : `${object}/${name}`,
        options,
      ),
    );
}
