import type { GroupUse } from './group-circles.js';

interface GroupMember extends GroupUse {
  readonly mode?: 'resourceProjection' | undefined;
  readonly effects: readonly string[];
}

/**
 * The groups of resource projections, and all groups that consume them directly or indirectly. They run only while an
 * output reads them. Groups of the backend plan are excluded, because the plan is complete before the first output and
 * always mounted.
 */
export function demandDrivenGroups(components: readonly GroupMember[]): ReadonlySet<string> {
  const driven = new Set(components.filter(({ mode }) => mode === 'resourceProjection').map(({ group }) => group));
  for (const producer of driven) {
    for (const { group, consumes, optionalConsumes } of components)
      if (consumes.includes(producer) || optionalConsumes.includes(producer)) driven.add(group);
  }
  for (const group of plannedGroups(components)) driven.delete(group);
  return driven;
}

/** Groups that declare backends, and all that these consume. */
function plannedGroups(components: readonly GroupMember[]): ReadonlySet<string> {
  const planned = new Set(
    components.filter(({ effects }) => effects.includes('backendPlan')).map(({ group }) => group),
  );
  for (const consumer of planned) {
    for (const { group, consumes, optionalConsumes } of components)
      if (group === consumer) for (const producer of [...consumes, ...optionalConsumes]) planned.add(producer);
  }
  return planned;
}
