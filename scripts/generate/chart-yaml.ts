// YAML in the style of the chart's templates, which keep short collections on one line.
import { stringify } from 'yaml';
import { isRecord } from '../../src/util/is-record.js';

const MAX_ITEM_WIDTH = 118;

export function inline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(inline).join(', ')}]`;
  if (!isRecord(value)) return stringify(value, { version: '1.1', lineWidth: 0 }).trim();
  return Object.keys(value).length === 0 ? '{}' : `{ ${mapping(value, ', ')} }`;
}

/** By default, one line for each field. */
export function mapping(value: object, separator = '\n'): string {
  return Object.entries(value)
    .map(([key, field]) => `${key}: ${inline(field)}`)
    .join(separator);
}

/** One line for each item. An item that is wider than `width` gets a line for each field. */
export function sequence(items: readonly object[], width = MAX_ITEM_WIDTH): string {
  return items
    .map((item) => {
      const line = `- ${inline(item)}`;
      return line.length <= width ? line : `- ${mapping(item, '\n  ')}`;
    })
    .join('\n');
}
