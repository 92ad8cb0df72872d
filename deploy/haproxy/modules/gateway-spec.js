/** @import { GatewaySpec, ListenerSpec, SocketSpec } from './gateway-types.js' */
/** @import { GatewayInstance } from './types.js' */
import { claimAddresses } from './gateway-addresses.js';
import { checkAnnotations } from './gateway-annotations.js';
import { servedGatewayClass } from './gateway-class.js';
import { limitGatewaySize } from './gateway-limits.js';
import { isHttp, readListeners } from './gateway-listeners.js';
import { claimPort } from './gateway-ports.js';
import { readInfrastructure } from './gateway-service.js';
import { readSocketTls } from './gateway-tls.js';
import { objectKey, warn } from './instance.js';

/**
 * Validates a Gateway of this controller, then publishes it with its claims to ports, addresses and certificates.
 * @param {GatewayInstance} instance
 */
export function publishGatewaySpec(instance) {
  const gatewayClass = servedGatewayClass(instance);
  if (!gatewayClass) return;
  const listeners = readListeners(instance);
  const sockets = readSockets(instance, listeners);
  limitGatewaySize(instance, listeners, sockets);
  for (const socket of sockets) claimPort(instance, socket);
  const { addresses, problem: addressProblem } = claimAddresses(instance);
  const { metadata, problem: infrastructureProblem } = readInfrastructure(instance);
  warnAboutIgnoredFields(instance);
  const restriction = checkAnnotations(instance, 'Gateway', 'its ports are closed');
  const accessProblem = restriction && { reason: 'Invalid', message: `${restriction.field}: ${restriction.message}` };

  const rejected = gatewayClass.spec.parametersRef
    ? {
        reason: 'InvalidParameters',
        message: `GatewayClass ${gatewayClass.metadata.name} is not accepted; remove its spec.parametersRef`,
      }
    : (accessProblem ?? infrastructureProblem ?? addressProblem);
  /** @type {GatewaySpec} */
  const spec = { listeners, sockets, addresses, metadata, ...(rejected && { rejected }) };
  instance.shared.publish('gateway', objectKey(instance), spec);
}

/**
 * An invalid listener keeps its port, so that a missing Secret does not change the Service or release its address.
 * @param {GatewayInstance} instance
 * @param {ListenerSpec[]} listeners
 * @returns {SocketSpec[]}
 */
function readSockets(instance, listeners) {
  const names = new Map(listeners.filter(isHttp).map(({ port, socket }) => [port, socket]));
  return [...names]
    .sort(([a], [b]) => a - b)
    .map(([port, name]) => {
      const https = listeners.filter((listener) => listener.port === port && listener.protocol === 'HTTPS');
      return https.length > 0 ? { name, port, tls: readSocketTls(instance, port, https) } : { name, port };
    });
}

/** @param {GatewayInstance} instance */
function warnAboutIgnoredFields(instance) {
  const { tls, allowedListeners, defaultScope } = instance.item.spec;
  const isSet = {
    'spec.tls.backend': Boolean(tls?.backend?.clientCertificateRef),
    'spec.allowedListeners': (allowedListeners?.namespaces?.from ?? 'None') !== 'None',
    'spec.defaultScope': (defaultScope ?? 'None') !== 'None',
  };
  for (const [field, ignored] of Object.entries(isSet)) {
    if (ignored) warn(instance, 'FieldIgnored', `${field} is not supported and has no effect`);
  }
}
