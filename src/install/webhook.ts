import {
  BEST_EFFORT_WEBHOOK_NAME,
  CONFIG_WEBHOOK_NAME,
  CONFIGURATION,
  DEPENDENCY_WEBHOOK_NAME,
  PROBE_LEASE,
  PROBE_WEBHOOK_NAME,
  WEBHOOK_NAME,
  type WebhookMatch,
} from '../cluster/webhook/webhook-configuration.js';
import type { RenderConfig } from '../config/render-config.js';
import { CONFIG_MAP } from './config-map.js';
import { type InstallOptions, type Manifest, metadata, NAME, publishedNamespace } from './manifest.js';

export const RENDER_CONFIGS: WebhookMatch = {
  rules: [
    {
      apiGroups: ['rendergate.dev'],
      apiVersions: ['v1alpha1'],
      operations: ['CREATE', 'UPDATE', 'DELETE'],
      resources: ['renderconfigs'],
      scope: 'Namespaced',
    },
    { apiGroups: [''], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['configmaps'], scope: 'Namespaced' },
  ],
  matchConditions: [
    { name: 'own-config', expression: `request.resource.resource != 'configmaps' || request.name == '${CONFIG_MAP}'` },
  ],
};

/** For a write that fails without a review. DigitalOcean does not upgrade a cluster that has a webhook with 30. */
export const REVIEW_TIMEOUT_SECONDS = 29;

export const PROBE: WebhookMatch = {
  rules: [
    {
      apiGroups: ['coordination.k8s.io'],
      apiVersions: ['v1'],
      operations: ['CREATE'],
      resources: ['leases'],
      scope: 'Namespaced',
    },
  ],
  matchConditions: [{ name: 'probe-only', expression: `request.dryRun && object.metadata.name == '${PROBE_LEASE}'` }],
};

/**
 * The registration. The webhooks for watched resources have no caBundle, rules or matchConditions: the leader owns those
 * fields. So a first install blocks nothing, and applying this again neither disarms them nor causes a field conflict.
 */
export function webhook(_config: RenderConfig, { namespace, fullname, values }: InstallOptions): Manifest[] {
  const { timeoutSeconds } = values.admission;
  const entry = (name: string, failurePolicy: string, matchExpressions: readonly object[]): object => ({
    name,
    admissionReviewVersions: ['v1'],
    clientConfig: { service: { namespace, name: NAME, path: '/validate', port: 443 } },
    // A denial is recorded as an Event.
    sideEffects: 'NoneOnDryRun',
    timeoutSeconds: timeoutSeconds === 'auto' ? autoTimeout(name, failurePolicy) : timeoutSeconds,
    failurePolicy,
    matchPolicy: 'Equivalent',
    namespaceSelector: { matchExpressions },
  });
  const exempt = [publishedNamespace(namespace), 'kube-system'];
  const own = namespaces('In', [namespace]);
  const { watchNamespaces } = values;
  const watchedExcept = (excluded: readonly string[], more: readonly string[] = []): object[] => [
    ...namespaces('NotIn', excluded),
    ...(watchNamespaces.length > 0 ? namespaces('In', [...watchNamespaces, ...more]) : []),
  ];
  // Neither rendergate nor the cluster may need a review in order to start.
  const others = watchedExcept([namespace, ...exempt]);
  const annotations = {
    // AKS would edit each namespaceSelector, and the next server-side apply would fail with conflicts.
    'admissions.enforcer/disabled': 'true',
    ...(values.certManager.enabled && { 'cert-manager.io/inject-ca-from': `${namespace}/${NAME}` }),
  };
  return [
    {
      apiVersion: CONFIGURATION.apiVersion,
      kind: CONFIGURATION.kind,
      metadata: { ...metadata(fullname), annotations },
      webhooks: [
        entry(WEBHOOK_NAME, 'Fail', others),
        // A server that lacks a valid RenderConfig must be repairable. It checks each one again before using it.
        { ...entry(CONFIG_WEBHOOK_NAME, 'Ignore', own), ...RENDER_CONFIGS },
        entry(DEPENDENCY_WEBHOOK_NAME, values.admission.dependencyFailurePolicy, others),
        entry(BEST_EFFORT_WEBHOOK_NAME, 'Ignore', watchedExcept(exempt, [namespace])),
        { ...entry(PROBE_WEBHOOK_NAME, 'Fail', own), ...PROBE },
      ],
    },
  ];
}

/**
 * In a burst, a review can wait for most of 10 seconds before it reaches a server, and clients do not retry a timeout. A write
 * that is admitted without a review must not wait that long during an outage.
 */
function autoTimeout(name: string, failurePolicy: string): number {
  return failurePolicy === 'Fail' && name !== PROBE_WEBHOOK_NAME ? REVIEW_TIMEOUT_SECONDS : 10;
}

function namespaces(operator: 'In' | 'NotIn', names: readonly string[]): object[] {
  return [{ key: 'kubernetes.io/metadata.name', operator, values: [...new Set(names)] }];
}
