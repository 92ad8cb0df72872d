// The chart values that show the use of one setting.
import { merge } from '../../src/config/extends/merge.js';
import { entryOf, fieldOf, type SettingSchema } from '../../src/config/settings/setting-schema.js';
import { switchRules } from '../../src/config/settings/switches.js';

type Mapping = Readonly<Record<string, unknown>>;

/** Includes the switches without which the setting has no effect. In the path, `*` stands for an entry of a mapping. */
export function settingExample(root: SettingSchema, path: readonly string[]): Mapping {
  const switches = switchRules(root, [])
    .filter(({ fields }) => fields.some((field) => field.path.join() === path.join()))
    .map((rule) => valueAtPath(root, rule.switch.path, rule.values?.[0]));
  const extraContext = [...switches, valueAtPath(root, path)].reduce((all, one) => merge(all, one));
  return { extraContext };
}

function valueAtPath(schema: SettingSchema, path: readonly string[], chosen?: unknown): unknown {
  const [name, ...rest] = path;
  if (name === undefined) return chosen ?? exampleOf(schema);
  if (name !== '*') return { [name]: valueAtPath(fieldOf(schema, name) ?? {}, rest, chosen) };

  // The mapping's own example has a name for the entry, and its required fields.
  const [key = '', entry] = Object.entries(exampleOf(schema) as Mapping)[0] ?? [];
  const entrySchema = entryOf(schema) ?? {};
  const isRequired = entrySchema.required?.includes(rest[0] ?? '') === true;
  return { [key]: isRequired ? entry : merge(entry, valueAtPath(entrySchema, rest)) };
}

/** Where the schema offers a choice, it is not the default. */
function exampleOf(schema: SettingSchema): unknown {
  const byDefault = schema.default ?? schema['x-implied'];
  if (schema.examples !== undefined) return schema.examples[0];
  if (schema.enum !== undefined) return schema.enum.find((choice) => choice !== byDefault);
  if (schema.type === 'boolean') return byDefault !== true;
  const [first] = Object.entries(schema.properties ?? {});
  return first === undefined ? byDefault : { [first[0]]: exampleOf(first[1]) };
}
