import { isRecord } from '../../util/is-record.js';
import { ownValue } from '../schema/schema-issues.js';
import { entryOf, fieldOf, type SettingSchema } from './setting-schema.js';

/** In values and characters of defaults. Those of nested lists multiply, so a small schema could fill the heap. */
const MAX_SIZE = 2 ** 20;

/**
 * Fills in defaults as the API server does: for each declared field that is absent or null, in each mapping that exists.
 * Throws RangeError if the result is too large.
 */
export function withDefaults(given: unknown, schema: SettingSchema, budget = { left: MAX_SIZE }): unknown {
  const value = given ?? schema.default;
  budget.left -= value === given ? 1 : JSON.stringify(value ?? null).length;
  if (budget.left < 0)
    throw new RangeError('its defaults make extraContext larger than 1 MiB; declare fewer or shorter ones');
  if (Array.isArray(value)) return value.map((item) => withDefaults(item, schema.items ?? {}, budget) ?? null);
  if (!isRecord(value)) return value;
  const fields = Object.keys({ ...value, ...schema.properties }).map((name): [string, unknown] => {
    const field = fieldOf(schema, name) ?? entryOf(schema);
    return [name, field ? withDefaults(ownValue(value, name), field, budget) : value[name]];
  });
  return Object.fromEntries(fields.filter(([, filled]) => filled !== undefined));
}
