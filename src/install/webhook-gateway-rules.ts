import { newOrOld } from '../cluster/webhook/selection-condition.js';
import type { MatchCondition } from '../cluster/webhook/webhook-configuration.js';
import type { GatewayOwnership } from '../cluster/webhook/webhook-gateways.js';

export const GROUP = 'gateway.networking.k8s.io';
export const IS_GATEWAY_API = `request.resource.group == '${GROUP}'`;

/** The API server limits the length and the cost of an expression. */
export const MAX_NAMES = 250;

/** The Gateway API requests that an outage must not block, as CEL expressions. */
export function nonBlockingGatewayRequests({ classes, gateways }: GatewayOwnership): string[] {
  const isOwnRoute = gateways.own.length > MAX_NAMES ? 'true' : hasParent((name) => isAmong(name, gateways.own));
  return [
    // The upgrade that repairs a broken install may create its GatewayClass.
    is('gatewayclasses'),
    // A grant does not say which controller it is for.
    is('referencegrants'),
    `${is('gateways')} && !${newOrOld(isAmong('o.spec.gatewayClassName', classes.own))}`,
    `${is('httproutes')} && !${isOwnRoute}`,
  ];
}

/** Lists what belongs to other controllers, so that a new Gateway of ours and its routes are reviewed at once. */
export function gatewayBypass({ classes, gateways }: GatewayOwnership): MatchCondition[] {
  const mayBeServed = {
    gatewayclasses: newOrOld(`o.spec.controllerName == ${JSON.stringify(classes.controller)}`),
    gateways: newOrOld(`!${isAmong('o.spec.gatewayClassName', classes.foreign)}`),
    httproutes: hasParent((name) => `!${isAmong(name, gateways.foreign)}`),
  };
  return Object.entries(mayBeServed).map(([resource, expression]) => ({
    name: `no-foreign-${resource}`,
    expression: `!${is(resource)} || ${expression}`,
  }));
}

function is(resource: string): string {
  return `(${IS_GATEWAY_API} && request.resource.resource == '${resource}')`;
}

function isAmong(value: string, names: readonly string[]): string {
  return `(${value} in ${JSON.stringify(names.slice(0, MAX_NAMES))})`;
}

/** Whether a route has, or had, a parent Gateway whose `namespace/name` passes the test. */
function hasParent(test: (name: string) => string): string {
  const isGateway = `p.?group.orValue('${GROUP}') == '${GROUP}' && p.?kind.orValue('Gateway') == 'Gateway'`;
  const name = "(p[?'namespace'].orValue(request.namespace) + '/' + p.name)";
  return newOrOld(`o.?spec.?parentRefs.orValue([]).exists(p, ${isGateway} && ${test(name)})`);
}
