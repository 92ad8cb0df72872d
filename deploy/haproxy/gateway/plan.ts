import { shareClientIdentity } from '../backend-tls/client-certificate.js';
import { isName } from '../common/fields.js';
import { objectKey, warn } from '../common/instance.js';
import { grantAddresses } from './addresses.js';
import { isValid } from './listeners.js';
import { podPortOf } from './ports.js';
import { publishSocket } from './publish-socket.js';
import { keepService, serviceName, serviceOf, withoutTakenAddresses } from './service.js';
import { readInfrastructure } from './service-metadata.js';
import { gatewaySettings } from './settings.js';
import { gatewayStatus } from './status.js';
import { declareGateway } from './traffic.js';
import type { GatewayInstance, GatewaySpec, Listener, ListenerSpec, Problem, Socket } from './types.js';

/** Applies the outcome of a Gateway's claims. Each reader gets its own cell, so a new address or certificate runs no route. */
export function publishGatewayPlan(instance: GatewayInstance): void {
  const { shared, extraContext } = instance;
  const key = objectKey(instance);
  const spec = shared.select('routing', 'gateway', key);
  if (!spec) {
    if (serviceOf(instance) && lacksClass(instance)) keepService(instance, readInfrastructure(instance).metadata);
    return;
  }
  const { listeners, sockets } = assignPorts(instance, spec);
  const { granted, unusable } = withoutTakenAddresses(instance, grantAddresses(instance, spec.addresses));
  // A Gateway that gets none of its addresses must not be exposed at another one.
  const isServed = !spec.rejected && (unusable.length === 0 || unusable.length < spec.addresses.length);
  const planned = listeners.map((listener) => planListener(listener, isServed));
  declareGateway(instance, listeners, sockets, isServed ? [] : spec.rejected ? [spec.rejected] : unusable);
  shared.publish('plan', key, { listeners: planned });
  shareClientIdentity(instance);
  shared.publish('status', key, gatewayStatus(instance, { ...spec, listeners }, unusable, isServed));
  for (const socket of sockets) publishSocket(instance, socket, planned);
  // An existing Service stays, because deleting it would release its address.
  if (gatewaySettings(extraContext).hasServices && sockets.length > 0 && (isServed || serviceOf(instance))) {
    const ports = sockets.map(({ port, podPort }) => ({ port, podPort }));
    shared.publish('service', key, { name: serviceName(instance), ...spec.metadata, ports, addresses: granted });
  } else {
    keepService(instance, spec.metadata);
  }

  warnAbout(instance, 'not accepted: ', [spec.rejected]);
  warnAbout(instance, isServed ? '' : 'not served: ', unusable);
  for (const { name, unresolved, rejected } of listeners) {
    warnAbout(instance, `listener ${name}: `, [...unresolved, rejected]);
  }
}

/** The class may be quarantined, misspelled or about to be recreated. A class of another controller ends the Service. */
function lacksClass({ item, resources }: GatewayInstance): boolean {
  const name = item.spec?.gatewayClassName;
  return !isName(name) || !resources.gatewayclasses.find('', name);
}

function assignPorts(instance: GatewayInstance, spec: GatewaySpec): { listeners: ListenerSpec[]; sockets: Socket[] } {
  let { listeners } = spec;
  const sockets: Socket[] = [];
  for (const socket of spec.sockets) {
    const result = podPortOf(instance, socket);
    if (typeof result === 'number') sockets.push({ ...socket, podPort: result });
    else listeners = listeners.map((one) => (one.port === socket.port ? { rejected: result, ...one } : one));
  }
  return { listeners, sockets };
}

function planListener(listener: ListenerSpec, isServed: boolean): Listener {
  const { name, id, socket, port, protocol, hostname, kinds, namespaces, passthrough } = listener;
  const programmed = isServed && isValid(listener);
  const optional = { ...(hostname && { hostname }), ...(passthrough && { passthrough }) };
  return { name, id, socket, port, protocol, ...optional, kinds, programmed, namespaces };
}

function warnAbout(instance: GatewayInstance, prefix: string, problems: (Problem | undefined)[]): void {
  for (const problem of problems) if (problem) warn(instance, problem.reason, prefix + problem.message);
}
