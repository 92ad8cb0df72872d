import { GATEWAYS } from '../config/inherited-spec.js';
import type { WatchedResource } from '../config/render-config.js';
import { groupOf, versionOf } from '../cluster/client/api-group.js';
import { newOrOld, selectionCondition } from '../cluster/webhook/selection-condition.js';
import type { ClassOwnership } from '../cluster/webhook/webhook-classes.js';
import {
  BEST_EFFORT_WEBHOOK_NAME,
  DEPENDENCY_WEBHOOK_NAME,
  type MatchCondition,
  WEBHOOK_NAME,
  type WebhookMatch,
  type WebhookRule,
} from '../cluster/webhook/webhook-configuration.js';
import type { GatewayOwnership } from '../cluster/webhook/webhook-gateways.js';
import { gatewayBypass, IS_GATEWAY_API, nonBlockingGatewayRequests } from './webhook-gateway-rules.js';

const MAX_CONDITION_NAME = 63;
const WRITES = ['CREATE', 'UPDATE'];
const ALL_OPERATIONS = [...WRITES, 'DELETE'];

const IS_INGRESS = "(request.resource.group == 'networking.k8s.io' && request.resource.resource == 'ingresses')";
const IS_CLASS = "(request.resource.group == 'networking.k8s.io' && request.resource.resource == 'ingressclasses')";

/** The class that Ingress `o` names, or ''. As in the shipped templates, the field wins over the annotation. */
const CLASS_NAME =
  "o.?spec.?ingressClassName.orValue(o.metadata.?annotations[?'kubernetes.io/ingress.class'].orValue(''))";

/** An update of a terminating object that leaves its content alone. A namespace cannot be deleted without these. */
const IS_FINALIZING = [
  "request.operation == 'UPDATE'",
  'has(oldObject.metadata.deletionTimestamp)',
  'size(object) == size(oldObject)',
  "object.all(key, key == 'metadata' || object[?key] == oldObject[?key])",
  "['labels', 'annotations'].all(key, object.metadata[?key] == oldObject.metadata[?key])",
].join(' && ');

/** Leader elections must never wait for a review, even if the configuration asks for one. */
const NO_LEASE: MatchCondition = {
  name: 'no-lease',
  expression: "!(request.resource.group == 'coordination.k8s.io' && request.resource.resource == 'leases')",
};

/**
 * Divides the reviewed requests among the webhooks, by what should happen when no replica answers. No request matches
 * two of them. Without `classes`, every Ingress counts as served, and without `gateways` every Gateway and route.
 */
export function webhookMatches(
  reviewed: readonly WatchedResource[],
  namespace: string,
  classes?: ClassOwnership,
  gateways?: GatewayOwnership,
): ReadonlyMap<string, WebhookMatch> {
  if (gateways?.isAbsent === true) return webhookMatches(withoutGatewayApi(reviewed), namespace, classes);
  const match = (
    resources: readonly WatchedResource[],
    operations: readonly string[],
    conditions: readonly MatchCondition[],
  ): WebhookMatch => ({
    rules: resources.map((resource) => ruleOf(resource, operations)),
    matchConditions: [NO_LEASE, ...resources.flatMap(selected), ...conditions],
  });
  const nonBlocking = nonBlockingRequests(classes, gateways);
  const blocking = { name: 'not-best-effort', expression: `!(${nonBlocking})` };
  // The other webhooks exclude the install's namespace, but applications may share it.
  const bestEffort = {
    name: 'best-effort',
    expression: `has(request.namespace) && request.namespace == '${namespace}' ? (${IS_INGRESS} || ${IS_GATEWAY_API}) : (${nonBlocking})`,
  };
  const bypass = [
    ...(classes === undefined ? [] : otherControllerBypass(classes)),
    ...(gateways === undefined ? [] : gatewayBypass(gateways)),
  ];
  const primary = reviewed.filter((resource) => !isDependency(resource));
  return new Map([
    [WEBHOOK_NAME, match(primary, WRITES, [blocking, ...bypass])],
    [
      DEPENDENCY_WEBHOOK_NAME,
      match(reviewed.filter(isDependency), WRITES, [{ name: 'not-finalizing', expression: `!(${IS_FINALIZING})` }]),
    ],
    [BEST_EFFORT_WEBHOOK_NAME, match(reviewed, ALL_OPERATIONS, [bestEffort, ...bypass])],
  ]);
}

