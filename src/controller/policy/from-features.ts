// Asks each feature for its part of a policy, and for its rules.
import type { Settings } from '../annotations/table.js';
import type { Policy, Rule } from '../backend/model.js';
import { isList } from '../common/fields.js';
import type { Instance } from '../common/instance.js';
import type {
  BackendContext,
  Feature,
  IngressFacts,
  PlannedIngress,
  RuleContext,
  Unresolved,
} from '../features/feature.js';
import type { Filters } from '../features/filter.js';
import { FEATURES } from '../features/table.js';

/** Returns the first problem. */
export function publishFeatures(instance: Instance, settings: Settings): Unresolved | undefined {
  let first: Unresolved | undefined;
  for (const feature of FEATURES) {
    const problem = feature.publish?.(settings, instance);
    first ??= problem;
  }
  return first;
}

export function ingressFactsOf(settings: Settings, ingress: PlannedIngress): IngressFacts {
  const facts: IngressFacts = {};
  for (const feature of FEATURES) Object.assign(facts, feature.planIngress?.(settings, ingress));
  return facts;
}

/** The same for all backends of the object. */
export function objectPolicyOf(instance: Instance, settings: Settings): Policy {
  return settings.blocked ? { blocked: true } : combined((feature) => feature.objectPolicy?.(settings, instance));
}

export function backendPolicyOf(settings: Settings, backend: BackendContext): Policy {
  return combined((feature) => feature.backendPolicy?.(settings, backend));
}

export function filterPolicyOf(filters: Filters): Policy {
  return filters.blocked ? { blocked: true } : combined((feature) => feature.filterPolicy?.(filters));
}

function combined(partOf: (feature: Feature) => Policy | undefined): Policy {
  const policy: Policy = {};
  for (const feature of FEATURES) {
    const part = partOf(feature);
    if (part) addToPolicy(policy, part);
  }
  return policy;
}

/** Appends the lists of `part` to those of `policy`. Any other value replaces the earlier one. */
export function addToPolicy(policy: Policy, part: Policy = {}): Policy {
  const fields = policy as Record<string, unknown>;
  for (const key in part) {
    const earlier = fields[key];
    const value = part[key as keyof Policy];
    if (value !== undefined) fields[key] = isList(earlier) && isList(value) ? [...earlier, ...value] : value;
  }
  return policy;
}

/** The results of all features, in the order of the table. */
export function fromFeatures<T>(listOf: (feature: Feature) => T[] | undefined): T[] {
  const all: T[] = [];
  for (const feature of FEATURES) {
    const list = listOf(feature);
    if (list) for (const entry of list) all.push(entry);
  }
  return all;
}

export function rulesOf(policy: Policy, context: RuleContext): { rule: Rule; feature: Feature }[] {
  return fromFeatures((feature) => feature.rules?.(policy, context)?.map((rule) => ({ rule, feature })));
}
