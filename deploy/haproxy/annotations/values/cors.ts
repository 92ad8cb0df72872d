import type { ParseContext } from '../types.js';

export const ORIGINS =
  '"*", or origins separated by commas, such as https://app.example.com or https://*.example.com:8443';
export const DEFAULT_METHODS = 'GET, PUT, POST, DELETE, PATCH, OPTIONS';
export const DEFAULT_HEADERS =
  'DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization';
export const DEFAULT_MAX_AGE = 1728000;

const ORIGIN = /^(\*|null|[a-z][a-z0-9+.-]{0,30}:\/\/((\*\.)?[\w.-]{1,253}|\[[0-9a-f:]{2,39}\])(:\d{1,5})?)$/i;
const MAX_ORIGINS = 200;

export function parseOrigins(value: string, context: Pick<ParseContext, 'reject'>): string[] {
  const origins = itemsOf(value);
  if (origins.length === 0) context.reject('contains no origins');
  if (origins.length > MAX_ORIGINS) context.reject(`has more than ${MAX_ORIGINS} origins`);
  for (const origin of origins) {
    if (!ORIGIN.test(origin)) context.reject('contains an invalid origin', { value: origin });
  }
  return origins;
}

/** Validates a list of methods or header names. */
export function parseNames(value: string, context: ParseContext, maxLength = 4000): string {
  if (value.length > maxLength) context.reject(`is longer than ${maxLength} characters`);
  const names = itemsOf(value);
  if (names.length === 0) context.reject('contains no names');
  for (const name of names) {
    if (!/^(\*|[\w.-]+)$/.test(name)) context.reject('contains an invalid name', { value: name });
  }
  return value;
}

export function parseMaxAge(value: string, context: ParseContext): number {
  return /^(-1|\d{1,9})$/.test(value) ? Number(value) : context.reject('is not a whole number of seconds');
}

function itemsOf(list: string): string[] {
  return list
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
