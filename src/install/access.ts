import { inNamespace } from '../config/resources/controller-resources.js';
import { patchedResources } from '../config/resources/patched-resources.js';
import type { RenderConfig, WatchedResource } from '../config/render-config.js';
import { onlyName } from '../config/resources/selection.js';
import { groupOf } from '../cluster/client/api-group.js';
import { CONFIG_MAP } from './config-map.js';
import {
  DEFAULT_TLS_SECRET,
  type InstallOptions,
  type Manifest,
  metadata,
  NAME,
  OWNED_SET,
  publishedNamespace,
  QUARANTINE_SECRET,
  STREAM_SECRET,
  TLS_SECRET,
} from './manifest.js';
import { ownerRule, WATCH_DENIALS, WRITE_REPORTS } from './route-reports.js';

const RBAC = 'rbac.authorization.k8s.io';
/** A server-side apply needs patch, and create if the object does not exist. */
export const APPLY = ['get', 'create', 'patch', 'delete'];
export const READ = ['get', 'list', 'watch'];

interface Account {
  readonly name: string;
  readonly namespace: string;
}

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly verbs: readonly string[];
}

/**
 * The server's service account and permissions. It reads the watched resources, and writes only its own objects, Events,
 * route reports, and the statuses that components patch.
 */
export function serverAccess(
  loaded: RenderConfig,
  { namespace, fullname, values }: Pick<InstallOptions, 'namespace' | 'fullname'> & Partial<InstallOptions>,
): Manifest[] {
  const config = { ...loaded, watchedResources: inNamespace(namespace, loaded.watchedResources) };
  const isLimited = (values?.watchNamespaces ?? []).length > 0;
  const hasReports = values?.routeReports.enabled !== false;
  const reports = hasReports ? [WRITE_REPORTS] : [];
  const writes = [WRITE_EVENTS, ...reports];
  const cluster = [
    ...watchedRules(config, undefined),
    ...(isLimited ? [] : writes),
    webhookRule(fullname),
    ...(hasReports ? [ownerRule(fullname)] : []),
  ];
  const limited = isLimited ? { writes, reports } : { writes: [], reports: [] };
  return [
    serviceAccount(NAME, namespace),
    { apiVersion: `${RBAC}/v1`, kind: 'ClusterRole', metadata: metadata(fullname), rules: cluster },
    binding('ClusterRoleBinding', fullname, [{ name: NAME, namespace }]),
    ...namespacedAccess(NAME, namespace, [
      ...NAMESPACE_RULES,
      ...(config.apply.kinds.length > 0 ? RECORD_APPLIED : []),
      ...appliedRules(config),
      ...watchedRules(config, namespace),
      ...limited.writes,
      ...(hasReports ? [WATCH_DENIALS] : []),
    ]),
    ...accessElsewhere(config, namespace, fullname, limited),
  ];
}

/** A Pod gets the account's token only if it mounts it explicitly. */
export function serviceAccount(name: string, namespace: string): Manifest {
  const automountServiceAccountToken = false;
  return {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: metadata(name, namespace),
    automountServiceAccountToken,
  };
}

/** A Role and its binding, by default to the account of the same name. */
export function namespacedAccess(
  name: string,
  namespace: string,
  rules: readonly Rule[],
  accounts: readonly Account[] = [{ name, namespace }],
): Manifest[] {
  const role = { apiVersion: `${RBAC}/v1`, kind: 'Role', metadata: metadata(name, namespace), rules };
  return [role, binding('RoleBinding', name, accounts, namespace)];
}

/** For followers. Published parts are named by their digest, so only the namespace can narrow this rule. */
export const READ_SECRETS: Rule = { apiGroups: [''], resources: ['secrets'], verbs: READ };

/** For the publisher, which writes the parts and the index, and deletes unused parts. */
export const PUBLISH_SECRETS: Rule = {
  apiGroups: [''],
  resources: ['secrets'],
  verbs: ['get', 'list', 'create', 'update', 'delete'],
};

/** An Event is created in the namespace of its object. */
export const WRITE_EVENTS: Rule = { apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['create', 'patch'] };

/** No create, so that a registration that was deleted in an emergency stays deleted. */
export const webhookRule = (fullname: string): Rule => ({
  apiGroups: ['admissionregistration.k8s.io'],
  resources: ['validatingwebhookconfigurations'],
  resourceNames: [fullname],
  verbs: [...READ, 'patch'],
});

