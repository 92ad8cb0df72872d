/** @import { Annotation, Instance, ParseContext } from './types.js' */
import { fail } from 'rendergate';
import { ANNOTATIONS, PREFIX } from './annotation-table.js';
import { hasControlCharacter, quote } from './fields.js';
import { warn } from './instance.js';

/** @typedef {{ [Key in keyof typeof ANNOTATIONS]?: ReturnType<(typeof ANNOTATIONS)[Key]['parse']> }} Settings */

/**
 * Parses the annotations of an Ingress. A setting is undefined if its annotation is not set.
 * @param {Instance} instance
 * @returns {Settings}
 */
export function readAnnotations(instance) {
  const annotations = instance.item.metadata.annotations ?? {};
  const keys = Object.keys(annotations).filter((key) => key.startsWith(PREFIX));
  if (keys.length === 0) return {};
  const names = keys.map((key) => key.slice(PREFIX.length));
  const rows = Object.entries(ANNOTATIONS).filter(([, row]) => names.includes(row.name));
  for (const name of names) {
    if (rows.some(([, row]) => row.name === name)) continue;
    warn(instance, 'UnknownAnnotation', `unknown annotation ${quote(PREFIX + name)} is ignored`);
  }
  return Object.fromEntries(rows.map(([setting, row]) => [setting, parseAnnotation(instance, row, PREFIX + row.name)]));
}

/**
 * @param {Instance} instance
 * @param {Annotation} row
 * @param {string} key
 */
function parseAnnotation(instance, { name, parse, multiline, expected, example }, key) {
  /** @type {unknown} */
  const value = instance.item.metadata.annotations[key];
  if (value === null) return undefined;
  const field = `metadata.annotations["${key}"]`;
  const fix = `use a value such as '${example}', or remove the annotation`;
  /** @type {ParseContext} */
  const context = {
    name,
    field,
    extraContext: instance.extraContext,
    reject: (reason, details) => fail(field, reason, { value, expected, fix, ...details }),
    warn: (reason, message) => warn(instance, reason, message),
  };
  if (multiline) return parse(String(value), context);
  if (typeof value !== 'string') context.reject('must be a string; put the value in quotes');
  if (value.trim() === '') context.reject('is empty');
  if (hasControlCharacter(value)) {
    context.reject('contains a line break or a control character', {
      fix: 'write the value as one line of plain text',
    });
  }
  return parse(value.trim(), context);
}
