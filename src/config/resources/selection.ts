import { valuesAt } from '../../store/json-path.js';
import type { WatchedResource } from '../render-config.js';

/** One condition on the labels of an object, as `kubectl get -l` and a webhook's selector know it. */
export interface LabelRequirement {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
  readonly values: readonly string[];
}

/** One condition on a field, as `kubectl get --field-selector` knows it. */
export interface FieldRequirement {
  /** Names from the object down: `metadata`, `name`. */
  readonly path: readonly string[];
  readonly isEqual: boolean;
  readonly value: string;
}

/** A text that is no selector. */
export class SelectorError extends SyntaxError {
  override readonly name = 'SelectorError';
}

const KEY = '((?:[A-Za-z0-9.-]{1,253}/)?[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?)';
const VALUE = '(?:[A-Za-z0-9](?:[A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?)?';
const EXISTENCE = new RegExp(`^(!?)\\s*${KEY}$`);
const EQUALITY = new RegExp(`^${KEY}\\s*(!=|==?)\\s*(${VALUE})$`);
const MEMBERSHIP = new RegExp(`^${KEY}\\s+(in|notin)\\s*\\(\\s*(${VALUE}(?:\\s*,\\s*${VALUE})*)\\s*\\)$`);

/** `app=web,tier in (a, b),!canary`. Throws SelectorError. */
export function parseLabelSelector(text: string): readonly LabelRequirement[] {
  // Commas inside of parentheses belong to a list of values.
  return text.split(/,(?![^(]*\))/).map((part) => labelRequirement(part.trim()));
}

function labelRequirement(part: string): LabelRequirement {
  const [, not, named] = EXISTENCE.exec(part) ?? [];
  if (named !== undefined) return { key: named, operator: not === '!' ? 'DoesNotExist' : 'Exists', values: [] };
  const [, key, sign, values] = EQUALITY.exec(part) ?? MEMBERSHIP.exec(part) ?? [];
  if (key === undefined || values === undefined)
    throw new SelectorError(
      `${JSON.stringify(part)} is not a label selector, such as app=web, tier in (a, b) or !canary`,
    );
  const operator = sign === '!=' || sign === 'notin' ? 'NotIn' : 'In';
  return { key, operator, values: values.split(',').map((value) => value.trim()) };
}

const FIELD = /^([A-Za-z]\w*(?:\.[A-Za-z]\w*)*)(!=|==?)([^,=!\\\p{Cc}]*)$/u;

/** `type=kubernetes.io/tls,metadata.name!=old`. Throws SelectorError. */
export function parseFieldSelector(text: string): readonly FieldRequirement[] {
  return text.split(',').map((part) => {
    const [, path, sign, value] = FIELD.exec(part.trim()) ?? [];
    if (path === undefined || value === undefined)
      throw new SelectorError(
        `${JSON.stringify(part)} is not a field selector, such as metadata.name=web or type!=Opaque`,
      );
    return { path: path.split('.'), isEqual: sign !== '!=', value };
  });
}

/** What narrows a watched resource; each part that is missing lets everything pass. */
export type Narrowing = Pick<WatchedResource, 'namespaces' | 'labelSelector' | 'fieldSelector'>;

export type Selects = (object: Readonly<Record<string, unknown>>, namespace: string) => boolean;

/**
 * Whether an object belongs to a watched resource, as the API server would decide it for a list; undefined: every one does.
 */
export function selectionOf({ namespaces, labelSelector, fieldSelector }: Narrowing): Selects | undefined {
  if (namespaces === undefined && labelSelector === undefined && fieldSelector === undefined) return undefined;
  const labels = labelSelector === undefined ? [] : parseLabelSelector(labelSelector);
  const fields = fieldSelector === undefined ? [] : parseFieldSelector(fieldSelector);
  return (object, namespace) =>
    (namespaces === undefined || namespaces.includes(namespace)) &&
    labels.every((requirement) => meetsLabel(object, requirement)) &&
    fields.every(({ path, isEqual, value }) => (textAt(object, path) === value) === isEqual);
}

function meetsLabel(object: unknown, { key, operator, values }: LabelRequirement): boolean {
  const [value] = valuesAt(object, ['metadata', 'labels', key]);
  switch (operator) {
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'In':
      return typeof value === 'string' && values.includes(value);
    case 'NotIn':
      return typeof value !== 'string' || !values.includes(value);
  }
}

/** A field that is missing compares as the empty text. */
function textAt(object: unknown, path: readonly string[]): string {
  const [value] = valuesAt(object, path);
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
}

/** The one name that the resource is narrowed to, if it is. */
export function onlyName({ fieldSelector }: Narrowing): string | undefined {
  const fields = fieldSelector === undefined ? [] : parseFieldSelector(fieldSelector);
  return fields.find(({ path, isEqual }) => isEqual && path.join('.') === 'metadata.name')?.value;
}
