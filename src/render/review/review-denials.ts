import { type Denial, sameDenial } from '../../template/denial.js';
import { FieldFault } from '../../template/faults.js';
import { parseInstanceKey, refKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderFault } from '../protocol/render-fault.js';
import type { RenderSession } from '../session/render-session.js';
import { deriverOf } from '../stages/derived-fields.js';
import { itemOf } from '../stages/instance-call.js';
import { DERIVE_WAVE, type PlannedInstance } from '../stages/planned-instance.js';
import { faultId, faultOf } from '../stages/template-fault.js';

/** The denials that the reviewed change introduces. One that an object already has does not block other edits. */
export function denialsOf(session: RenderSession, reviewed: ObjectRef): readonly RenderFault[] {
  const faults = new Map<string, RenderFault>();
  for (const { instance, before, after } of session.changed.values()) {
    for (const { denial } of after?.events ?? []) {
      if (denial === undefined || before?.events.some((event) => sameDenial(event.denial, denial))) continue;
      if (denial.ownChangesOnly && refKey(instance.subject.ref) !== refKey(reviewed)) continue;
      if (denial.updatesOnly && before === undefined) continue;
      const fault = faultOfDenial(session, instance, denial);
      faults.set(faultId(fault), fault);
    }
  }
  return [...faults.values()];
}

/** Shows a value only if the stored object contains it, because the template may have read a Secret. */
function faultOfDenial(session: RenderSession, instance: PlannedInstance, denial: Denial): RenderFault {
  const { config, derivable } = session.context.plan;
  const { ref } = instance.subject;
  const isSecret = config.watchedResources.some(({ alias, kind }) => alias === ref.alias && kind === 'Secret');
  const stored = itemOf(session, derivable.has(ref.alias) ? { ...instance, wave: DERIVE_WAVE } : instance);
  const error = new FieldFault(denial.field, denial.reason, denial);
  const fault = faultOf(error, undefined, parseInstanceKey(instance.key), isSecret ? undefined : stored, true);
  const derivedBy = deriverOf(session, ref, denial.field);
  return derivedBy === undefined ? fault : { ...fault, derivedBy };
}