/** For a registration with one webhook for all resources. Its matchConditions belong to whoever installed it. */
export function singleWebhookMatch(
  reviewed: readonly WatchedResource[],
  gateways?: GatewayOwnership,
): ReadonlyMap<string, WebhookMatch> {
  if (gateways?.isAbsent === true) return singleWebhookMatch(withoutGatewayApi(reviewed));
  return new Map([[WEBHOOK_NAME, { rules: reviewed.map((resource) => ruleOf(resource, ALL_OPERATIONS)) }]]);
}

function withoutGatewayApi(reviewed: readonly WatchedResource[]): readonly WatchedResource[] {
  return reviewed.filter(({ alias, requires = [] }) => alias !== GATEWAYS && !requires.includes(GATEWAYS));
}

/** The requests that an outage must not block, as a CEL expression. */
function nonBlockingRequests(classes: ClassOwnership | undefined, gateways: GatewayOwnership | undefined): string {
  const cases = [
    "request.operation == 'DELETE'",
    IS_FINALIZING,
    // The upgrade that repairs a broken install updates its IngressClass.
    `${IS_CLASS} && request.operation == 'UPDATE'`,
  ];
  // An unknown class cannot become ours during an outage, because creating an IngressClass of ours fails closed.
  if (classes !== undefined)
    cases.push(`${IS_INGRESS} && !${newOrOld(`${CLASS_NAME} in ${JSON.stringify(['', ...classes.own])}`)}`);
  if (gateways !== undefined) cases.push(...nonBlockingGatewayRequests(gateways));
  return cases.map((expression) => `(${expression})`).join(' || ');
}

/** Lists the classes of other controllers, not ours, so that a class of ours is reviewed from the moment it exists. */
function otherControllerBypass({ controller, foreign }: ClassOwnership): MatchCondition[] {
  const mayBeServed = newOrOld(`!(${CLASS_NAME} in ${JSON.stringify(foreign)})`);
  const isOwnClass = newOrOld(`o.spec.controller == ${JSON.stringify(controller)}`);
  return [
    { name: 'no-foreign-ingress', expression: `!${IS_INGRESS} || ${mayBeServed}` },
    { name: 'no-foreign-class', expression: `!${IS_CLASS} || ${isOwnClass}` },
  ];
}

function isDependency(watched: WatchedResource): boolean {
  return groupOf(watched) === '' && ['services', 'secrets'].includes(watched.resource);
}

function selected(watched: WatchedResource): MatchCondition[] {
  const expression = selectionCondition(watched);
  return expression === undefined
    ? []
    : [{ name: `selected-${watched.alias}`.slice(0, MAX_CONDITION_NAME), expression }];
}

function ruleOf(watched: WatchedResource, operations: readonly string[]): WebhookRule {
  const group = groupOf(watched);
  const scope = SCOPES[`${group}/${watched.resource}`] ?? '*';
  const apiVersions = [...new Set([versionOf(watched), ...(watched.otherVersions ?? [])])];
  return { apiGroups: [group], apiVersions, operations, resources: [watched.resource], scope };
}

/** Of the kinds that load balancers are configured by. Of any other the API server decides; a wrong scope would match nothing. */
const SCOPES: Readonly<Record<string, 'Cluster' | 'Namespaced'>> = {
  '/configmaps': 'Namespaced',
  '/endpoints': 'Namespaced',
  '/namespaces': 'Cluster',
  '/nodes': 'Cluster',
  '/pods': 'Namespaced',
  '/secrets': 'Namespaced',
  '/services': 'Namespaced',
  'discovery.k8s.io/endpointslices': 'Namespaced',
  'gateway.networking.k8s.io/gatewayclasses': 'Cluster',
  'gateway.networking.k8s.io/gateways': 'Namespaced',
  'gateway.networking.k8s.io/grpcroutes': 'Namespaced',
  'gateway.networking.k8s.io/httproutes': 'Namespaced',
  'gateway.networking.k8s.io/referencegrants': 'Namespaced',
  'gateway.networking.k8s.io/tcproutes': 'Namespaced',
  'gateway.networking.k8s.io/tlsroutes': 'Namespaced',
  'networking.k8s.io/ingressclasses': 'Cluster',
  'networking.k8s.io/ingresses': 'Namespaced',
};
