import { sameContent } from '../../store/object-store.js';
import type { Denial } from '../../template/denial.js';
import { FieldFault } from '../../template/faults.js';
import { parseInstanceKey } from '../protocol/keys.js';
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

function refusalOf(result: InstanceResult | undefined): Denial | undefined {
  return result?.events.find(({ denial }) => denial?.keepPrevious)?.denial;
}
