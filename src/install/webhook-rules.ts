import { isDeepStrictEqual } from 'node:util';
import { groupOf, versionOf } from '../cluster/client/api-group.js';
import type { OwnNames } from '../cluster/webhook/owner-index.js';
import type { ClusterOwners } from '../cluster/webhook/owner-watches.js';
import { selectionCondition } from '../cluster/webhook/selection-condition.js';
import {
  BEST_EFFORT_WEBHOOK_NAME,
  CONFIG_WEBHOOK_NAME,
  DEPENDENCY_WEBHOOK_NAME,
  type MatchCondition,
  WEBHOOK_NAME,
  type WebhookMatch,
  type WebhookRule,
} from '../cluster/webhook/webhook-configuration.js';
import { CLUSTER_SCOPED } from '../config/resources/cluster-scoped.js';
import type { WatchedResource } from '../config/render-config.js';
import { entriesOf, valueAt } from '../config/schema/schema-issues.js';
import { GATEWAY_GROUP } from '../manifests/gateway-kinds.js';
import { bypassConditions, nonBlockingByOwnership } from './ownership-conditions.js';
import {
  allOf,
  anyOf,
  isOperation,
  isResource,
  type MatchedRequest,
  not,
  type RequestCondition,
} from './request-condition.js';

const MAX_CONDITION_NAME = 63;
const WRITES = ['CREATE', 'UPDATE'];
const ALL_OPERATIONS = [...WRITES, 'DELETE'];
const NETWORKING = 'networking.k8s.io/v1';
const UNKNOWN_OWNERS: ClusterOwners = { names: {}, absent: [] };

/** An update of a terminating object that leaves its content alone. A namespace cannot be deleted without these. */
const IS_FINALIZING = allOf(isOperation('UPDATE'), {
  cel: () =>
    [
      'has(oldObject.metadata.deletionTimestamp)',
      'size(object) == size(oldObject)',
      "object.all(key, key == 'metadata' || object[?key] == oldObject[?key])",
      "['labels', 'annotations'].all(key, object.metadata[?key] == oldObject.metadata[?key])",
    ].join(' && '),
  test: ({ object, oldObject }) =>
    valueAt(oldObject, ['metadata', 'deletionTimestamp']) !== undefined &&
    isDeepStrictEqual(contentOf(object), contentOf(oldObject)),
});

/** Leader elections must never wait for a review, even if the configuration asks for one. */
const NO_LEASE: MatchCondition = {
  name: 'no-lease',
  expression: `!${isResource({ apiVersion: 'coordination.k8s.io/v1', resource: 'leases' }).cel()}`,
};

/**
 * Divides the reviewed requests among the webhooks, by what should happen when no replica answers. No request matches
 * two of them. Without `owners`, every object counts as served.
 */
export function webhookMatches(
  all: readonly WatchedResource[],
  namespace: string,
  { names, absent }: ClusterOwners = UNKNOWN_OWNERS,
): ReadonlyMap<string, WebhookMatch> {
  const reviewed = withoutAbsent(all, absent);
  const match = (
    resources: readonly WatchedResource[],
    operations: readonly string[],
    conditions: readonly MatchCondition[],
  ): WebhookMatch => ({
    rules: resources.map((resource) => ruleOf(resource, operations)),
    matchConditions: [NO_LEASE, ...resources.flatMap(selected), ...conditions].map(({ name, expression }) => ({
      name: name.slice(0, MAX_CONDITION_NAME),
      expression,
    })),
  });
  const nonBlocking = isNonBlocking(names, reviewed);
  const blocking = { name: 'not-best-effort', expression: not(nonBlocking).cel() };
  // The other webhooks exclude the install's namespace, but applications may share it.
  const bestEffort = {
    name: 'best-effort',
    expression: `has(request.namespace) && request.namespace == '${namespace}' ? (${isRoutingCel(reviewed)}) : ${nonBlocking.cel()}`,
  };
  const notFinalizing = { name: 'not-finalizing', expression: not(IS_FINALIZING).cel() };
  const bypass = bypassConditions(names);
  const dependencies = reviewed.filter((watched) => isDependency(groupOf(watched), watched.resource));
  const primary = reviewed.filter((watched) => !dependencies.includes(watched));
  return new Map([
    [WEBHOOK_NAME, match(primary, WRITES, [blocking, ...bypass])],
    [DEPENDENCY_WEBHOOK_NAME, match(dependencies, WRITES, [notFinalizing])],
    [BEST_EFFORT_WEBHOOK_NAME, match(reviewed, ALL_OPERATIONS, [bestEffort, ...bypass])],
  ]);
}

