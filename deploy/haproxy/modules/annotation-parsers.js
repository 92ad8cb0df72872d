/** @import { Fault } from 'rendergate' */
/** @import { ParseContext } from './types.js' */
import { isCidr, rawLines, size } from 'rendergate';

/** @param {string} value */
export function parseText(value) {
  return value;
}

/**
 * @param {string} value
 * @param {ParseContext} context
 * @param {string[]} choices
 */
export function parseChoice(value, context, choices) {
  return choices.includes(value) ? value : context.reject('is not a supported value');
}

/**
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseBoolean(value, context) {
  return parseChoice(value, context, ['true', 'false']) === 'true';
}

/**
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseCount(value, context) {
  return /^[1-9]\d{0,8}$/.test(value) ? Number(value) : context.reject('is not a whole number in the allowed range');
}

/**
 * Returns bytes.
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseSize(value, context) {
  try {
    return size(context.field, value);
  } catch {
    return context.reject(/^\d+[kmg]?$/i.test(value) ? 'is too large' : 'is not a valid size');
  }
}

/**
 * The value is written as one quoted word, and HAProxy validates it.
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseTimeout(value, context) {
  if (value.includes('%')) context.reject('contains a percent sign');
  // Other controllers read a bare number as seconds.
  if (/^[1-9]\d*$/.test(value)) {
    context.warn('TimeoutWithoutUnit', `${context.name} ${value} has no unit, so it is ${value} ms`);
  }
  return value;
}

/**
 * Accepts only addresses: HAProxy would open the file in `-f FILE`, and look up a name in DNS.
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseNetworks(value, context) {
  const networks = value.split(/[\s,]+/).filter((network) => network !== '');
  if (networks.length === 0) context.reject('contains no addresses');
  for (const network of networks) {
    if (!isCidr(network)) context.reject('contains an invalid IP address or CIDR range', { value: network });
  }
  return networks;
}

/**
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseRawConfig(value, context) {
  if (value === '') return undefined;
  if (context.extraContext.configBackend !== true) {
    context.reject('raw configuration is disabled in this cluster', {
      expected: `no ${context.name} annotation`,
      fix: 'remove the annotation, or ask the operator to set extraContext.configBackend to true',
    });
  }
  return parseDirectives(value, context);
}

/**
 * Checks HAProxy directives against the allow-list.
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseDirectives(value, context) {
  try {
    return rawLines(context.field, value);
  } catch (fault) {
    const { reason } = /** @type {Fault} */ (fault);
    return context.reject(reason, { fix: 'correct or remove that part of the annotation' });
  }
}
