/** One step of a field path: `name`, `[0]`, `["name"]` or `['name']`. */
const FIELD_STEP = /\["([^"]*)"\]|\['([^']*)'\]|\[([^\]]*)\]|([^.[]+)/g;

/** Splits a field as messages write it, such as `spec.rules[0].host`. */
export function fieldSteps(field: string): readonly string[] {
  return [...field.matchAll(FIELD_STEP)].map(([, ...forms]) => forms.find((form) => form !== undefined) ?? '');
}

export function childPath(path: string, key: string, inList: boolean): string {
  if (inList) return `${path}[${key}]`;
  if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(key)) return `${path}[${JSON.stringify(key)}]`;
  return path === '' ? key : `${path}.${key}`;
}
