// The filter CORS.
/** @import { Cors, Fields } from './httproute-policy-types.js' */
import { fail } from 'rendergate';
import { parseList } from './fields.js';
import { readToken } from './httproute-headers.js';

const MAX_ENTRIES = 64;
const ORIGIN = /^(\*|https?:\/\/(\*|(\*\.)?[a-z0-9.-]{1,253})(:\d{1,5})?)$/i;

/**
 * @param {Fields} settings
 * @param {string} field
 * @returns {Cors}
 */
export function readCors(settings, field) {
  /** @type {(key: string, read: (value: unknown, field: string) => string) => string[]} */
  const list = (key, read) => parseList(settings[key], `${field}.${key}`, MAX_ENTRIES, read);
  const maxAge = settings.maxAge ?? 5;
  if (!Number.isSafeInteger(maxAge) || maxAge < 0) {
    fail(`${field}.maxAge`, 'is not a whole number of seconds', { fix: 'use a number such as 3600' });
  }
  const credentials = settings.allowCredentials ?? false;
  if (typeof credentials !== 'boolean') {
    fail(`${field}.allowCredentials`, 'is not a boolean', { fix: 'use true or false, without quotes' });
  }
  return {
    credentials,
    expose: list('exposeHeaders', readToken),
    headers: list('allowHeaders', readToken),
    maxAge,
    methods: list('allowMethods', readToken),
    origins: list('allowOrigins', readOrigin),
  };
}

/**
 * Browsers send an origin without its default port.
 * @param {unknown} value
 * @param {string} field
 */
function readOrigin(value, field) {
  if (typeof value !== 'string' || !ORIGIN.test(value)) {
    fail(field, 'is not an origin', {
      expected: '"*", or a scheme and a host with an optional port',
      fix: 'use an origin such as https://app.example.com or https://*.example.com:8443, without a path',
    });
  }
  return value.toLowerCase().replace(/^(http:.*):80$|^(https:.*):443$/, '$1$2');
}

/**
 * The bytes that the lists add to a response.
 * @param {Cors} cors
 */
export function corsBytes({ expose, headers, methods }) {
  return [...expose, ...headers, ...methods].join(', ').length;
}
