import { UsageError } from '../util/usage-error.js';
import type { Values } from './values-schema.js';

// The chart has the same rules in templates/_helpers.tpl.

export interface TcpPort {
  /** The port that clients connect to. */
  readonly port: number;
  /** The port that HAProxy listens on. */
  readonly podPort: number;
  /** NAMESPACE/NAME:PORT. */
  readonly target: string;
}

/** The default ports of HAProxy and its sidecar. */
const POD_PORTS = [8080, 8081, 8404, 8443];

/**
 * The entries of the value `tcp`. HAProxy is not root, so a port below 1024 leads to another one in the Pod, as does a
 * port that the Pod already uses. Throws UsageError.
 */
export function tcpPorts({ tcp, haproxy, watchNamespaces }: Values): TcpPort[] {
  const used = new Set([8081]);
  return Object.entries(tcp)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, target]) => {
      const port = Number(key);
      const isMoved = !haproxy.hostNetwork && (port < 1024 || POD_PORTS.includes(port));
      const podPort = isMoved ? port + 10_000 : port;
      if (port === 80 || port === 443 || port > 65_535 || used.has(podPort))
        throw new UsageError(`tcp.${key} needs a port that is already in use or above 65535; choose another`);
      used.add(podPort);
      const [namespace = ''] = target.split('/');
      if (watchNamespaces.length > 0 && !watchNamespaces.includes(namespace))
        throw new UsageError(
          `tcp.${key} is in the namespace ${namespace}, which is not watched: add it to watchNamespaces`,
        );
      return { port, podPort, target };
    });
}
