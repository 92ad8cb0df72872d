import { classContext } from '../../common/extra-classes.js';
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

/** The settings of the Ingresses whose address the Gateway has. Undefined if it has its own. */
export function sharedContextOf(extraContext: ExtraContext, { namespace, name }: ObjectName): ExtraContext | undefined {
  const key = `${namespace}/${name}`;
  if (extraContext.sharedGateway === key) return extraContext;
  const [extraClass] =
    Object.entries(extraContext.extraIngressClasses ?? {}).find(([, one]) => one.sharedGateway === key) ?? [];
  return extraClass === undefined ? undefined : classContext(extraContext, extraClass);
}

export function isSharedGateway(extraContext: ExtraContext, gateway: ObjectName): boolean {
  return sharedContextOf(extraContext, gateway) !== undefined;
}

/** Whether a load balancer can end TLS, and send plain HTTP that the port marks as HTTPS. */
export function mayBeOffloaded({ bind, proxyProtocol }: ExtraContext): boolean {
  return listOf(bind?.offloaded).length > 0 || proxyProtocol?.enabled === true;
}

/** The same for a load balancer that marks it with X-Forwarded-Proto. */
export function trustsForwardedScheme({ trustedProxies }: ExtraContext): boolean {
  return listOf(trustedProxies).length > 0;
}

/** Whether the ports of the Ingresses can serve a listener. */
export function fitsSharedPorts(extraContext: ExtraContext, port: number, protocol: string): boolean {
  if (port === SHARED_PORTS.http) return protocol === 'HTTP';
  if (port !== SHARED_PORTS.https) return false;
  if (protocol === 'HTTP') return mayBeOffloaded(extraContext) || trustsForwardedScheme(extraContext);
  return protocol === 'HTTPS';
}
