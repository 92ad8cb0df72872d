// Helpers for fields of objects that no API server may have validated: any field can be missing or of the wrong type.
import { fail, toJson } from 'rendergate';

/** @param {unknown} value */
export function listOf(value) {
  return Array.isArray(value) ? value : [];
}

/**
 * @param {unknown} value
 * @returns {value is string}
 */
export function isName(value) {
  return typeof value === 'string' && /^[A-Za-z0-9][A-Za-z0-9.-]{0,252}$/.test(value);
}

/** @param {string} value */
export function hasControlCharacter(value) {
  return /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/.test(value);
}

/**
 * Quotes and shortens a value for a warning.
 * @param {unknown} value
 */
export function quote(value) {
  const json = toJson(value);
  return json.length > 62 ? `${json.slice(0, 60)}..."` : json;
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, any>}
 */
export function isMapping(value) {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * An optional mapping. Fails for another type.
 * @param {unknown} value
 * @param {string} field
 */
export function parseMapping(value, field) {
  const mapping = value ?? {};
  if (!isMapping(mapping)) fail(field, 'is not a mapping', { value, fix: 'write its fields as "name: value"' });
  return mapping;
}

/**
 * Parses each entry of an optional list. Fails for another type.
 * @template T
 * @param {unknown} value
 * @param {string} field
 * @param {number} limit
 * @param {(entry: any, field: string) => T} parse
 */
export function parseList(value, field, limit, parse) {
  const list = value ?? [];
  if (!Array.isArray(list)) fail(field, 'is not a list', { value, fix: 'start each entry with "- "' });
  if (list.length > limit) {
    fail(field, `has ${list.length} entries`, { expected: `at most ${limit}`, fix: 'move some to another object' });
  }
  return list.map((entry, index) => parse(entry, `${field}[${index}]`));
}

/**
 * @param {unknown} value
 * @returns {value is number}
 */
export function isPort(value) {
  return typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= 65535;
}
