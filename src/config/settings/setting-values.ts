// Judges one value by its schema, without its entries.
import { isIP } from 'node:net';
import { isCidr } from '../../util/is-cidr.js';
import { isRecord } from '../../util/is-record.js';
import { nearest } from '../mistakes/diagnostics.js';
import { type SettingFormat, type SettingSchema, type SettingType, typesOf } from './setting-schema.js';

const HAS_TYPE: Readonly<Record<SettingType, (value: unknown) => boolean>> = {
  object: isRecord,
  array: Array.isArray,
  string: (value) => typeof value === 'string',
  integer: Number.isSafeInteger,
  number: (value) => typeof value === 'number',
  boolean: (value) => typeof value === 'boolean',
};

const FORMATS: Readonly<Record<SettingFormat, { readonly test: (text: string) => boolean; readonly fix: string }>> = {
  ip: { test: (text) => isIP(text) !== 0, fix: 'give an IP address' },
  cidr: { test: isCidr, fix: 'give an address or a network, such as 10.0.0.0/24' },
  port: { test: (text) => /^[1-9]\d*$/.test(text) && Number(text) <= 65535, fix: 'give a port from 1 to 65535' },
};

export function hasType(value: unknown, type: SettingType): boolean {
  return HAS_TYPE[type](value);
}

export function isValid(value: unknown, schema: SettingSchema): boolean {
  if (schema.type && !typesOf(schema).some((type) => hasType(value, type))) return false;
  if (schema.enum && !schema.enum.some((choice) => choice === value)) return false;
  if (schema.anyOf && !schema.anyOf.some((alternative) => isValid(value, alternative))) return false;
  if (typeof value === 'number') return isWithin(value, schema.minimum, schema.maximum);
  if (Array.isArray(value)) return isWithin(value.length, schema.minItems, schema.maxItems);
  return typeof value !== 'string' || isValidText(value, schema);
}

function isValidText(text: string, { minLength, maxLength, format, pattern }: SettingSchema): boolean {
  if (!isWithin(text.length, minLength, maxLength)) return false;
  if (format !== undefined && !FORMATS[format].test(text)) return false;
  return pattern === undefined || new RegExp(pattern).test(text);
}

function isWithin(amount: number, least = -Infinity, most = Infinity): boolean {
  return amount >= least && amount <= most;
}

/** What to do about a value that is invalid or missing. */
export function fixFor(value: unknown, schema: SettingSchema): string {
  if (schema['x-fix'] !== undefined) return schema['x-fix'];
  if (schema.anyOf) return schema.anyOf.map((alternative) => fixFor(value, alternative)).join(', or ');
  if (schema.enum) return choiceFix(value, schema.enum.map(String).filter(Boolean));
  if (schema.format) return FORMATS[schema.format].fix;
  const types = schema.type
    ? typesOf(schema)
    : (['array', 'string', 'number'] as const).filter((type) => hasType(value, type));
  return types.map((type) => typeFix(value, type, schema)).join(', or ') || 'give it a value';
}

function choiceFix(value: unknown, choices: readonly string[]): string {
  const meant = typeof value === 'string' && /[a-z]/i.test(value) ? nearest(value, choices) : undefined;
  return `use one of ${choices.join(', ')}${meant === undefined ? '' : `; did you mean "${meant}"?`}`;
}

function typeFix(value: unknown, type: SettingType, schema: SettingSchema): string {
  const [example = schema.default] = schema.examples ?? [];
  const suchAs = example === undefined ? '' : `, such as ${JSON.stringify(example)}`;
  switch (type) {
    case 'boolean':
      return 'set true or false';
    case 'integer':
      return `set a whole number${range(schema.minimum, schema.maximum)}`;
    case 'number':
      return `set a number${range(schema.minimum, schema.maximum)}`;
    case 'array':
      return `give a list${range(schema.minItems, schema.maxItems, ' entries')}${suchAs}`;
    case 'object':
      if (!schema.properties) return `give a mapping${suchAs}`;
      return `give a mapping with some of the fields ${Object.keys(schema.properties).join(', ')}`;
    case 'string':
      if (typeof value === 'number' || typeof value === 'boolean') return 'put the value in quotes';
      if (schema.pattern !== undefined) return `give a string that matches ${schema.pattern}${suchAs}`;
      return `give a string${range(schema.minLength, schema.maxLength, ' characters')}${suchAs}`;
  }
}

function range(least: number | undefined, most: number | undefined, unit = ''): string {
  if (least === undefined) return most === undefined ? '' : ` of at most ${most}${unit}`;
  return most === undefined ? ` of at least ${least}${unit}` : ` from ${least} to ${most}${unit}`;
}
