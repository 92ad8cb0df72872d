import type { Command } from 'commander';
import type { ManifestsOptions } from '../../tools/manifests.js';
import { examples } from '../examples.js';
import { matching, numberIn, objectName } from '../arguments.js';
import { repeatable } from '../input-options.js';
import { withConfig } from '../options.js';

const EXAMPLES = examples(
  ['Install', 'manifests --image example.com/rendergate:v1 | kubectl apply --server-side -f -'],
  ['Uninstall', 'manifests --uninstall | kubectl delete --ignore-not-found -f -'],
);

const replicas = numberIn('a whole number', 1, 100);
const image = matching(/^[A-Za-z0-9][\w./:@-]*$/, 'an image such as example.com/name:tag');

export function addManifestsCommand(root: Command): void {
  withConfig(root.command('manifests'))
    .summary('Print the install manifests')
    .description(
      'Print the Kubernetes manifests that install rendergate, and HAProxy if the configuration has a haproxy.cfg.',
    )
    .option('-f, --values <file>', 'Helm values file, or - for stdin; repeatable; flags take precedence', repeatable)
    .option('-n, --namespace <name>', 'namespace to install into', 'rendergate')
    .option('--existing-namespace', 'do not create or label the namespace')
    .option(
      '--fullname <name>',
      'name of the cluster-scoped objects (default: rendergate, or rendergate-NAMESPACE in another namespace)',
      objectName,
    )
    .option('--image <image>', 'rendergate image, built from deploy/Dockerfile', image)
    .option('--replicas <count>', 'number of webhook server replicas (default: 2)', replicas)
    .option('--haproxy-image <image>', 'HAProxy image (default: the rendergate image)', image)
    .option('--render-config <name>', 'make the server watch this RenderConfig object instead of files', objectName)
    .option('--gateway-class', 'include the GatewayClass, which needs the Gateway API CRDs')
    .option('--no-check', 'do not run the checker on the configuration that --values and --config describe')
    .option('--uninstall', 'print the objects to pass to `kubectl delete -f -`', false)
    .addHelpText('after', EXAMPLES)
    .action(async (options: ManifestsOptions) => (await import('../../tools/manifests.js')).printManifests(options));
}
