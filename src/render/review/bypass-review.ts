// Denies a change after which an access rule is bypassed (docs/concepts/traffic-impact.md#bypassed-access-rules).
import { parseDenial } from '../../template/denial.js';
import type { Pausable } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderFault } from '../protocol/render-fault.js';
import type { RenderSession } from '../session/render-session.js';
import { bypassFix, bypassText, newBypasses } from '../traffic/bypasses.js';
import { diffOf, type TrafficIndex } from '../traffic/traffic-index.js';
import { faultOfDenial } from './review-denials.js';

export interface BypassVerdict {
  readonly fault?: RenderFault;
  /** False if the search ran out of steps. */
  readonly isComplete: boolean;
}

export function* reviewBypasses(
  session: RenderSession,
  before: TrafficIndex,
  change: ObjectRef & { readonly text?: string | undefined },
): Pausable<BypassVerdict> {
  const own = [...session.changed.values()].filter(({ instance }) => refKey(instance.subject.ref) === refKey(change));
  const declared = own.flatMap(({ after }) => after?.traffic ?? []);
  const [first] = own;
  if (change.text === undefined || first === undefined || !routesRequests(session, change)) return { isComplete: true };

  const shadowed = declared.flatMap((one) => (one.kind === 'route' && one.record.isShadowed === true ? [one] : []));
  const diff = diffOf(before, session.traffic);
  const { found, isComplete } = yield* newBypasses(session.context.plan.config, diff, change.namespace, shadowed);
  const [bypass] = found;
  if (bypass === undefined) return { isComplete };
  const side = [bypass.own, bypass.answer].find(({ object }) => refKey(object) === refKey(change));
  const denial = { field: side?.rule ?? 'spec', reason: bypassText(bypass, 'would reach'), fix: bypassFix(bypass) };
  return { fault: faultOfDenial(session, first.instance, parseDenial(denial)), isComplete };
}

/** A Secret, a Service or a grant only lets the routes work as they are written, so it is not what has to change. */
function routesRequests({ context }: RenderSession, { alias }: ObjectRef): boolean {
  const { kind, apiVersion } = context.plan.config.watchedResources.find((one) => one.alias === alias) ?? {};
  return apiVersion !== 'v1' && kind !== 'ReferenceGrant' && kind !== 'EndpointSlice';
}
