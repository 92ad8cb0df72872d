// Lets the objects that share an input share the work of parsing it (docs/reference/modules.md#parsing-a-shared-input-once).
import { jsonValue } from '../../store/json-value.js';
import { setLast } from '../../util/set-last.js';
import { TemplateFault } from '../faults.js';

type Parse = (...inputs: readonly unknown[]) => unknown;

/** One step for each input. An object's results are collected with the object. */
interface Step {
  objects?: WeakMap<object, Step>;
  scalars?: Map<unknown, Step>;
  result?: unknown;
}

/** Nothing tells when a text is out of use, so a step keeps only its newest scalars. */
const MAX_SCALARS = 32;
const NEGATIVE_ZERO = Symbol('-0');
const PLAIN_PROTOTYPES: readonly unknown[] = [Object.prototype, Array.prototype, null];

const firstSteps = new WeakMap<object, Step>();

/** For the functions at a module's top level, which capture only frozen constants. */
export function markStateless(parse: object): void {
  firstSteps.set(parse, {});
}

/** `parse(...inputs)` as frozen JSON. Neither the function nor the inputs can change, so no template can tell a remembered result. */
export function parseOnce(parse: Parse, ...inputs: readonly unknown[]): unknown {
  const first = firstSteps.get(parse);
  if (first === undefined)
    throw new TemplateFault('parseOnce needs a function that is declared at the top level of a module');
  const known = inputs.reduce<Step | undefined>(knownStep, first);
  if (known !== undefined && 'result' in known) return known.result;
  const result = jsonValue(parse(...inputs), { left: Infinity });
  if (inputs.every(isConstant)) inputs.reduce<Step>(addedStep, first).result = result;
  return result;
}

function knownStep(step: Step | undefined, input: unknown): Step | undefined {
  return isObject(input) ? step?.objects?.get(input) : step?.scalars?.get(keyOf(input));
}

function addedStep(step: Step, input: unknown): Step {
  const next = knownStep(step, input) ?? {};
  if (isObject(input)) (step.objects ??= new WeakMap()).set(input, next);
  else setLast((step.scalars ??= new Map<unknown, Step>()), keyOf(input), next, MAX_SCALARS);
  return next;
}

/** A Map takes -0 for 0. */
function keyOf(scalar: unknown): unknown {
  return Object.is(scalar, -0) ? NEGATIVE_ZERO : scalar;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** An accessor such as `resources` is frozen too, but its answers change and its reads must be tracked. */
function isConstant(value: unknown): boolean {
  if (!isObject(value)) return typeof value !== 'function';
  if (!Object.isFrozen(value) || !PLAIN_PROTOTYPES.includes(Object.getPrototypeOf(value))) return false;
  return Object.values(Object.getOwnPropertyDescriptors(value)).every((field) => !field.get && isConstant(field.value));
}
