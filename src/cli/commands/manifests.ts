import { type Command, InvalidArgumentError } from 'commander';
import { objectName } from '../arguments.js';
import { withConfig } from '../options.js';
import { packageVersion } from '../package-root.js';

export function addManifestsCommand(root: Command): void {
  withConfig(root.command('manifests'))
    .description(
      'Print what `kubectl apply -f -` installs in a cluster, or with --uninstall what `kubectl delete -f -` removes.',
    )
    .option(
      '--namespace <name>',
      'namespace of its own, which is made, and deleted with everything in it',
      'rendergate',
    )
    .option('--image <image>', 'image of rendergate (deploy/Dockerfile)', image, `rendergate:${packageVersion()}`)
    .option('--replicas <count>', 'replicas of the webhook server', replicas, 2)
    .option('--haproxy-image <image>', 'image of HAProxy, of the version that checks', image, 'haproxy:2.6-bookworm')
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
