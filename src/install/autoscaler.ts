import { UsageError } from '../util/usage-error.js';
import { HAPROXY_NAME, type Manifest, withoutEmpty } from './manifest.js';
import { REFUSALS } from './refusals.js';
import type { Values } from './values-schema.js';

/** It measures only the HAProxy container, so that sidecars neither dilute the load nor need requests. */
export function autoscaler(metadata: Manifest['metadata'], { haproxy }: Values): Manifest[] {
  const { autoscaling, kind, resources } = haproxy;
  const { enabled, minReplicas, maxReplicas, behavior } = autoscaling;
  if (!enabled) return [];
  if (kind === 'DaemonSet') throw new UsageError(REFUSALS.autoscaledDaemonSet());
  if (minReplicas > maxReplicas) throw new UsageError(REFUSALS.minAboveMaxReplicas(minReplicas, maxReplicas));
  const targets = {
    cpu: autoscaling.targetCPUUtilizationPercentage,
    memory: autoscaling.targetMemoryUtilizationPercentage,
  };
  const metrics = Object.entries(targets)
    .filter(([, percentage]) => percentage > 0)
    .map(([name, averageUtilization]) => {
      if (!resources.requests?.[name] && !resources.limits?.[name])
        throw new UsageError(REFUSALS.targetWithoutRequest(name));
      const target = { type: 'Utilization', averageUtilization };
      return { type: 'ContainerResource', containerResource: { name, container: 'haproxy', target } };
    });
  if (metrics.length === 0) throw new UsageError(REFUSALS.noAutoscalingTarget());
  const scaleTargetRef = { apiVersion: 'apps/v1', kind, name: HAPROXY_NAME };
  const spec = withoutEmpty({ scaleTargetRef, minReplicas, maxReplicas, metrics, behavior });
  return [{ apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata, spec }];
}

/** Only the chart can read the current number of replicas, and keep it. */
export const AUTOSCALING_WARNING =
  `the Deployment ${HAPROXY_NAME} has no spec.replicas. If it is running and autoscaling was off, applying this ` +
  'scales it to 1 until the autoscaler reacts. To avoid that, see docs/guides/sizing.md#autoscaling.';
