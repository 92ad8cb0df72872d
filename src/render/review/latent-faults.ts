import { nodeByKey } from '../../graph/generation.js';
import { isWrittenIn } from '../output/evidence.js';
import { refKey } from '../protocol/keys.js';
import type { LatentFaults, TracedFault } from '../protocol/messages.js';
import { type ObjectRef, refOf } from '../protocol/objects.js';
import type { RenderSession } from '../session/render-session.js';
import type { InstanceResult } from '../stages/instance-result.js';
import { instancesOfObject } from '../worker/object-instances.js';

/**
 * Finds the faults that a change only exposes: those of another namespace's objects that served nothing before it, such
 * as a bad Secret that no host used. Quarantining them takes nothing out of service, so they do not deny the change.
 */
export function latentFaults(
  session: RenderSession,
  reviewed: ObjectRef,
  faults: readonly TracedFault[],
): LatentFaults {
  const latent = faults.filter(({ object, instance, evidence }) => {
    if (object === undefined || instance === undefined || ['', reviewed.namespace].includes(object.namespace))
      return false;
    // The accepted output passed its check with this very file, so HAProxy did not load it.
    const wasUnused =
      evidence !== undefined && 'file' in evidence && isWrittenIn(evidence, session.base.outputs, () => '');
    return wasUnused || wasIdle(session, object, instance);
  });
  const blamed = latent.flatMap(({ object }) => object ?? []);
  // HAProxy may name such faults one at a time, so the review also leaves out that tenant's other affected objects.
  const namespaces = new Set(blamed.map(({ namespace }) => namespace));
  const aliases = new Set([reviewed, ...blamed].map(({ alias }) => alias));
  const affected = [...session.changed.values()]
    .map(({ instance }) => instance.subject.ref)
    .filter(({ alias, namespace }) => aliases.has(alias) && namespaces.has(namespace));
  const objects = [...blamed, ...affected].map(refOf);
  return { ids: latent.map(({ id }) => id), objects: [...new Map(objects.map((ref) => [refKey(ref), ref])).values()] };
}

/** Whether the object wrote no text before the change, and this instance of it published nothing. */
function wasIdle({ base, context }: RenderSession, ref: ObjectRef, instance: string): boolean {
  return instancesOfObject(context.plan, ref).every(({ key, group }) => {
    const result = nodeByKey(base.generation, key)?.value as InstanceResult | undefined;
    if (result === undefined) return true;
    const files = context.plan.directories.get(group);
    const publishes = result.publications.some(({ cell }) => key === instance || files?.has(cell) === true);
    return !publishes && result.text.trim() === '' && result.uniques.length === 0 && result.declared === undefined;
  });
}
