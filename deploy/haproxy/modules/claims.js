// Several objects can claim one host, route or certificate. Each publishes its claim with the rank
// "CREATED NAMESPACE NAME". The smallest rank wins, so the result does not depend on the order of events.
/** @import { Instance, Plan, Route } from './types.js' */
import { objectKey } from './instance.js';

const TIMESTAMP = /^\d{4}-\d\d-\d\dT[\d:.]{8,20}Z$/;

/** @param {Pick<Instance, 'item' | 'renderSubject'>} instance */
export function rankOf({ item, renderSubject }) {
  const created = item.metadata.creationTimestamp;
  // An object without a timestamp is the newest: "~" sorts after every digit.
  const age = typeof created === 'string' && TIMESTAMP.test(created) ? created : '~';
  return `${age} ${renderSubject.namespace} ${renderSubject.name}`;
}

/**
 * "namespace/name" of the object that has this rank.
 * @param {string} rank
 */
export function ownerOf(rank) {
  return rank.split(' ').slice(1).join('/');
}

/**
 * Why a claim of this rank lost to the winner's.
 * @param {string} winner
 * @param {string} rank
 */
export function lossReason(winner, rank) {
  return winner.split(' ')[0] === rank.split(' ')[0] ? 'same age, first by name' : 'older';
}

/**
 * @param {Pick<Instance, 'renderSubject'>} instance
 * @param {string | undefined} rank
 */
export function isOtherNamespace({ renderSubject }, rank) {
  return typeof rank === 'string' && rank.split(' ')[1] !== renderSubject.namespace;
}

/**
 * The key of a route's claim and of its line in paths.map.
 * @param {string} host
 * @param {Route} route
 */
export function routeKey(host, { exact, path }) {
  return `${exact ? '=' : ''}${host}${path}`;
}

/**
 * The plan that this Ingress published, or undefined if it belongs to another controller.
 * @param {Pick<Instance, 'renderSubject' | 'shared'>} instance
 * @returns {Plan | undefined}
 */
export function planOf(instance) {
  return instance.shared.select('routing', 'plan', objectKey(instance));
}

/**
 * The cell that lists the ranks of the Ingresses with rules for a host.
 * @param {string} host
 */
export function hostCell(host) {
  return `ingresses of ${host}`;
}
