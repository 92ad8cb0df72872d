import { type Command, InvalidArgumentError } from 'commander';
import { objectName } from '../arguments.js';
import { withConfig } from '../options.js';

export function addManifestsCommand(root: Command): void {
  withConfig(root.command('manifests'))
    .description(
      'Print what `kubectl apply -f -` installs in a cluster, or with --uninstall what `kubectl delete -f -` removes.',
    )
    .option(
      '-f, --values <file>',
      'values of the Helm chart; repeatable, - reads stdin, flags take precedence',
      (file: string, earlier: string[] = []) => [...earlier, file],
    )
    .option('-n, --namespace <name>', 'namespace to create; uninstalling deletes it with its contents', 'rendergate')
    .option('--existing-namespace', 'do not create, label or delete the namespace')
    .option(
      '--fullname <name>',
      'name of the cluster-scoped objects (default: rendergate, in another namespace rendergate-NAMESPACE)',
      objectName,
    )
    .option('--image <image>', 'image of rendergate, built from deploy/Dockerfile', image)
    .option('--replicas <count>', 'replicas of the webhook server (default: 2)', replicas)
    .option('--haproxy-image <image>', 'image of HAProxy (default: the image of rendergate)', image)
    .option('--render-config <name>', 'the server follows this RenderConfig instead of the files', objectName)
    .option('--uninstall', 'print the removal', false)
    .action(async (options) => (await import('../manifests.js')).printManifests(options));
}

function replicas(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1 || value > 100)
    throw new InvalidArgumentError('Give a whole number from 1 to 100.');
  return value;
}

function image(text: string): string {
  if (!/^[A-Za-z0-9][\w./:@-]*$/.test(text))
    throw new InvalidArgumentError('Give an image such as example.com/name:tag.');
  return text;
}
