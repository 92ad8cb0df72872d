import type { Diagnostics } from '../mistakes/diagnostics.js';
import type { StatusLists } from '../render-config.js';
import type { ConfigDocument } from '../schema/schema.js';

type Spec = ConfigDocument['spec'];
type DeclaredLists = NonNullable<Spec['watchedResources'][string]['statusLists']>;

export function checkStatusLists({ watchedResources, extraContext }: Spec, diagnostics: Diagnostics): void {
  for (const [alias, { statusLists = {} }] of Object.entries(watchedResources)) {
    for (const [name, { owner }] of Object.entries(statusLists)) {
      if (owner === undefined || typeof extraContext[owner.setting] === 'string') continue;
      diagnostics.add(
        ['spec', 'watchedResources', alias, 'statusLists', name, 'owner', 'setting'],
        `extraContext.${owner.setting} is not a string; set it to the ${owner.field} of this controller's entries`,
      );
    }
  }
}

/** Replaces the name of each owner's setting with its value. The lists must have passed `checkStatusLists`. */
export function resolveStatusLists(lists: DeclaredLists, extraContext: Spec['extraContext']): StatusLists {
  return Object.fromEntries(
    Object.entries(lists).map(([name, { owner, ...list }]) => [
      name,
      { ...list, ...(owner && { owner: { field: owner.field, value: extraContext[owner.setting] as string } }) },
    ]),
  );
}
