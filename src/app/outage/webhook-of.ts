import { isDeepStrictEqual } from 'node:util';
import type { AdmissionRequest } from '../../admission/decode-review.js';
import {
  BEST_EFFORT_WEBHOOK_NAME,
  CONFIG_WEBHOOK_NAME,
  DEPENDENCY_WEBHOOK_NAME,
  WEBHOOK_NAME,
} from '../../cluster/webhook/webhook-configuration.js';
import { entriesOf, listAt, ownValue, valueAt } from '../../config/schema-issues.js';
import { GROUP, MAX_NAMES } from '../../install/webhook-gateway-rules.js';
import type { OwnNames } from './owners.js';

/**
 * The webhook of an install that matches a request. An AdmissionReview does not say, so this repeats the matchConditions
 * of src/install/webhook-rules.ts. What is not known to be another's counts as ours.
 */
export function webhookOf(request: AdmissionRequest, namespace: string, own: OwnNames): string {
  const { group, resource, operation } = request;
  const isServed = (group === 'networking.k8s.io' && resource === 'ingresses') || group === GROUP;
  if (request.namespace === namespace) return isServed ? BEST_EFFORT_WEBHOOK_NAME : CONFIG_WEBHOOK_NAME;
  if (operation === 'DELETE' || isFinalizing(request)) return BEST_EFFORT_WEBHOOK_NAME;
  if (group === '' && ['services', 'secrets'].includes(resource)) return DEPENDENCY_WEBHOOK_NAME;
  return isBestEffort(request, own) ? BEST_EFFORT_WEBHOOK_NAME : WEBHOOK_NAME;
}

function isBestEffort(request: AdmissionRequest, { ingressClasses, gatewayClasses, gateways }: OwnNames): boolean {
  const objects = [request.object, request.oldObject].filter((object) => object !== undefined);
  const namesNone = (names: readonly unknown[] | undefined, namesOf: (object: unknown) => unknown[]): boolean =>
    names !== undefined && !objects.flatMap(namesOf).some((name) => names.includes(name));
  switch (`${request.group}/${request.resource}`) {
    case 'networking.k8s.io/ingressclasses':
      return request.operation === 'UPDATE';
    case 'networking.k8s.io/ingresses':
      return namesNone(ingressClasses && ['', ...ingressClasses], (object) => [ingressClassOf(object)]);
    case `${GROUP}/gatewayclasses`:
    case `${GROUP}/referencegrants`:
      return gatewayClasses !== undefined;
    case `${GROUP}/gateways`:
      return namesNone(gatewayClasses, (object) => [valueAt(object, ['spec', 'gatewayClassName'])]);
    case `${GROUP}/httproutes`:
      return (
        (gateways?.length ?? 0) <= MAX_NAMES && namesNone(gateways, (route) => parentsOf(route, request.namespace))
      );
    default:
      return false;
  }
}

function ingressClassOf(ingress: unknown): unknown {
  const annotated = valueAt(ingress, ['metadata', 'annotations', 'kubernetes.io/ingress.class']);
  return valueAt(ingress, ['spec', 'ingressClassName']) ?? annotated ?? '';
}

function parentsOf(route: unknown, namespace: string): string[] {
  const field = (parent: unknown, name: string, otherwise: string): string => {
    const value = ownValue(parent, name);
    return typeof value === 'string' ? value : otherwise;
  };
  return listAt(ownValue(route, 'spec'), 'parentRefs')
    .filter((parent) => field(parent, 'group', GROUP) === GROUP && field(parent, 'kind', 'Gateway') === 'Gateway')
    .map((parent) => `${field(parent, 'namespace', namespace)}/${field(parent, 'name', '')}`);
}

function isFinalizing({ operation, object, oldObject }: AdmissionRequest): boolean {
  if (operation !== 'UPDATE' || valueAt(oldObject, ['metadata', 'deletionTimestamp']) === undefined) return false;
  const content = (of: unknown): unknown => [
    new Map(entriesOf(of).filter(([key]) => key !== 'metadata')),
    valueAt(of, ['metadata', 'labels']),
    valueAt(of, ['metadata', 'annotations']),
  ];
  return isDeepStrictEqual(content(object), content(oldObject));
}
