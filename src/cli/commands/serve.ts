import { type Command, Option } from 'commander';
import { dnsLabel, leaseSeconds, objectName, objectPlace, port, seconds } from '../arguments.js';
import {
  API_TIMEOUT,
  CONTEXT,
  HEALTH_PORT,
  HOST,
  KUBECONFIG,
  LOG_LEVEL,
  withConfig,
  withCredentials,
  withReload,
} from '../options.js';

export function addServeCommand(root: Command): void {
  withReload(withCredentials(withConfig(root.command('serve'))))
    .addOption(
      new Option('--render-config <name>', 'follow this RenderConfig in the own namespace instead of a file')
        .argParser(objectName)
        .conflicts(['config', 'resources']),
    )
    .option('--resources <path>', 'folder of manifests that stands for the cluster (default: ".")')
    .option('--kube', 'follow a real cluster: the kubeconfig that kubectl would take, or the own service account')
    .addOption(KUBECONFIG)
    .addOption(CONTEXT)
    .addOption(API_TIMEOUT)
    .option(
      '--namespace <name>',
      'namespace of this Pod (default: from its service account, else rendergate)',
      dnsLabel,
    )
    .option('--service <name>', 'Service of the replicas: a cold one is not Ready while a sibling validates', dnsLabel)
    .description('Serve the webhook over HTTPS and keep the output directory up to date.')
    .option('--output <dir>', 'where accepted configurations are published (DIR/current)', '.rendergate/output')
    .option(
      '--leader-elect',
      'one of several replicas: only the one that holds the Lease "rendergate" publishes',
      false,
    )
    .option(
      '--lease-duration <seconds>',
      'time after which another replica takes the place of a leader that has vanished',
      leaseSeconds,
      15,
    )
    .option(
      '--tls-secret <name>',
      'keep the certificate in this Secret, and its CA in the webhook registration (needs --service)',
    )
    .option(
      '--webhook-configuration <name>',
      'write the rules of this ValidatingWebhookConfiguration once a replica can answer (default with --tls-secret: rendergate)',
      objectName,
    )
    .option(
      '--tls-propagation <seconds>',
      'time after which every API server knows a new CA of it, and its certificate may be used',
      seconds,
      300,
    )
    .option(
      '--checker-socket <path>',
      'let `rendergate checker` at this Unix socket check, not a child of this process',
    )
    .option(
      '--publish-secret <[namespace/]name>',
      'publish to this Secret too, for `rendergate follow` beside each HAProxy (default namespace: the own)',
      objectPlace,
    )
    .addOption(
      new Option(
        '--followers <[namespace/]name>',
        'Service over the health ports of `rendergate follow`: each is asked whether its HAProxy runs what is published',
      )
        .argParser(objectPlace)
        .conflicts(['reloadSocket', 'reloadCommand']),
    )
    .addOption(HOST)
    .option('--port <port>', 'HTTPS port; 0 takes a free one', port, 8443)
    .addOption(HEALTH_PORT)
    .option('--certs <dir>', 'where a development certificate is generated and kept', 'certs')
    .option('--tls-cert <file>', 'certificate chain to serve instead (PEM)')
    .option('--tls-key <file>', 'its key (PEM)')
    .option(
      '--tls-ca <file>',
      "its CA, by which replicas verify each other (PEM; default: ca.crt beside it if there, else the system's)",
    )
    .option('--client-ca <file>', 'reviews only for callers with a client certificate of these CAs (PEM)')
    .option('--client-name <names...>', 'and only for these common names of it')
    .option('--propagation <seconds>', 'how long to serve on after SIGTERM, while readiness fails already', seconds, 0)
    .addOption(LOG_LEVEL)
    .action(async (options) => (await import('../../app/serve.js')).serve(options));
}
