import { publishClientCertificate } from '../backend-tls/client-certificate.js';
import { objectKey, warn } from '../common/instance.js';
import { claimAddresses } from './addresses.js';
import { checkAnnotations } from './annotations.js';
import { servedGatewayClass } from './class.js';
import { limitGatewaySize } from './limits.js';
import { readListeners } from './listeners.js';
import { claimPort } from './ports.js';
import { isSupported, terminatesTls } from './protocols.js';
import { readInfrastructure } from './service-metadata.js';
import { readSocketTls } from './tls.js';
import type { GatewayInstance, GatewaySpec, ListenerSpec, SocketSpec } from './types.js';
import { warnAboutUnknownFields } from './unknown-fields.js';

/** Validates a Gateway of this controller, then publishes it with its claims to ports, addresses and certificates. */
export function publishGatewaySpec(instance: GatewayInstance): void {
  const gatewayClass = servedGatewayClass(instance);
  if (!gatewayClass) return;
  const listeners = readListeners(instance);
  const sockets = readSockets(instance, listeners);
  limitGatewaySize(instance, listeners, sockets);
  publishClientCertificate(instance);
  for (const socket of sockets) claimPort(instance, socket);
  const { addresses, problem: addressProblem } = claimAddresses(instance);
  const { metadata, problem: infrastructureProblem } = readInfrastructure(instance);
  warnAboutIgnoredFields(instance);
  warnAboutUnknownFields(instance);
  const restriction = checkAnnotations(instance, 'Gateway', 'its ports are closed');
  const accessProblem = restriction && { reason: 'Invalid', message: `${restriction.field}: ${restriction.message}` };

  const rejected = gatewayClass.spec?.parametersRef
    ? {
        reason: 'InvalidParameters',
        message: `GatewayClass ${gatewayClass.metadata.name} is not accepted; remove its spec.parametersRef`,
      }
    : (accessProblem ?? infrastructureProblem ?? addressProblem);
  const spec: GatewaySpec = { listeners, sockets, addresses, metadata, ...(rejected && { rejected }) };
  instance.shared.publish('gateway', objectKey(instance), spec);
}

/** An invalid listener keeps its port, so that a missing Secret does not change the Service or release its address. */
function readSockets(instance: GatewayInstance, listeners: ListenerSpec[]): SocketSpec[] {
  const names = new Map(listeners.filter(isSupported).map(({ port, socket }) => [port, socket]));
  return [...names]
    .sort(([a], [b]) => a - b)
    .map(([port, name]) => {
      const secure = listeners.filter((listener) => listener.port === port && terminatesTls(listener));
      return secure.length > 0 ? { name, port, tls: readSocketTls(instance, port, secure) } : { name, port };
    });
}

function warnAboutIgnoredFields(instance: GatewayInstance): void {
  const { allowedListeners, defaultScope } = instance.item.spec ?? {};
  const isSet = {
    'spec.allowedListeners': (allowedListeners?.namespaces?.from ?? 'None') !== 'None',
    'spec.defaultScope': (defaultScope ?? 'None') !== 'None',
  };
  for (const [field, ignored] of Object.entries(isSet)) {
    if (ignored) warn(instance, 'FieldIgnored', `${field} is not supported and has no effect`);
  }
}
