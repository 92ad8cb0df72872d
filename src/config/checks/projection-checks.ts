import { demandDrivenGroups } from './demand-driven.js';
import type { Diagnostics } from '../mistakes/diagnostics.js';
import type { ConfigDocument } from '../schema/schema.js';

type Components = ConfigDocument['spec']['components'];

/** Fields of other components, and why a resource projection can't have them. */
const UNFIT = {
  template: 'runs no template: it publishes the object as it is stored; leave this out',
  templateFile: 'runs no template: it publishes the object as it is stored; leave this out',
  source: 'looks for one object instead of running for each; name its alias in the descriptor that bindings write',
  sources: 'looks for one object instead of running for each; name its alias in the descriptor that bindings write',
  whenAnyPathExists: 'cannot use whenAnyPathExists; to publish nothing, write {} as its bindings',
  consumes:
    "reads nothing but its object, so it can't consume a group; move this field to a component that consumes this group",
  optionalConsumes:
    "reads nothing but its object, so it can't consume a group; move this field to a component that consumes this group",
} as const;

const MODE = 'a component of mode resourceProjection';

/** What a configuration can't ask of resource projections and of the groups that wait for them. */
export function checkProjections(components: Components, diagnostics: Diagnostics): void {
  const driven = demandDrivenGroups(Object.values(components));
  for (const [name, component] of Object.entries(components)) {
    const path = ['spec', 'components', name];
    if (component.mode !== undefined) checkProjection(name, component, diagnostics);
    else if (driven.has(component.group) && component.effects.includes('deriveResource')) {
      const message = `"${component.group}" runs only when an output asks for it, since it holds or consumes a resource projection, and derived objects are needed before; give this component another group`;
      diagnostics.add([...path, 'group'], message);
    }
  }
}

function checkProjection(name: string, component: Components[string], diagnostics: Diagnostics): void {
  const path = ['spec', 'components', name];
  for (const [field, why] of Object.entries(UNFIT)) {
    const given = component[field as keyof typeof UNFIT];
    if (given !== undefined && given.length > 0) diagnostics.add([...path, field], `${MODE} ${why}`);
  }
  if (component.bindings === undefined)
    diagnostics.add(path, `${MODE} needs bindings: they write the descriptor of the object that it publishes`);
  component.effects.forEach((effect, at) => {
    if (effect === 'publishValue') return;
    diagnostics.add([...path, 'effects', at], `${MODE} has the effect publishValue and no other; leave ${effect} out`);
  });
}
