import { fail } from 'rendergate';

const HOST = /^(\*\.)?[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/;

/** @param {string} name In lower case. */
export function isHost(name) {
  return name.length <= 253 && HOST.test(name);
}

/**
 * @param {unknown} value
 * @param {string} field
 */
export function parseHost(value, field) {
  const host = typeof value === 'string' ? value.toLowerCase() : '';
  if (!isHost(host)) {
    fail(field, 'is not a valid DNS name', {
      value,
      expected: 'at most 253 letters, digits, "-" and ".", optionally starting with "*."',
      fix: 'use a name such as shop.example.com, without a scheme, port or path',
    });
  }
  return host;
}

/**
 * The wildcard that covers a host. A wildcard is returned unchanged.
 * @param {string} host
 */
export function wildcardOf(host) {
  return host.replace(/^[^.]+/, '*');
}

/**
 * Whether a Gateway API hostname includes a name or another wildcard. Unlike in an Ingress, "*" is any number of labels.
 * @param {string} pattern
 * @param {string} hostname
 */
export function includesHost(pattern, hostname) {
  return pattern.startsWith('*') ? hostname.endsWith(pattern.slice(1)) : pattern === hostname;
}
