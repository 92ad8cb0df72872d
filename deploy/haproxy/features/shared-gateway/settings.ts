import { listOf } from '../../common/fields.js';
import type { ExtraContext } from '../../common/settings.js';

/** The public ports of the Ingresses, by scheme. */
export const SHARED_PORTS = { http: 80, https: 443 } as const;

type ObjectName = { namespace: string; name: string };

/** The Gateway that the operator has named. It need not exist. */
export function sharedGatewayOf({ sharedGateway }: ExtraContext): ObjectName | undefined {
  const [namespace, name] = (sharedGateway ?? '').split('/');
  return namespace && name ? { namespace, name } : undefined;
}

export function isSharedGateway({ sharedGateway }: ExtraContext, { namespace, name }: ObjectName): boolean {
  return sharedGateway === `${namespace}/${name}`;
}

/** Whether the ports of the Ingresses can serve a listener. A load balancer can end TLS before the HTTPS port. */
export function fitsSharedPorts({ bind, proxyProtocol }: ExtraContext, port: number, protocol: string): boolean {
  if (port === SHARED_PORTS.http) return protocol === 'HTTP';
  if (port !== SHARED_PORTS.https) return false;
  const mayBeOffloaded = listOf(bind?.offloaded).length > 0 || proxyProtocol?.enabled === true;
  return protocol === 'HTTPS' || (protocol === 'HTTP' && mayBeOffloaded);
}
