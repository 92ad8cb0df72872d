// Validation stops at some blockers, and skips rules after others. Replacing the field at fault reveals the next one.
import type { ObjectChange } from '../../render/protocol/objects.js';
import { valuesAt } from '../../store/json-path.js';
import { isRecord } from '../../util/is-record.js';
import { type Finding, SPEC_FIELD } from './findings.js';

/** Part of every replacement value. Findings that mention it are not about the user's Ingress. */
export const PLACEHOLDER = 'rendergate-migrate';

/** A copy of the Ingress without these blockers, or undefined if none of them has a field that can be replaced. */
export function withoutBlockers(ingress: ObjectChange, blockers: readonly Finding[]): ObjectChange | undefined {
  const object: unknown = JSON.parse(ingress.text ?? '{}');
  const before = JSON.stringify(object);
  for (const [key, message] of new Map(blockers.map(({ annotation, message }) => [annotation ?? message, message]))) {
    if (key === message) replaceField(object, SPEC_FIELD.exec(message)?.[0] ?? '');
    else replaceAnnotation(object, key);
  }
  const text = JSON.stringify(object);
  return text === before ? undefined : { ...ingress, text };
}

function replaceAnnotation(object: unknown, key: string): void {
  const [annotations] = valuesAt(object, ['metadata', 'annotations']);
  if (!isRecord(annotations)) return;
  // Other annotations are denied without a Secret name, but not if the Secret is missing.
  if (key.endsWith('-secret') && annotations[key] !== PLACEHOLDER) Reflect.set(annotations, key, PLACEHOLDER);
  else Reflect.deleteProperty(annotations, key);
}

/** Keeps the entries of lists in place, so that later findings have the indexes of the original. */
function replaceField(object: unknown, field: string): void {
  const path = field.match(/\w+/g) ?? [];
  const unique = [PLACEHOLDER, ...(field.match(/\d+/g) ?? [])].join('-');
  const key = path.pop() ?? '';
  const parent = path.reduce<unknown>((value, step) => Reflect.get(Object(value) as object, step), object);
  const values: Record<string, string> = { path: `/${unique}`, pathType: 'Prefix', host: `${unique}.invalid` };
  const value = values[path.at(-1) === 'hosts' ? 'host' : key];
  if (value !== undefined && typeof parent === 'object' && parent !== null) Reflect.set(parent, key, value);
}
