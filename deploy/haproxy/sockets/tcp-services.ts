import type { Target } from '../backend/model.js';
import { isMapping, isPort } from '../common/fields.js';
import { type ExtraContext, invalidSetting } from '../common/settings.js';
import { boundPorts } from './ports.js';

export const TCP_PROFILE = 'profile-tcp';

/** NAMESPACE/NAME:PORT, and then the two optional PROXY fields of ingress-nginx. */
const TARGET = /^([a-z0-9-]{1,63})\/([a-z0-9-]{1,63}):([a-z0-9-]{1,63})(?::(PROXY)?(?::(PROXY)?)?)?$/;

export interface TcpService {
  /** The port that HAProxy listens on. */
  port: number;
  target: Target;
  /** PORT_NAMESPACE_NAME after a prefix that no other backend has. */
  backend: string;
  acceptsProxy: boolean;
  sendsProxy: boolean;
}

/** Validates extraContext.tcpServices. */
export function tcpServices(extraContext: ExtraContext): TcpService[] {
  const given: unknown = extraContext.tcpServices ?? {};
  if (!isMapping(given))
    throw invalidSetting('tcpServices', given, 'give a mapping such as { "5432": db/postgres:5432 }');
  const entries = Object.entries(given).filter(([, value]) => value !== null);
  const taken = entries.length > 0 ? boundPorts(extraContext) : undefined;
  return entries.map(([key, value]) => {
    const [field, port] = [`tcpServices["${key}"]`, Number(key)];
    if (!isPort(port) || String(port) !== key) {
      throw invalidSetting(field, value, 'use a port from 1 to 65535 as its key');
    }
    if (taken?.has(port)) {
      throw invalidSetting(field, value, `HAProxy uses port ${port} for Ingresses or its status, so choose another`);
    }
    const [, namespace, service, named, accepts, sends] = TARGET.exec(typeof value === 'string' ? value : '') ?? [];
    if (!namespace || !service || !named) {
      throw invalidSetting(field, value, 'give a Service and its port as NAMESPACE/NAME:PORT');
    }
    return {
      port,
      target: { namespace, service, port: /^\d+$/.test(named) ? Number(named) : named },
      backend: `port:${port}_${namespace}_${service}`,
      acceptsProxy: accepts !== undefined,
      sendsProxy: sends !== undefined,
    };
  });
}
