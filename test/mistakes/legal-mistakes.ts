// Changes to working settings that their schema allows.
import { mistyped } from './field-mistakes.js';

/** Each has one typing error in a string, or in the key of a mapping whose keys are free. Its `name` says where. */
export function typingErrors(value, schema, path = ''): { name: string; value }[] {
  if (typeof value === 'string') return schema.enum ? [] : [{ name: `${path}: ${value}`, value: withTypo(value) }];
  if (Array.isArray(value)) {
    return value.flatMap((item, at) =>
      typingErrors(item, schema.items ?? {}, path).map((one) => ({ ...one, value: value.with(at, one.value) })),
    );
  }
  return Object.entries(typeof value === 'object' ? value : {}).flatMap(([key, member]) => {
    const field = schema.properties?.[key];
    const inside = typingErrors(member, field ?? schema.additionalProperties ?? {}, `${path}/${key}`);
    const others = Object.fromEntries(Object.entries(value).filter(([name]) => name !== key));
    const ofKey = field ? [] : [{ name: `${path}: ${key}`, value: { ...others, [withTypo(key)]: member } }];
    return [...ofKey, ...inside.map((one) => ({ ...one, value: { ...value, [key]: one.value } }))];
  });
}

/** Only letters change, so a name stays a name. */
function withTypo(text: string): string {
  return text.replace(/[a-z]{3,}/, mistyped);
}

/** Settings that turn each switch of the schema the other way, except those below the given names. */
export function flippedSwitches(schema, except: readonly string[]): object {
  const flipped = Object.entries(schema.properties ?? {}).flatMap(([name, field]) => {
    if (except.includes(name)) return [];
    if (field.type === 'boolean') return [[name, !(field.default ?? field['x-implied'])]];
    const inner = flippedSwitches(field, except);
    return Object.keys(inner).length > 0 ? [[name, inner]] : [];
  });
  return Object.fromEntries(flipped);
}
