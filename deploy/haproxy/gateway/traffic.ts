// Declares the listeners and faults of a Gateway, for traffic impacts and `explain --url`.
import type { TrafficFailure } from 'rendergate';
import { declareFault, gatewayEntryPoint } from '../common/traffic.js';
import { isValid } from './listeners.js';
import type { GatewayInstance, ListenerSpec, Problem, SocketSpec } from './types.js';

/** @param problems Why the whole Gateway is not served. */
export function declareGateway(
  { traffic, renderSubject: { namespace, name } }: GatewayInstance,
  listeners: ListenerSpec[],
  sockets: SocketSpec[],
  problems: Problem[],
): void {
  for (const { field, message } of problems) if (field) declareFault(traffic, message, { field });
  const served = problems.length > 0 ? [] : listeners.filter(isValid);
  listeners.forEach((listener, index) => {
    const { id, port, hostname: host = '*', rejected, unresolved } = listener;
    const field = `spec.listeners[${index}]`;
    const own = [...(rejected ? [rejected] : []), ...unresolved];
    const open = served.find((other) => other.port === port);
    // A listener that is not served keeps its hosts while another one holds the port open.
    const cause = (problems[0] ?? own[0])?.message ?? 'the listener is not served';
    const failure: TrafficFailure | undefined = served.includes(listener) ? undefined : { status: open && 404, cause };
    const validation = sockets.find((socket) => socket.port === port)?.tls?.validation;
    traffic.listener({
      ...{ entryPoint: gatewayEntryPoint(namespace, name, port), host, table: id, port, field, failure },
      scheme: (open ?? listener).protocol === 'HTTPS' ? 'https' : 'http',
      rank: `${failure ? 1 : 0} ${String(index).padStart(2, '0')}`,
      access: validation && !validation.isOptional ? [{ type: 'client certificate' }] : undefined,
    });
    for (const problem of isValid(listener) ? [] : own) {
      if (!problem.field) continue;
      const path = problem.field.startsWith('spec.') ? problem.field : `${field}.${problem.field}`;
      declareFault(traffic, problem.message, { field: path, scope: field });
    }
  });
}
