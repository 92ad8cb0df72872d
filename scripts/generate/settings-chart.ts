// What the chart gets from the table of settings.
import { declaredPaths } from '../../src/config/schema/intended-field.js';
import { DOUBTS, formatRules } from '../../src/config/settings/doubtful-values.js';
import { entryOf, type SettingSchema, typesOf } from '../../src/config/settings/setting-schema.js';
import { switchRules } from '../../src/config/settings/switches.js';
import { SETTING_WATCHES } from '../../src/config/shipped-contract.js';
import type { ValueSchema } from '../../src/install/default-values.js';
import { NGINX_VALUES } from '../../src/install/values.js';

/** With other templates, a setting can have another meaning. templates/_settings.tpl has the same condition. */
const USES_SHIPPED_TEMPLATES = { properties: { config: { maxProperties: 0 }, renderConfig: { maxLength: 0 } } };
const SERVES_GATEWAYS = { properties: { gatewayAPI: { properties: { enabled: { const: true } } } } };

/** Adds the settings to the schema of the chart's values. Wrong names are left to the templates, which can suggest one. */
export function withSettings(values: ValueSchema, settings: SettingSchema): object {
  const names = Object.keys(settings.properties ?? {});
  const schemaOf = (isChosen: (name: string) => boolean): object => {
    const fields = Object.entries(settings.properties ?? {}).filter(([name]) => isChosen(name));
    return { properties: { extraContext: helmSchema({ properties: Object.fromEntries(fields) }) } };
  };
  const notValues = new Set([...names, ...NGINX_VALUES].filter((name) => !values.properties?.[name]));
  return {
    ...values,
    patternProperties: { [`^(${[...notValues].join('|')})$`]: {} },
    if: USES_SHIPPED_TEMPLATES,
    then: {
      ...schemaOf((name) => !(name in SETTING_WATCHES)),
      if: SERVES_GATEWAYS,
      then: schemaOf((name) => name in SETTING_WATCHES),
    },
  };
}

/**
 * Refuses only what the server refuses too. Null removes a setting. Patterns stay out, because Helm would print a value
 * that does not match, and it may be a credential.
 */
function helmSchema(schema: SettingSchema): object {
  const { description, examples, properties, items, minimum, maximum, minItems, maxItems } = schema;
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, helmSchema(field)] as const);
  const described = { description, examples, properties: properties && Object.fromEntries(fields) };
  if (schema['x-warn-only']) return described;
  const entry = entryOf(schema);
  return {
    ...described,
    ...{ minimum, maximum, minItems, maxItems },
    type: schema.type && [...typesOf(schema), 'null'],
    enum: schema.enum && [...schema.enum, null],
    items: items && helmSchema(items),
    additionalProperties: entry && helmSchema(entry),
  };
}

/** For templates/_settings.tpl and _warnings.tpl. */
export function settingsData(values: ValueSchema, settings: SettingSchema): object {
  return {
    paths: declaredPaths(settings, ['extraContext']).map((path) => path.join('.')),
    notValues: Object.keys(settings.properties ?? {}).filter((name) => !values.properties?.[name]),
    outline: outlineOf(settings),
    switches: switchRules(settings, ['extraContext']),
    formats: formatRules(settings),
    doubts: Object.fromEntries(Object.entries(DOUBTS).map(([format, message]) => [format, message('%[1]v')])),
  };
}

/** The names of fields, and the types that `helmSchema` does not enforce. */
function outlineOf(schema: SettingSchema, isLenient = false): object {
  const { properties, additionalProperties, 'x-warn-only': warnOnly } = schema;
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [name, outlineOf(field, isLenient)] as const);
  const entry = schema.items ?? entryOf(schema);
  return {
    types: isLenient || warnOnly ? typesOf(schema).map((type) => (type === 'integer' ? 'number' : type)) : undefined,
    isClosed: additionalProperties === false || undefined,
    fields: properties && Object.fromEntries(fields),
    entry: entry && outlineOf(entry, isLenient || warnOnly === true),
  };
}
