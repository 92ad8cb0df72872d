/** @import { KubernetesObject } from 'rendergate' */

export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

/**
 * A status condition. rendergate adds lastTransitionTime when it writes the status.
 * @param {KubernetesObject} item
 * @param {string} type
 * @param {boolean} isTrue
 * @param {string} reason
 * @param {string} message
 */
export function condition(item, type, isTrue, reason, message) {
  const { generation } = item.metadata;
  const observedGeneration = Number.isInteger(generation) ? Number(generation) : 1;
  return { type, status: isTrue ? 'True' : 'False', reason, message, observedGeneration };
}
