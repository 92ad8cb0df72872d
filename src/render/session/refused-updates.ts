import { sameContent } from '../../store/object-store.js';
import type { Denial } from '../../template/denial.js';
import { FieldFault } from '../../template/faults.js';
import { instanceKey, parseInstanceKey } from '../protocol/keys.js';
import type { RenderFault } from '../protocol/render-fault.js';
import type { InstanceResult } from '../stages/instance-result.js';
import type { ChangedInstance } from '../stages/planned-instance.js';
import { faultOf } from '../stages/template-fault.js';
import type { RenderState } from './render-state.js';
import type { ReadableRender } from './tracked-reads.js';

/**
 * The updates that cause a denial with `keepPrevious` in their own object. They count as faults, so that quarantine serves
 * the previous revision. An object without a previous revision, or with such a denial already, is rendered as it is.
 */
export function refusedUpdates(
  changed: Iterable<ChangedInstance>,
  base: RenderState,
  render: Pick<ReadableRender, 'snapshot'>,
): readonly RenderFault[] {
  const faults: RenderFault[] = [];
  for (const { instance, before, after } of changed) {
    const denial = refusalOf(after);
    if (denial === undefined || before === undefined || refusalOf(before) !== undefined) continue;
    const { alias, namespace, name } = instance.subject.ref;
    const previous = base.snapshots.get(alias)?.find(namespace, name);
    if (sameContent(previous, render.snapshot(alias).find(namespace, name))) continue;
    const error = new FieldFault(denial.field, denial.reason, denial);
    faults.push(faultOf(error, undefined, parseInstanceKey(instance.key), undefined, true));
  }
  return faults;
}

export interface RefusedTakeover {
  readonly fault: RenderFault;
  /** The input key of the object that would lose the publication. */
  readonly holder: string;
}

/**
 * The instances, by key, whose change takes a publication from another instance, which has said so with `takeover`. An instance that
 * only inherits the publication, because its holder gave it up, has not changed and is not at fault.
 */
export function takeovers(changed: ReadonlyMap<string, ChangedInstance>): ReadonlyMap<string, RefusedTakeover> {
  const faults = new Map<string, RefusedTakeover>();
  for (const { instance, before, after } of changed.values()) {
    for (const { denial } of after?.events ?? []) {
      if (denial?.takeover === undefined) continue;
      const { cell, key, by } = denial.takeover;
      const blamed = instanceKey(by);
      const known = faults.get(blamed)?.fault.reason;
      // The order of the changed instances differs between a warm and a rebased render.
      if (!changed.has(blamed) || (known !== undefined && known <= denial.reason)) continue;
      if (!before?.publications.some((one) => one.cell === cell && one.key === key)) continue;
      const error = new FieldFault(denial.field, denial.reason, denial);
      faults.set(blamed, { fault: faultOf(error, undefined, by, undefined, true), holder: instance.subject.findKey });
    }
  }
  return faults;
}

function refusalOf(result: InstanceResult | undefined): Denial | undefined {
  return result?.events.find(({ denial }) => denial?.keepPrevious)?.denial;
}
