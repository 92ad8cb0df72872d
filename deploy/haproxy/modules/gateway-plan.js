/** @import { GatewaySpec, Listener, ListenerSpec, Problem, Socket } from './gateway-types.js' */
/** @import { GatewayInstance } from './types.js' */
import { isName } from './fields.js';
import { grantAddresses } from './gateway-addresses.js';
import { isValid } from './gateway-listeners.js';
import { podPortOf } from './gateway-ports.js';
import { keepService, readInfrastructure, serviceName, serviceOf, withoutTakenAddresses } from './gateway-service.js';
import { gatewaySettings } from './gateway-settings.js';
import { gatewayStatus } from './gateway-status.js';
import { objectKey, warn } from './instance.js';

/**
 * Applies the outcome of a Gateway's claims. Each reader gets its own cell, so a new address or certificate runs no route.
 * @param {GatewayInstance} instance
 */
export function publishGatewayPlan(instance) {
  const { shared, extraContext } = instance;
  const key = objectKey(instance);
  /** @type {GatewaySpec | undefined} */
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
  shared.publish('plan', key, { listeners: planned });
  shared.publish('status', key, gatewayStatus(instance, { ...spec, listeners }, unusable, isServed));
  for (const socket of sockets) {
    if (planned.some(({ port, programmed }) => programmed && port === socket.port)) publishSocket(instance, socket);
  }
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

/**
 * The class may be quarantined, misspelled or about to be recreated. A class of another controller ends the Service.
 * @param {GatewayInstance} instance
 */
function lacksClass({ item, resources }) {
  const name = item.spec?.gatewayClassName;
  return !isName(name) || !resources.gatewayclasses.find('', name);
}

/**
 * @param {GatewayInstance} instance
 * @param {GatewaySpec} spec
 */
function assignPorts(instance, spec) {
  let { listeners } = spec;
  /** @type {Socket[]} */
  const sockets = [];
  for (const socket of spec.sockets) {
    const result = podPortOf(instance, socket);
    if (typeof result === 'number') sockets.push({ ...socket, podPort: result });
    else listeners = listeners.map((one) => (one.port === socket.port ? { rejected: result, ...one } : one));
  }
  return { listeners, sockets };
}

/**
 * @param {ListenerSpec} listener
 * @param {boolean} isServed
 * @returns {Listener}
 */
function planListener(listener, isServed) {
  const { name, id, socket, port, protocol, hostname, acceptsRoutes, namespaces } = listener;
  const programmed = isServed && isValid(listener);
  return { name, id, socket, port, protocol, ...(hostname && { hostname }), acceptsRoutes, programmed, namespaces };
}

/**
 * @param {GatewayInstance} instance
 * @param {Socket} socket
 */
function publishSocket({ shared }, { name, podPort, tls }) {
  const options = ['name', name];
  if (tls) {
    const lines = tls.entries.map(({ file, excluded, host }) => {
      return `certs/${file} ${excluded.map((other) => `!${other} `).join('')}${host}\n`;
    });
    shared.publish('crt-list', `${name}.txt`, lines.join(''));
    options.push('ssl', 'crt-list', `crt-lists/${name}.txt`, 'alpn', 'h2,http/1.1');
    if (tls.strictSni) options.push('strict-sni');
  }
  const validation = tls?.validation ?? null;
  if (validation) {
    options.push('ca-file', validation.caFile, 'verify', validation.isOptional ? 'optional' : 'required');
    if (validation.isOptional) options.push('ca-ignore-err', 'all', 'crt-ignore-err', 'all');
    shared.publish('verifying-socket', name, true);
  }
  shared.publish('socket', name, { name, podPort, options, validation });
}

/**
 * @param {GatewayInstance} instance
 * @param {string} prefix
 * @param {(Problem | undefined)[]} problems
 */
function warnAbout(instance, prefix, problems) {
  for (const problem of problems) if (problem) warn(instance, problem.reason, prefix + problem.message);
}