/** The webhook of an install in `namespace` that sent a request. An AdmissionReview does not say. */
export function webhookOf(
  request: MatchedRequest,
  namespace: string,
  names: OwnNames,
  watched: readonly WatchedResource[] = [],
): string {
  const { group, resource } = request;
  if (request.namespace === namespace)
    return ['renderconfigs', 'configmaps'].includes(resource) ? CONFIG_WEBHOOK_NAME : BEST_EFFORT_WEBHOOK_NAME;
  if (isNonBlocking(names, watched).test(request)) return BEST_EFFORT_WEBHOOK_NAME;
  return isDependency(group, resource) ? DEPENDENCY_WEBHOOK_NAME : WEBHOOK_NAME;
}

/** The requests that an outage must not block. */
function isNonBlocking(names: OwnNames, watched: readonly WatchedResource[]): RequestCondition {
  return anyOf(
    isOperation('DELETE'),
    IS_FINALIZING,
    // The upgrade that repairs a broken install updates its IngressClass.
    allOf(isResource({ apiVersion: NETWORKING, resource: 'ingressclasses' }), isOperation('UPDATE')),
    ...nonBlockingByOwnership(names),
    ...watched.filter((one) => isOtherProjects(one) && !(one.alias in names)).map(isResource),
  );
}

/** Such as another controller's policy. It fails open even while `names` does not say which objects are ours. */
function isOtherProjects(watched: WatchedResource): boolean {
  return watched.ownership?.by === 'shared' && watched.ownership.failOpen && groupOf(watched) !== GATEWAY_GROUP;
}

/** Matches Ingresses, the Gateway API, and other kinds with a class or a parent. */
function isRoutingCel(reviewed: readonly WatchedResource[]): string {
  const others = reviewed.filter((watched) => watched.ownership?.owners.length && groupOf(watched) !== GATEWAY_GROUP);
  const kinds = [{ apiVersion: NETWORKING, resource: 'ingresses' }, ...others].map((type) => isResource(type).cel());
  return [...new Set(kinds), `request.resource.group == '${GATEWAY_GROUP}'`].join(' || ');
}

/** Drops the absent resources and those that require one, or whose owners are all dropped. */
function withoutAbsent(reviewed: readonly WatchedResource[], absent: readonly string[]): readonly WatchedResource[] {
  const isAbsent = (alias: string): boolean => absent.includes(alias);
  const dropped = reviewed.filter(
    ({ alias, requires = [], ownership: { owners = [] } = {} }) =>
      isAbsent(alias) || requires.some(isAbsent) || (owners.length > 0 && owners.every(isAbsent)),
  );
  if (dropped.length === 0) return reviewed;
  const kept = reviewed.filter((watched) => !dropped.includes(watched));
  return withoutAbsent(kept, [...absent, ...dropped.map(({ alias }) => alias)]);
}

function contentOf(object: unknown): unknown {
  return [
    new Map(entriesOf(object).filter(([key]) => key !== 'metadata')),
    valueAt(object, ['metadata', 'labels']),
    valueAt(object, ['metadata', 'annotations']),
  ];
}

function isDependency(group: string, resource: string): boolean {
  return group === '' && ['services', 'secrets'].includes(resource);
}

function selected(watched: WatchedResource): MatchCondition[] {
  const expression = selectionCondition(watched);
  return expression === undefined ? [] : [{ name: `selected-${watched.alias}`, expression }];
}

function ruleOf(watched: WatchedResource, operations: readonly string[]): WebhookRule {
  const apiVersions = [...new Set([versionOf(watched), ...(watched.otherVersions ?? [])])];
  return {
    apiGroups: [groupOf(watched)],
    apiVersions,
    operations,
    resources: [watched.resource],
    scope: scopeOf(watched),
  };
}

/** A wrong scope would match nothing, so it is left open for the kinds of other projects. */
function scopeOf(watched: WatchedResource): NonNullable<WebhookRule['scope']> {
  const group = groupOf(watched);
  if (group !== GATEWAY_GROUP && !KNOWN_SCOPE.includes(`${group}/${watched.resource}`)) return '*';
  return CLUSTER_SCOPED.has(watched.kind) ? 'Cluster' : 'Namespaced';
}

const KNOWN_SCOPE = [
  ...['configmaps', 'endpoints', 'namespaces', 'nodes', 'pods', 'secrets', 'services'].map((name) => `/${name}`),
  'discovery.k8s.io/endpointslices',
  'networking.k8s.io/ingressclasses',
  'networking.k8s.io/ingresses',
];
