// Helpers for fields of objects that no API server may have validated: any field can be missing or of the wrong type.
import { toJson } from 'rendergate';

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
