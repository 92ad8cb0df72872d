import type { Diagnostics } from '../mistakes/diagnostics.js';
import type { ConfigDocument } from '../schema/schema.js';
import { demandDrivenGroups } from './demand-driven.js';

/** Publications alone decide whether a component with `whenPublished` runs for an object. */
export function checkFollowers(components: ConfigDocument['spec']['components'], diagnostics: Diagnostics): void {
  const driven = demandDrivenGroups(Object.values(components));
  for (const [name, component] of Object.entries(components)) {
    if (component.whenPublished === undefined) continue;
    const refuse = (message: string): void => diagnostics.add(['spec', 'components', name, 'whenPublished'], message);
    const other = (['whenAnyPathExists', 'requires', 'bindings'] as const).find(
      (field) => Object.keys(component[field] ?? {}).length > 0,
    );
    if (other !== undefined) refuse(`cannot be combined with ${other}; decide that in the component that publishes`);
    else if (driven.has(component.group)) refuse('cannot be used in a group that holds or consumes a projection');
    else if (component.consumes.length + component.optionalConsumes.length === 0)
      refuse('needs the group that has these cells; name it in consumes');
  }
}
