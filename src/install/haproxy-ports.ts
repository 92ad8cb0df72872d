import type { RenderConfig } from '../config/render-config.js';
import { valueAt } from '../config/schema/schema-issues.js';
import { HAPROXY_PORTS } from './ports.js';

/** The ports of the first bind addresses in extraContext (src/controller/render-config/settings-schema.yaml). */
export function listeningPorts({ extraContext }: RenderConfig): Readonly<Record<'http' | 'https' | 'status', number>> {
  return {
    http: portOf(valueAt(extraContext, ['bind', 'http', 0])) ?? HAPROXY_PORTS.http,
    https: portOf(valueAt(extraContext, ['bind', 'https', 0])) ?? HAPROXY_PORTS.https,
    status: portOf(valueAt(extraContext, ['status', 'bind'])) ?? HAPROXY_PORTS.status,
  };
}

/** The port on which plain HTTP counts as HTTPS, if there is one. */
export function offloadedPort({ extraContext }: RenderConfig): number | undefined {
  return portOf(valueAt(extraContext, ['bind', 'offloaded', 0]));
}

/** 8080 of `*:8080` or `:::8080`. */
export function portOf(address: unknown): number | undefined {
  const port = typeof address === 'string' ? Number(/:(\d{1,5})$/.exec(address)?.[1]) : Number.NaN;
  return Number.isInteger(port) ? port : undefined;
}
