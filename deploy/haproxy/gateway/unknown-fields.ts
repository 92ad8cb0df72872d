// A newer or experimental CRD lets the API server store fields that the templates do not read.
import { isList, isMapping, quote } from '../common/fields.js';
import { type Instance, objectKey } from '../common/instance.js';
import type { KubernetesObject } from '../common/kubernetes.js';
import { KNOWN_FIELDS, type KnownFields } from './known-fields.js';
import type { Problem } from './types.js';

type Source = Pick<Instance<KubernetesObject & { spec?: unknown }>, 'item' | 'renderSubject'>;

const MAX_WARNINGS = 5;

/** Warns about the fields of a served object that have no effect, and returns the messages for its status. */
export function warnAboutUnknownFields(instance: Source & Pick<Instance, 'event'>): string[] {
  const paths = unknownFields(instance);
  const messages = paths.slice(0, MAX_WARNINGS).map((path) => `${path} is not supported and has no effect; remove it`);
  if (paths.length > MAX_WARNINGS) messages.push('more fields are not supported; remove these to see them');
  const { namespace, name } = instance.renderSubject;
  const subject = namespace ? objectKey(instance) : name;
  for (const message of messages) instance.event('Warning', 'FieldIgnored', `${subject}: ${message}`);
  return messages;
}

/** The paths of the first unknown fields. */
export function unknownFields({ item, renderSubject }: Source): string[] {
  const paths: string[] = [];
  const known = KNOWN_FIELDS[renderSubject.alias];
  if (known) collect(item.spec, known, 'spec', paths);
  return paths;
}

/** A filter may restrict access, so a listener is not served without it. */
export function listenerFilterProblem(filters: unknown): Problem | undefined {
  if (isMapping(filters) ? Object.values(filters).every(isEmpty) : isEmpty(filters)) return undefined;
  const message = 'filters of a listener are not supported; move them to the rules of its routes';
  return { reason: 'UnsupportedValue', message, field: 'filters' };
}

function collect(value: unknown, known: KnownFields, path: string, paths: string[]): void {
  if (!isMapping(value)) return;
  for (const name of Object.keys(value)) {
    if (paths.length > MAX_WARNINGS) return;
    const fields = Object.hasOwn(known, name) ? known[name] : undefined;
    if (fields === true) continue;
    const child = value[name];
    if (typeof fields !== 'object') {
      if (child === fields || isEmpty(child) || isFilterSettings(value, name, path)) continue;
      paths.push(/^\w{1,63}$/.test(name) ? `${path}.${name}` : `${path}[${quote(name)}]`);
    } else if (isList(child)) {
      child.forEach((entry, index) => collect(entry, fields, `${path}.${name}[${index}]`, paths));
    } else {
      collect(child, fields, `${path}.${name}`, paths);
    }
  }
}

/** A filter of an unknown type is not ignored: its rule fails, with a message of its own. */
function isFilterSettings({ type }: Record<string, unknown>, name: string, path: string): boolean {
  return /\.filters\[\d+\]$/.test(path) && typeof type === 'string' && type.toLowerCase() === name.toLowerCase();
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || (isList(value) && value.length === 0);
}
