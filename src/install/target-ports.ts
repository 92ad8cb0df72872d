// The value `targetPorts` of the Services. The chart does the same in templates/_ports.tpl.
import type { RenderConfig } from '../config/render-config.js';
import { valueAt } from '../config/schema/schema-issues.js';
import { UsageError } from '../util/usage-error.js';
import { offloadedPort } from './haproxy-ports.js';
import { HAPROXY_PORTS } from './ports.js';
import { acceptsProxyProtocol } from './proxy-annotations.js';
import { REFUSALS } from './refusals.js';
import type { Values } from './values-schema.js';

type HttpsTarget = Values['service']['targetPorts']['https'];

/** The target of a Service's port 443. With a number as the target, a new port needs no new Pods. Throws UsageError. */
export function httpsTargetPort(target: HttpsTarget, config: RenderConfig): string | number {
  if (target !== 'offloaded') return target;
  const port = offloadedPort(config);
  if (port === undefined) throw new UsageError(REFUSALS.noOffloadedPort());
  return port;
}

/** The setting that opens the port, if a Service leads to it. */
export function offloadedContext(values: Values): object {
  return leadsTo('offloaded', values) ? { bind: { offloaded: [`*:${HAPROXY_PORTS.offloaded}`] } } : {};
}

/** On the HTTP port, only a PROXY header or a trusted proxy can say that a request was HTTPS. */
export function redirectLoopWarnings(config: RenderConfig, values: Values): string[] {
  const trustedProxies = [valueAt(config.extraContext, ['trustedProxies']) ?? []].flat();
  const knowsScheme = acceptsProxyProtocol(config) || trustedProxies.length > 0;
  const ofClass = Object.values(values.extraIngressClasses).some(({ service }) => service.targetPorts.https === 'http');
  return (leadsTo('http', values) || ofClass) && !knowsScheme ? [REFUSALS.redirectLoop()] : [];
}

function leadsTo(target: HttpsTarget, { service }: Values): boolean {
  const services = service.internal.enabled ? [service, service.internal] : [service];
  return services.some(({ targetPorts }) => targetPorts.https === target);
}
