import { type Command, Option } from 'commander';
import { CREDENTIALS_FOLDER } from '../install/read-urls.js';
import { apiSeconds, port } from './arguments.js';
import { SHIPPED_CONFIG } from '../util/package-root.js';

export const KUBECONFIG = new Option('--kubeconfig <file>', 'follow the cluster of this kubeconfig');
export const CONTEXT = new Option('--context <name>', 'context of the kubeconfig');
export const API_TIMEOUT = new Option(
  '--api-timeout <seconds>',
  'the API server is asked again when it has said nothing for so long; a watch when for five times so long',
)
  .argParser(apiSeconds)
  .default(30);
export const HOST = new Option('--host <address>', 'address to listen on (default: all, of IPv4 and IPv6)');
export const HEALTH_PORT = new Option(
  '--health-port <port>',
  'plain port of /livez, /readyz and /metrics; 0 takes a free one',
)
  .argParser(port)
  .default(8081);
export const LOG_LEVEL = new Option('--log-level <level>', 'lowest level that is logged')
  .choices(['debug', 'info', 'warn', 'error'])
  .default('info');

export function withConfig(command: Command): Command {
  return command.option('--config <path>', 'RenderConfig: a file, or a folder with rendergate.yaml', SHIPPED_CONFIG);
}

export function withCredentials(command: Command): Command {
  return command.option(
    '--credentials <dir>',
    'folder of the files that spec.http.origins names: a mounted Secret',
    CREDENTIALS_FOLDER,
  );
}

export function withReload(command: Command): Command {
  return command
    .option(
      '--reload-socket <path>',
      'master socket of a HAProxy (haproxy -W -S PATH) that is reloaded after each change',
    )
    .option(
      '--reload-command <words>',
      'command that is run instead, its words separated by spaces; no shell sees them',
    );
}
