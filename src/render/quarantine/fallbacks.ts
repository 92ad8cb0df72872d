import { identityOf, type StoredObject } from '../../store/canonical.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderContext } from '../session/render-context.js';
import { runWithinCpuTime } from '../worker/run-bounded.js';
import type { StoreSet } from '../worker/store-set.js';

/** An object to render in place of a quarantined one. */
export interface Fallback {
  readonly object: StoredObject | undefined;
  /** What this means for traffic. Absent for the last accepted revision. */
  readonly effect?: string | undefined;
}

/** The fallbacks for a stored revision, the preferred one first. */
export type ListFallbacks = (
  ref: ObjectRef,
  stored: StoredObject | undefined,
  accepted: StoredObject | undefined,
) => readonly Fallback[];

const MAX_FALLBACKS = 8;
const MAX_EFFECT_LENGTH = 200;

export const lastAccepted: ListFallbacks = (_ref, _stored, accepted) =>
  accepted === undefined ? [] : [{ object: accepted }];

/** Asks the function that `quarantineFallbacks` names. If it fails, the object is left out. */
export function configuredFallbacks({ plan, host }: RenderContext, stores: StoreSet): ListFallbacks {
  const { watchedResources, render } = plan.config;
  return (ref, stored, accepted) => {
    const chooser = watchedResources.find(({ alias }) => alias === ref.alias)?.quarantineFallbacks;
    if (chooser === undefined || stored === undefined) return lastAccepted(ref, stored, accepted);
    const input = Object.freeze({ stored, accepted, extraContext: host.extraContext });
    const parse = ({ object, effect }: Fallback): Fallback => {
      if (object === accepted) return { object };
      const parsed = stores.parse(ref.alias, JSON.stringify(object));
      const { namespace, name } = identityOf(parsed);
      if (namespace !== ref.namespace || name !== ref.name) throw new Error('a fallback has another name');
      return { object: parsed, effect: String(effect ?? 'a fallback is served').slice(0, MAX_EFFECT_LENGTH) };
    };
    const list = (): readonly Fallback[] =>
      (host.callModule(chooser.module, chooser.function, input) as Fallback[]).slice(0, MAX_FALLBACKS).map(parse);
    try {
      return runWithinCpuTime(list, render.timeoutMs);
    } catch {
      // The error is not shown, because it can quote a Secret.
      return [{ object: undefined, effect: `it is not served, because ${chooser.function}() failed` }];
    }
  };
}
