import * as z from 'zod';
import type { Needs } from '../config/settings/setting-schema.js';
import { valuesSchema } from './values-schema.js';

/** The JSON Schema of one value, as far as defaults and documentation need it. */
export interface ValueSchema {
  readonly type?: string;
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, ValueSchema>>;
  readonly 'x-needs'?: Needs;
}

export function jsonSchemaOf(schema: z.ZodType): ValueSchema {
  return z.toJSONSchema(schema, { target: 'draft-7', io: 'input' }) as ValueSchema;
}

/** The content of the chart's values.yaml. */
export function defaultValues(): unknown {
  return defaultOf(jsonSchemaOf(valuesSchema));
}

/** The fields of a mapping that have a default of their own. */
export function fieldsWithDefaults({ properties = {} }: ValueSchema): [string, ValueSchema][] {
  return Object.entries(properties).filter(([, field]) => defaultOf(field) !== undefined);
}

function defaultOf(schema: ValueSchema): unknown {
  const fields = fieldsWithDefaults(schema).map(([name, field]) => [name, defaultOf(field)] as const);
  return fields.length > 0 ? Object.fromEntries(fields) : schema.default;
}
