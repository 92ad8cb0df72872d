import { valueAt } from '../config/schema/schema-issues.js';
import type { Manifest } from './manifest.js';
import { overlay } from './values.js';

/** Writes to the classes are reviewed, so an upgrade during an outage must not need one. Installs share the CRD. */
const UNLABELLED = ['IngressClass', 'GatewayClass', 'CustomResourceDefinition'];

/** Adds labels to an object and to its Pod template. Their own labels take precedence. */
export function withCommonLabels(object: Manifest, labels: Readonly<Record<string, string>>): Manifest {
  if (Object.keys(labels).length === 0 || UNLABELLED.includes(object.kind)) return object;
  const labelled = { metadata: { labels } };
  const hasPods = valueAt(object, ['spec', 'template']) !== undefined;
  const added = { ...labelled, ...(hasPods && { spec: { template: labelled } }) };
  // The outer call restores the object's own labels, and the inner one keeps the order of its fields.
  return overlay(overlay(object, added, 'keep'), object, 'keep') as Manifest;
}
