// The chart values that set one setting to its example.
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
  return { [key]: merge(entry, valueAtPath(entryOf(schema) ?? {}, rest)) };
}

/** A switch without an example is turned on. */
function exampleOf({ examples }: SettingSchema): unknown {
  return examples?.[0] ?? true;
}
