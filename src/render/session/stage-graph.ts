import type { Generation } from '../../graph/generation.js';
import { type GraphPolicy, GraphSession } from '../../graph/session.js';
import { isInstanceKey, isSignatureKey } from '../protocol/keys.js';
import { type Activation, sameSignature } from '../stages/activation.js';
import { BindingRows } from '../stages/binding-rows.js';
import type { Bindings } from '../stages/bindings.js';
import { type InstanceResult, sameResult } from '../stages/instance-result.js';
import type { InstanceRunner } from '../stages/instance-runner.js';
import type { PendingInstances } from '../stages/pending-instances.js';

/** Opens a graph session that passes each query to its stage: an instance, an activation signature or bindings. */
export function openStageGraph(
  base: Generation,
  runner: InstanceRunner,
  pending: PendingInstances,
  activation: Activation,
  bindings: Bindings,
): GraphSession {
  const compute: GraphPolicy['compute'] = (key, reader, before) => {
    if (isInstanceKey(key)) return runner.compute(key, reader, before as InstanceResult | undefined);
    return isSignatureKey(key) ? activation.compute(key, reader) : bindings.compute(key, reader);
  };
  return new GraphSession(base, { inputsOnly: true, compute, equal }, (key) => {
    if (isInstanceKey(key)) pending.enqueue(key);
    else if (isSignatureKey(key)) activation.mark(key);
    else bindings.mark(key);
  });
}

function equal(left: unknown, right: unknown): boolean {
  if (Array.isArray(left)) return sameSignature(left as readonly string[], right as readonly string[]);
  if (left instanceof BindingRows) return left.text === (right as BindingRows).text;
  return sameResult(left as InstanceResult, right as InstanceResult);
}
