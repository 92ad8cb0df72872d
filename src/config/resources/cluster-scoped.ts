/** Kinds without a namespace, as far as they are known without a cluster that could tell. */
export const CLUSTER_SCOPED: ReadonlySet<string> = new Set([
  ...[
    'APIService',
    'ClusterRole',
    'ClusterRoleBinding',
    'CustomResourceDefinition',
    'GatewayClass',
    'IngressClass',
    'Namespace',
  ],
  ...['Node', 'PersistentVolume', 'PriorityClass', 'RuntimeClass', 'StorageClass', 'ValidatingWebhookConfiguration'],
]);
