import { isHttp, terminatesTls } from './protocols.js';
import type { GatewayInstance, ListenerKind, Socket } from './types.js';

/**
 * Publishes what the bind lines of a port need, if it has a programmed listener.
 * @param listeners Those of all ports.
 */
export function publishSocket(
  { shared }: GatewayInstance,
  { name, podPort, tls }: Socket,
  listeners: (ListenerKind & { programmed: boolean })[],
): void {
  const served = listeners.filter(({ socket, programmed }) => programmed && socket === name);
  if (!served.some(isHttp)) return;
  const options = ['name', name];
  if (tls && served.some(terminatesTls)) {
    options.push('ssl', 'crt-list', `crt-lists/${name}.txt`, 'alpn', 'h2,http/1.1');
    if (tls.strictSni) options.push('strict-sni');
  }
  const validation = tls?.validation ?? null;
  if (validation) {
    options.push('ca-file', validation.caFile, 'verify', validation.isOptional ? 'optional' : 'required');
    if (validation.isOptional) options.push('ca-ignore-err', 'all', 'crt-ignore-err', 'all');
    shared.publish('verifying-socket', name, true);
  }
  shared.publish('socket', name, { name, podPort, options, validation });
}
