/** @import { ParseContext } from './types.js' */

export const ORIGINS =
  '"*", or origins separated by commas, such as https://app.example.com or https://*.example.com:8443';
export const DEFAULT_METHODS = 'GET, PUT, POST, DELETE, PATCH, OPTIONS';
export const DEFAULT_HEADERS =
  'DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization';
export const DEFAULT_MAX_AGE = 1728000;

const ORIGIN = /^(\*|null|[a-z][a-z0-9+.-]{0,30}:\/\/((\*\.)?[\w.-]{1,253}|\[[0-9a-f:]{2,39}\])(:\d{1,5})?)$/i;
const MAX_ORIGINS = 200;

/**
 * @param {string} value
 * @param {Pick<ParseContext, 'reject'>} context
 */
export function parseOrigins(value, context) {
  const origins = itemsOf(value);
  if (origins.length === 0) context.reject('contains no origins');
  if (origins.length > MAX_ORIGINS) context.reject(`has more than ${MAX_ORIGINS} origins`);
  for (const origin of origins) {
    if (!ORIGIN.test(origin)) context.reject('contains an invalid origin', { value: origin });
  }
  return origins;
}

/**
 * Validates a list of methods or header names.
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseNames(value, context, maxLength = 4000) {
  if (value.length > maxLength) context.reject(`is longer than ${maxLength} characters`);
  const names = itemsOf(value);
  if (names.length === 0) context.reject('contains no names');
  for (const name of names) {
    if (!/^(\*|[\w.-]+)$/.test(name)) context.reject('contains an invalid name', { value: name });
  }
  return value;
}

/**
 * @param {string} value
 * @param {ParseContext} context
 */
export function parseMaxAge(value, context) {
  return /^(-1|\d{1,9})$/.test(value) ? Number(value) : context.reject('is not a whole number of seconds');
}

/**
 * The regular expression for an origin whose first label is `*`.
 * @param {string} origin
 * @param {string} wildcard What `*` matches. The default is one label.
 */
export function wildcardPattern(origin, wildcard = '[a-z0-9-]{1,63}') {
  return `^${origin.replace(/[.+]/g, '[$&]').replace('*', wildcard)}$`;
}

/** @param {string} list */
function itemsOf(list) {
  return list
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