/** RBAC cannot limit `create` by name. */
export const NAMESPACE_RULES: readonly Rule[] = [
  { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['create'] },
  {
    apiGroups: ['coordination.k8s.io'],
    resources: ['leases'],
    resourceNames: [NAME],
    verbs: ['get', 'update', 'patch'],
  },
  { apiGroups: [''], resources: ['secrets'], verbs: ['create'] },
  {
    apiGroups: [''],
    resources: ['secrets'],
    resourceNames: [TLS_SECRET, DEFAULT_TLS_SECRET, QUARANTINE_SECRET],
    verbs: [...READ, 'patch'],
  },
  { apiGroups: [''], resources: ['secrets'], resourceNames: [STREAM_SECRET], verbs: [...READ, 'update'] },
  { apiGroups: [''], resources: ['configmaps'], resourceNames: [CONFIG_MAP], verbs: READ },
  { apiGroups: ['rendergate.dev'], resources: ['renderconfigs'], verbs: READ },
  { apiGroups: ['rendergate.dev'], resources: ['renderconfigs/status'], verbs: ['patch'] },
  { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: READ },
];

/** For the ConfigMap that records the rendered resources. */
export const RECORD_APPLIED: readonly Rule[] = [
  { apiGroups: [''], resources: ['configmaps'], verbs: ['create'] },
  { apiGroups: [''], resources: ['configmaps'], resourceNames: [OWNED_SET], verbs: ['get', 'update'] },
];

/** One rule for each API group. No list or watch is needed, because objects are read by name. */
function appliedRules({ apply }: RenderConfig): Rule[] {
  const groups = [...new Set(apply.kinds.map(groupOf))].sort();
  return groups.map((group) => {
    const resources = apply.kinds.filter((kind) => groupOf(kind) === group).map(({ resource }) => resource);
    return { apiGroups: [group], resources: [...new Set(resources)].sort(), verbs: APPLY };
  });
}

/** A Role in each other namespace. Those namespaces must exist, except the published one, which the install creates. */
function accessElsewhere(
  config: RenderConfig,
  own: string,
  fullname: string,
  { writes, reports }: Record<'writes' | 'reports', readonly Rule[]>,
): Manifest[] {
  const { apply, watchedResources } = config;
  const applied = apply.kinds.length === 0 ? [] : apply.namespaces;
  const published = publishedNamespace(own);
  const named = new Set([published, ...applied, ...watchedResources.flatMap(({ namespaces = [] }) => namespaces)]);
  named.delete(own);
  return [...named].sort().flatMap((namespace) => {
    const rules = [
      ...(namespace === published ? [PUBLISH_SECRETS, ...reports] : writes),
      ...(applied.includes(namespace) ? appliedRules(config) : []),
      ...watchedRules(config, namespace),
    ];
    // Another install may need a Role in the same namespace.
    return namespacedAccess(namespace === published ? NAME : fullname, namespace, rules, [
      { name: NAME, namespace: own },
    ]);
  });
}

/**
 * Reads the resources that are watched in `namespace` (cluster-wide if undefined), and patches the statuses that
 * components set. Optional resources are included, because their CRD may be installed later.
 */
function watchedRules(config: RenderConfig, namespace: string | undefined): Rule[] {
  const isInScope = ({ namespaces }: WatchedResource): boolean =>
    namespace === undefined ? namespaces === undefined : namespaces?.includes(namespace) === true;
  return [
    ...rulesOf(config.watchedResources.filter(isInScope), '', READ),
    ...rulesOf(patchedResources(config).filter(isInScope), '/status', ['patch']),
  ];
}

/** One rule for each API group, and one more for each resource of which a single object is watched. */
function rulesOf(watched: readonly WatchedResource[], part: string, verbs: readonly string[]): Rule[] {
  const whole = watched.filter((one) => onlyName(one) === undefined);
  const rules = [...new Set(whole.map(groupOf))].sort().map((group) => {
    const resources = whole.filter((one) => groupOf(one) === group).map(({ resource }) => `${resource}${part}`);
    return { apiGroups: [group], resources: [...new Set(resources)].sort(), verbs };
  });
  const single = watched.flatMap((one) => {
    const name = onlyName(one);
    const resources = [`${one.resource}${part}`];
    return name === undefined ? [] : [{ apiGroups: [groupOf(one)], resources, resourceNames: [name], verbs }];
  });
  return [...rules, ...single];
}

function binding(
  kind: 'ClusterRoleBinding' | 'RoleBinding',
  name: string,
  accounts: readonly Account[],
  namespace?: string,
): Manifest {
  return {
    apiVersion: `${RBAC}/v1`,
    kind,
    metadata: metadata(name, namespace),
    roleRef: { apiGroup: RBAC, kind: kind === 'RoleBinding' ? 'Role' : 'ClusterRole', name },
    subjects: accounts.map((account) => ({ kind: 'ServiceAccount', ...account })),
  };
}
