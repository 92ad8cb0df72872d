import type { Reader } from '../../graph/session.js';
import type { StoredObject } from '../../store/canonical.js';
import type { TemplateCall } from '../../template/template-io.js';
import { NO_PROPS } from './binding-rows.js';
import { InstanceIo } from './instance-io.js';
import type { ReadableRender } from '../session/tracked-reads.js';
import { bindingKey, rawAlias } from '../protocol/keys.js';
import { OwnerIo } from './owner-io.js';
import type { InstanceResult } from './instance-result.js';
import type { RenderPlan } from '../session/plan.js';
import { DERIVE_WAVE, type PlannedInstance } from './planned-instance.js';

/** The instance's `item`: the derived object, or the stored one for the component that derives it. */
export function itemOf(render: ReadableRender, { wave, subject }: PlannedInstance): StoredObject | undefined {
  const { alias } = subject.ref;
  return subject.itemIn(render.snapshot(wave === DERIVE_WAVE ? rawAlias(alias) : alias));
}

/**
 * Prepares the arguments of an instance's template, and records them as inputs. `before` is its previous result, whose
 * unchanged contributions are reused.
 */
export function instanceCall(
  render: ReadableRender,
  reader: Pick<Reader, 'input'>,
  plan: RenderPlan,
  instance: PlannedInstance,
  before?: InstanceResult,
): { readonly io: InstanceIo; readonly call: TemplateCall } {
  const { key, spec, wave, subject } = instance;
  const { ref: renderSubject } = subject;
  const { alias: source } = renderSubject;
  const isOwner = wave === DERIVE_WAVE;
  reader.input(isOwner ? subject.storedKey : subject.findKey);
  if (plan.bound.includes(spec)) reader.input(bindingKey(spec.name, source));
  const props = spec.bindings === undefined ? NO_PROPS : render.props(spec.name, source);
  const item = itemOf(render, instance);
  const io = isOwner
    ? new OwnerIo(render, reader, plan, spec, key, before).of(item)
    : new InstanceIo(render, reader, plan, spec, key, before);
  return { io, call: { item, source, props, renderSubject } };
}
