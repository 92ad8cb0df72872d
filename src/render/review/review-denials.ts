import { type Denial, parseDenial } from '../../template/denial.js';
import { FieldFault } from '../../template/faults.js';
import { parseInstanceKey, refKey } from '../protocol/keys.js';
import { newFaults } from '../protocol/known-faults.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderFault } from '../protocol/render-fault.js';
import type { RenderSession } from '../session/render-session.js';
import { storedIn } from '../session/render-state.js';
import { deriverOf } from '../stages/derived-fields.js';
import { itemOf } from '../stages/instance-call.js';
import type { InstanceResult } from '../stages/instance-result.js';
import { DERIVE_WAVE, type PlannedInstance, plannedInstance } from '../stages/planned-instance.js';
import { faultId, faultOf } from '../stages/template-fault.js';
import type { TrafficChange } from '../traffic/compare.js';
import { loopOutages, type NewLoop } from '../traffic/new-loops.js';
import { outagesOf } from '../traffic/outages.js';

/** The denials that the reviewed change introduces. One that an object already has does not block other edits. */
export function denialsOf(
  session: RenderSession,
  reviewed: ObjectRef,
  traffic: readonly TrafficChange[],
  loops: readonly NewLoop[],
): readonly RenderFault[] {
  const faults = new Map<string, RenderFault>();
  for (const { instance, before, after } of session.changed.values()) {
    const denials = denialsIn(after);
    if (denials.length === 0) continue;
    for (const denial of newFaults(denials, denialsIn(before).map(denialId), denialId)) {
      // The render itself fails for a takeover.
      if (denial.takeover) continue;
      if (denial.ownChangesOnly && refKey(instance.subject.ref) !== refKey(reviewed)) continue;
      if (denial.updatesOnly && before === undefined) continue;
      const fault = faultOfDenial(session, instance, denial);
      faults.set(faultId(fault), fault);
    }
  }
  return faults.size > 0 ? [...faults.values()] : outageFaults(session, reviewed, traffic, loops);
}

function denialsIn(result: InstanceResult | undefined): Denial[] {
  return result?.events.flatMap(({ denial }) => denial ?? []) ?? [];
}

/** `parseDenial` fixes the order of the keys. */
function denialId(denial: Denial): string {
  return JSON.stringify(denial);
}

/** Only an update is denied. Gateway API requires that an object with an unsupported value can be created. */
function outageFaults(
  session: RenderSession,
  reviewed: ObjectRef,
  traffic: readonly TrafficChange[],
  loops: readonly NewLoop[],
): RenderFault[] {
  if (traffic.length + loops.length === 0 || storedIn(session.base, reviewed) === undefined) return [];
  const outages = outagesOf(reviewed, traffic, session.base.traffic, session.traffic);
  return [...outages, ...loopOutages(reviewed, loops)].map(({ fault, reason }) => {
    const instance = plannedInstance(session.context.plan, parseInstanceKey(fault.owner), fault.owner);
    const { field, fix } = fault.record;
    return faultOfDenial(session, instance, parseDenial({ field, reason, fix }));
  });
}

/** Shows a value only if the stored object contains it, because the template may have read a Secret. */
export function faultOfDenial(session: RenderSession, instance: PlannedInstance, denial: Denial): RenderFault {
  const { config, derivable } = session.context.plan;
  const { ref } = instance.subject;
  const isSecret = config.watchedResources.some(({ alias, kind }) => alias === ref.alias && kind === 'Secret');
  const stored = itemOf(session, derivable.has(ref.alias) ? { ...instance, wave: DERIVE_WAVE } : instance);
  const error = new FieldFault(denial.field, denial.reason, denial);
  const fault = faultOf(error, undefined, parseInstanceKey(instance.key), isSecret ? undefined : stored, true);
  const derivedBy = deriverOf(session, ref, denial.field);
  return derivedBy === undefined ? fault : { ...fault, derivedBy };
}
