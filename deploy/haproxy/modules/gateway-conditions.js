/** @import { KubernetesObject } from 'rendergate' */

export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

// Other objects decide how many problems a message lists. With this limit, the status of 64 listeners always fits.
const MAX_MESSAGE_LENGTH = 1024;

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
  const shortened =
    message.length > MAX_MESSAGE_LENGTH ? `${message.slice(0, MAX_MESSAGE_LENGTH - 3).toWellFormed()}...` : message;
  return { type, status: isTrue ? 'True' : 'False', reason, message: shortened, observedGeneration };
}
