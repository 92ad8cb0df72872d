import { type Component, type Manifest, selectorOf, USER, withoutEmpty } from './manifest.js';
import type { Values } from './values-schema.js';

/** What the Pod Security Standard "restricted" asks of a Pod. */
export const POD_SECURITY = {
  runAsNonRoot: true,
  runAsUser: USER,
  runAsGroup: USER,
  fsGroup: USER,
  seccompProfile: { type: 'RuntimeDefault' },
};

/** And of each of its containers. */
export const CONTAINER_SECURITY = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
};

/** A folder in memory, because private keys are written there: they never reach a node's disk. It counts as the container's memory. */
export function memoryVolume(name: string): object {
  return { name, emptyDir: { medium: 'Memory' } };
}

/** Pull secrets and scheduling. A given affinity or spread replaces the default one. */
export function podSettings(component: Component, values: Values): object {
  const { priorityClassName, nodeSelector, tolerations, affinity, topologySpreadConstraints } = values[component];
  const scheduling = { priorityClassName, nodeSelector, tolerations, affinity, topologySpreadConstraints };
  return { ...spreading(component), ...withoutEmpty({ imagePullSecrets: values.imagePullSecrets, ...scheduling }) };
}

export function podMetadata(component: Component, values: Values, annotations: object = {}): object {
  const { podLabels, podAnnotations } = values[component];
  return withoutEmpty({
    labels: { ...podLabels, ...selectorOf(component) },
    annotations: { ...podAnnotations, ...annotations },
  });
}

export function imageFields(image: string, values: Values): object {
  return withoutEmpty({ image, imagePullPolicy: values.image.pullPolicy });
}

/** Replicas on different nodes and zones where there are any; a cluster of one node still runs them all. */
function spreading(component: Component): object {
  const labelSelector = { matchLabels: selectorOf(component) };
  const apart = { labelSelector, topologyKey: 'kubernetes.io/hostname' };
  return {
    affinity: {
      podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: apart }] },
    },
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'ScheduleAnyway', labelSelector },
    ],
  };
}

/** A new replica is ready before an old one goes. */
export const ROLLING = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };

/**
 * One Pod at a time leaves a node that is drained: with `minAvailable` a single replica would block the drain for good, and
 * so would Pods that are not Ready, though they serve nobody.
 */
export function disruptionBudget(metadata: Manifest['metadata'], component: Component): Manifest {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata,
    spec: {
      maxUnavailable: 1,
      selector: { matchLabels: selectorOf(component) },
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
    },
  };
}

/** Answers on plain HTTP, which is where probes go. */
export function probe(path: string, port: string, periodSeconds: number, failureThreshold: number): object {
  return { httpGet: { path, port }, periodSeconds, timeoutSeconds: 5, failureThreshold };
}

/** Goes to the containers that call the API server; in a Pod without `automountServiceAccountToken` no other has a token. */
export const TOKEN_MOUNT = {
  name: 'token',
  mountPath: '/var/run/secrets/kubernetes.io/serviceaccount',
  readOnly: true,
};

/** What the kubelet would mount into each container of the Pod. */
export function tokenVolume(): object {
  const namespace = { path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } };
  const sources = [
    { serviceAccountToken: { path: 'token', expirationSeconds: 3_607 } },
    { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    { downwardAPI: { items: [namespace] } },
  ];
  return { name: 'token', projected: { sources } };
}
