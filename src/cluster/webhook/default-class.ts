import { valueAt } from '../../config/schema/schema-issues.js';

export const IS_DEFAULT = 'ingressclass.kubernetes.io/is-default-class';

/** Whether an IngressClass takes the Ingresses that name no class. */
export function isDefaultClass(object: unknown): boolean {
  return valueAt(object, ['metadata', 'annotations', IS_DEFAULT]) === 'true';
}
