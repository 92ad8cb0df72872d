import { type Component, selectorOf } from './manifest.js';
import type { Values } from './values-schema.js';

const NODE = 'kubernetes.io/hostname';
const ZONE = 'topology.kubernetes.io/zone';

/**
 * Prefers different nodes and zones. Nothing is required, so one node can run every replica.
 *
 * Nodes get the spread constraint, because anti-affinity also counts the terminating Pod that a new one replaces. Zones
 * cannot have a second constraint: the scheduler would then ignore both on nodes without a zone label.
 *
 * The value `affinity` replaces the preference for nodes, and `topologySpreadConstraints` that for zones. If one of them
 * is set, the remaining preference takes the other field.
 */
export function spreading(component: Component, values: Values): object {
  const { affinity, topologySpreadConstraints } = values[component];
  const hasDefaults = Object.keys(affinity).length === 0 && topologySpreadConstraints.length === 0;
  // The Pods of an older revision are about to go, so they do not count.
  const siblings = { labelSelector: { matchLabels: selectorOf(component) }, matchLabelKeys: ['pod-template-hash'] };
  const podAffinityTerm = { topologyKey: hasDefaults ? ZONE : NODE, ...siblings };
  return {
    affinity: {
      podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] },
    },
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: hasDefaults ? NODE : ZONE, whenUnsatisfiable: 'ScheduleAnyway', ...siblings },
    ],
  };
}
