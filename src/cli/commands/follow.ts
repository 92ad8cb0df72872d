import type { Command } from 'commander';
import { API_TIMEOUT, CONTEXT, HEALTH_PORT, HOST, KUBECONFIG, LOG_LEVEL, withReload } from '../options.js';

export function addFollowCommand(root: Command): void {
  withReload(root.command('follow'))
    .description('Beside a HAProxy: keep its directory at the configuration that `serve --publish-secret` publishes.')
    .option('--kube', 'the default: the kubeconfig that kubectl would take, or the own service account')
    .addOption(KUBECONFIG)
    .addOption(CONTEXT)
    .addOption(API_TIMEOUT)
    .option(
      '--namespace <name>',
      'namespace of the Secret, rendergate-published in an installation (default: from the service account, else rendergate)',
    )
    .option('--secret <name>', 'name of the Secret', 'rendergate-published')
    .requiredOption('--output <dir>', 'where the configuration is kept (DIR/current)')
    .option('--once', 'end with code 0 when the first configuration is there, for an init container', false)
    .addOption(HOST)
    .addOption(HEALTH_PORT)
    .addOption(LOG_LEVEL)
    .action(async (options) => (await import('../../app/follow.js')).follow(options));
}
