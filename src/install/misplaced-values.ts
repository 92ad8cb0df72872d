// A value that is indented too far can fall into a mapping that takes any key, such as `service.annotations`.
import { valueAt } from '../config/schema/schema-issues.js';
import { jsonSchemaOf, type ValueSchema } from './default-values.js';
import { type Values, valuesSchema } from './values-schema.js';

interface Level {
  readonly path: readonly string[];
  /** The values at this level that have no fields of their own in the schema. */
  readonly mappings: readonly string[];
  /** Those whose names nobody would choose for a label, as they would `type`. */
  readonly names: readonly string[];
}

/** These are checked as part of the RenderConfig, or belong to a parent chart. */
const SKIPPED = ['config', 'extraContext', 'global'];

/** The chart gets this table too. */
export function valueLevels(schema: ValueSchema = jsonSchemaOf(valuesSchema), path: readonly string[] = []): Level[] {
  const fields = Object.entries(schema.properties ?? {}).filter(([name]) => !SKIPPED.includes(name));
  const mappings = fields.filter(([, field]) => field.type === 'object' && !field.properties).map(([name]) => name);
  const names = Object.keys(schema.properties ?? {}).filter((name) => /[A-Z]/.test(name));
  const below = fields.flatMap(([name, field]) => valueLevels(field, [...path, name]));
  return mappings.length > 0 && names.length > 0 ? [{ path, mappings, names }, ...below] : below;
}

export function misplacedValueWarnings(values: Values): string[] {
  const warnings: string[] = [];
  for (const { path, mappings, names } of valueLevels()) {
    for (const mapping of mappings) {
      for (const name of names.filter((one) => valueAt(values, [...path, mapping, one]) !== undefined)) {
        const given = [...path, mapping, name].join('.');
        warnings.push(`${given} has the name of another value; did you mean ${[...path, name].join('.')}?`);
      }
    }
  }
  return warnings;
}
