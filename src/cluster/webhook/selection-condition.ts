import type { WatchedResource } from '../../config/render-config.js';
import {
  type FieldRequirement,
  type LabelRequirement,
  parseFieldSelector,
  parseLabelSelector,
} from '../../config/resources/selection.js';
import { groupOf } from '../client/api-group.js';

/**
 * A CEL expression that matches a request if the new or the old object passes the resource's namespaces and selectors.
 * Undefined if the resource has none.
 */
export function selectionCondition(watched: WatchedResource): string | undefined {
  const { namespaces, labelSelector, fieldSelector, resource } = watched;
  const labels = labelSelector === undefined ? [] : parseLabelSelector(labelSelector).map(labelCondition);
  const fields = fieldSelector === undefined ? [] : parseFieldSelector(fieldSelector).map(fieldCondition);
  const own = [...labels, ...fields];
  const conditions = [
    ...(namespaces === undefined ? [] : [`request.namespace in ${JSON.stringify(namespaces)}`]),
    ...(own.length === 0 ? [] : [newOrOld(own.join(' && '))]),
  ];
  if (conditions.length === 0) return undefined;
  const isOther = `request.resource.group != '${groupOf(watched)}' || request.resource.resource != '${resource}'`;
  return `${isOther} || (${conditions.join(' && ')})`;
}

/** Whether the new or the old object, as `o`, meets a CEL predicate. */
export function newOrOld(predicate: string): string {
  return `[object, oldObject].exists(o, o != null && ${predicate})`;
}

function labelCondition({ key, operator, values }: LabelRequirement): string {
  const name = JSON.stringify(key);
  const exists = `has(o.metadata.labels) && ${name} in o.metadata.labels`;
  const isIn = `${exists} && o.metadata.labels[${name}] in ${JSON.stringify(values)}`;
  return { Exists: `(${exists})`, DoesNotExist: `!(${exists})`, In: `(${isIn})`, NotIn: `!(${isIn})` }[operator];
}

/** A missing field compares as the empty string. */
function fieldCondition({ path, isEqual, value }: FieldRequirement): string {
  const fields = path.map((_, at) => ['o', ...path.slice(0, at + 1)].join('.'));
  const exists = fields.map((field) => `has(${field})`).join(' && ');
  const same =
    value === ''
      ? `(!(${exists}) || string(${fields.at(-1)}) == "")`
      : `(${exists} && string(${fields.at(-1)}) == ${JSON.stringify(value)})`;
  return isEqual ? same : `!${same}`;
}
