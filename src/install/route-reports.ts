// The RouteReport CRD, and the roles of the people who read an install.
import { groupOf } from '../cluster/client/api-group.js';
import { ROUTE_REPORTS } from '../cluster/reports/report-object.js';
import type { RenderConfig } from '../config/render-config.js';
import { HOST_OWNERSHIP } from '../config/shipped-contract.js';
import { CONFIG_MAP } from './config-map.js';
import { type InstallOptions, type Manifest, metadata, NAME } from './manifest.js';
import { hasProxy } from './proxy.js';

const RBAC = 'rbac.authorization.k8s.io';
const REPORTS = { apiGroups: [groupOf(ROUTE_REPORTS)], resources: [ROUTE_REPORTS.resource] };
const GET_AND_LIST = ['get', 'list'];
const OPERATOR_ROLE = `${NAME}-operator`;

export const WRITE_REPORTS = { ...REPORTS, verbs: ['list', 'create', 'patch', 'delete'] };
export const READ_REPORTS = { ...REPORTS, verbs: ['get', 'list', 'watch'] };
/** The leader copies the denials of all replicas into the reports. */
export const WATCH_DENIALS = { apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['list', 'watch'] };

/** This role owns the reports. So they go away with an uninstall, and with a rollback to a release that has none. */
export function viewRoleName(fullname: string): string {
  return `${fullname}:view-routes`;
}

export const ownerRule = (fullname: string) => ({
  apiGroups: [RBAC],
  resources: ['clusterroles'],
  resourceNames: [viewRoleName(fullname)],
  verbs: ['get'],
});

export const FIND_INSTALLS = {
  apiGroups: ['admissionregistration.k8s.io'],
  resources: ['validatingwebhookconfigurations'],
  verbs: ['list'],
};

/** What `status`, `routes` and `explain --url` read in all namespaces. */
export const OPERATOR_CLUSTER_RULES = [
  READ_REPORTS,
  FIND_INSTALLS,
  { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: ['list'] },
  { apiGroups: ['networking.k8s.io'], resources: ['ingresses'], verbs: GET_AND_LIST },
  {
    apiGroups: ['gateway.networking.k8s.io'],
    resources: ['gateways', 'grpcroutes', 'httproutes', 'listenersets', 'tcproutes', 'tlsroutes'],
    verbs: GET_AND_LIST,
  },
];

/** What `status` and `wait` read in the install's namespace. */
export const OPERATOR_RULES = [
  { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
  { apiGroups: [''], resources: ['pods/proxy'], verbs: ['get'] },
  {
    apiGroups: [''],
    resources: ['configmaps'],
    resourceNames: [CONFIG_MAP, HOST_OWNERSHIP.list, HOST_OWNERSHIP.marker],
    verbs: ['get'],
  },
  { apiGroups: ['coordination.k8s.io'], resources: ['leases'], resourceNames: [NAME], verbs: ['get'] },
  { apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['list'] },
  { apiGroups: ['rendergate.dev'], resources: ['renderconfigs'], verbs: ['get'] },
];

export function readerRoles(config: RenderConfig, { namespace, fullname, values }: InstallOptions): Manifest[] {
  const apiVersion = `${RBAC}/v1`;
  const aggregated = { [`${RBAC}/aggregate-to-view`]: 'true' };
  const viewRole = { apiVersion, kind: 'ClusterRole', rules: [READ_REPORTS] };
  const clusterRules = hasProxy(config) ? OPERATOR_CLUSTER_RULES : [FIND_INSTALLS];
  const operatorRoles = [
    { apiVersion, kind: 'ClusterRole', metadata: metadata(`${fullname}:operator`), rules: clusterRules },
    { apiVersion, kind: 'Role', metadata: metadata(OPERATOR_ROLE, namespace), rules: OPERATOR_RULES },
  ];
  const bindings = operatorRoles.map(({ kind, metadata: own }) => ({
    apiVersion,
    kind: `${kind}Binding`,
    metadata: own,
    roleRef: { apiGroup: RBAC, kind, name: own.name },
    subjects: values.operators,
  }));
  return [
    ...(values.routeReports.enabled
      ? [{ ...viewRole, metadata: metadata(viewRoleName(fullname), undefined, undefined, aggregated) }]
      : []),
    ...operatorRoles,
    ...(values.operators.length > 0 ? bindings : []),
  ];
}

/** Its schema is open, because installs of several releases share it. */
export function routeReportDefinition(): Manifest {
  const { apiVersion, kind, resource: plural } = ROUTE_REPORTS;
  const [group = '', name = ''] = apiVersion.split('/');
  const report = {
    description: 'An internal format. Read it with `kubectl rendergate routes` and `status`.',
    type: 'object',
    'x-kubernetes-preserve-unknown-fields': true,
    'x-kubernetes-map-type': 'atomic',
  };
  const additionalPrinterColumns = [
    { name: 'Routes', type: 'integer', jsonPath: '.report.counts.routes' },
    { name: 'Problems', type: 'integer', jsonPath: '.report.counts.problems' },
    { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  ];
  const openAPIV3Schema = {
    description: 'What rendergate serves for a namespace.',
    type: 'object',
    properties: { report },
  };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { ...metadata(`${plural}.${group}`), annotations: { 'helm.sh/resource-policy': 'keep' } },
    spec: {
      group,
      scope: 'Namespaced',
      names: { kind, listKind: `${kind}List`, plural, singular: kind.toLowerCase() },
      versions: [{ name, served: true, storage: true, additionalPrinterColumns, schema: { openAPIV3Schema } }],
    },
  };
}
