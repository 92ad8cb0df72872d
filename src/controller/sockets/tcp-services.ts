import type { Target } from '../backend/model.js';
import { type ExtraContext, invalidSetting } from '../common/settings.js';
import { boundPorts } from './ports.js';

export const TCP_PROFILE = 'profile-tcp';

export interface TcpService {
  /** The port that HAProxy listens on. */
  port: number;
  target: Target;
  /** port-PORT:NAMESPACE_NAME. */
  backend: string;
  acceptsProxy: boolean;
  sendsProxy: boolean;
}

/** Throws for a port that is taken. */
export function tcpServices(extraContext: ExtraContext): TcpService[] {
  const entries = Object.entries(extraContext.tcpServices ?? {});
  const taken = entries.length > 0 ? boundPorts(extraContext) : undefined;
  return entries.map(([key, value]) => {
    const field = `tcpServices["${key}"]`;
    const port = Number(key);
    if (taken?.has(port)) {
      throw invalidSetting(field, value, `HAProxy uses port ${port} for Ingresses or its status, so choose another`);
    }
    const [namespace = '', service = '', named = '', accepts, sends] = value.split(/[/:]/);
    return {
      port,
      target: { namespace, service, port: /^\d+$/.test(named) ? Number(named) : named },
      backend: `port-${port}:${namespace}_${service}`,
      acceptsProxy: accepts === 'PROXY',
      sendsProxy: sends === 'PROXY',
    };
  });
}
