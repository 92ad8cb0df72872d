import { objectKey, warn } from '../common/instance.js';
import { isSharedGateway } from '../features/shared-gateway/settings.js';
import { checkListenerAccess } from './access/check.js';
import { claimAddresses } from './service/addresses.js';
import { servedGatewayClass, warnIfClassMissing } from './class.js';
import { publishClientCertificate } from './tls/client-certificate.js';
import { readValidations } from './tls/client-validation.js';
import { limitGatewaySize } from './limits.js';
import { conflictOf, readListeners } from './listeners/listeners.js';
import { isSupported, terminatesTls } from './listeners/protocols.js';
import { routabilityProblem } from './service/routability.js';
import { readInfrastructure } from './service/metadata.js';
import type { PortSharing } from './tls/crt-list.js';
import { readCertificates, useCertificates } from './tls/tls.js';
import type { GatewayInstance, GatewaySpec, ListenerSpec } from './types.js';
import { warnAboutUnknownFields } from './unknown-fields.js';

/** Validates a Gateway of this controller, then publishes it with its claims to addresses and certificates. */
export function publishGatewaySpec(instance: GatewayInstance): void {
  const gatewayClass = servedGatewayClass(instance);
  if (!gatewayClass) return warnIfClassMissing(instance);
  const listeners = readListeners(instance, instance.renderSubject);
  for (const listener of listeners) {
    const conflict = conflictOf(listener, listeners);
    if (conflict) listener.rejected = conflict;
  }
  const {
    problem: accessProblem,
    access,
    authenticates,
  } = checkListenerAccess(instance, 'its ports are closed', listeners);
  const allowsSets = readAllowsSets(instance);
  const { sockets, validations } = readSockets(instance, listeners, allowsSets);
  limitGatewaySize(instance, listeners, sockets, sharingOf(instance, allowsSets));
  publishClientCertificate(instance);
  const { addresses, problem: addressProblem } = claimAddresses(instance);
  const { metadata, problem: infrastructureProblem } = readInfrastructure(instance);
  warnAboutUnknownFields(instance);

  const rejected = gatewayClass.spec?.parametersRef
    ? {
        reason: 'InvalidParameters',
        message: `GatewayClass ${gatewayClass.metadata.name} is not accepted; remove its spec.parametersRef`,
      }
    : (accessProblem ?? infrastructureProblem ?? routabilityProblem(instance) ?? addressProblem);
  const spec: GatewaySpec = { listeners, sockets, validations, allowsSets, addresses, metadata };
  if (rejected) spec.rejected = rejected;
  if (access) spec.access = access;
  if (authenticates) spec.authenticates = true;
  instance.shared.publish('gateway', objectKey(instance), spec);
}

function readAllowsSets(instance: GatewayInstance): boolean {
  const { from, selector } = instance.item.spec?.allowedListeners?.namespaces ?? {};
  if (from === 'Selector' && !selector) {
    warn(
      instance,
      'NoListenersAllowed',
      'spec.allowedListeners has no selector, so no ListenerSet can attach; add one',
    );
  }
  return (from ?? 'None') !== 'None';
}

function sharingOf({ extraContext, renderSubject }: GatewayInstance, allowsSets: boolean): PortSharing {
  if (isSharedGateway(extraContext, renderSubject)) return 'ingresses';
  return allowsSets ? 'listeners' : 'nobody';
}

/** An invalid listener keeps its port, so that a missing Secret does not change the Service or release its address. */
function readSockets(
  instance: GatewayInstance,
  listeners: ListenerSpec[],
  allowsSets: boolean,
): Pick<GatewaySpec, 'sockets' | 'validations'> {
  const secure = listeners
    .filter(terminatesTls)
    .map((listener) => ({ listener, candidates: readCertificates(instance, listener) }));
  const validations = readValidations(instance, listeners, allowsSets);
  const sharing = sharingOf(instance, allowsSets);
  const names = new Map(listeners.filter(isSupported).map(({ port, socket }) => [port, socket]));
  const sockets = [...names]
    .sort(([a], [b]) => a - b)
    .map(([port, name]) => {
      const own = secure.filter(({ listener }) => listener.port === port);
      return { name, port, ...(own.length > 0 && { certificates: useCertificates(instance, port, own, sharing) }) };
    });
  return { sockets, validations };
}
