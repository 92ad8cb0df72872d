import type { TemplateSource } from '../../config/render-config.js';
import { type CompiledTemplate, placeInStack } from '../../template/compiled-template.js';
import { excerptOf } from '../../config/mistakes/excerpt.js';
import { fieldSteps } from '../../util/field-path.js';
import { fieldWithValue, findString } from '../../util/find-field.js';
import { FieldFault, isScalar, shown, SizeFault, TemplateFault } from '../../template/faults.js';
import { isShipped } from '../../template/precompiled.js';
import type { FaultDetails, RenderFault } from '../protocol/render-fault.js';
import { type InstanceId, objectLabel } from '../protocol/keys.js';
import { largestField } from './largest-field.js';

/** A render failed because of its objects or templates. It carries every fault of the wave. */
export class RenderFailure extends Error {
  override readonly name = 'RenderFailure';
  readonly code = 'RENDER_FAILED';

  constructor(readonly faults: readonly RenderFault[]) {
    super(faults.map((fault) => fault.reason).join('; '));
  }
}

/** The render was cancelled or ran out of heap, and is discarded. */
export class RenderStopped extends Error {
  override readonly name = 'RenderStopped';
  readonly code = 'RENDER_STOPPED';

  constructor(
    readonly why: 'cancelled' | 'heap',
    message: string,
  ) {
    super(message);
  }
}

/**
 * Turns what a template threw into a fault with a position, an excerpt and the source field of the bad value. With
 * `isPrivate`, a value may come from a Secret, so it is shown only if it is in the item itself.
 */
export function faultOf(
  error: unknown,
  compiled: CompiledTemplate | undefined,
  instance: InstanceId | undefined,
  item: unknown,
  isPrivate: boolean,
): RenderFault {
  if (error instanceof FieldFault) {
    const fault = ofTemplateFault(error, compiled, instance, item, isPrivate);
    const isShippedRule = compiled !== undefined && isShipped(compiled);
    return {
      ...fault,
      excerpt: undefined,
      ...detailsOf(error, item, isPrivate),
      ...(isShippedRule && { isShippedRule }),
    };
  }
  if (error instanceof SizeFault) {
    const fault = ofTemplateFault(error, compiled, instance, item, isPrivate);
    const field = largestField(item, error.values);
    if (field === undefined) return fault;
    return { ...fault, excerpt: undefined, field, fix: 'shorten this field, or split the object into several' };
  }
  if (error instanceof TemplateFault) return ofTemplateFault(error, compiled, instance, item, isPrivate);
  const reason =
    error instanceof Error
      ? `${error.name}: ${isPrivate ? withoutValue(error) : error.message}`
      : `the template threw ${typeof error}`;
  const place = compiled === undefined ? undefined : placeInStack(error, compiled);
  return { instance, reason: oneLine(reason), ...placedAt(compiled?.source, place) };
}

function detailsOf({ field, given, expected, fix }: FieldFault, item: unknown, isPrivate: boolean): FaultDetails {
  const own = valueOfField(item, String(field));
  const mayShow = !isPrivate || findString(own, '', (text) => text.includes(String(given))) !== undefined;
  const value = given !== undefined && mayShow ? given : own;
  return {
    ...(isScalar(value) ? { value: typeof value === 'string' ? shown(value) : String(value) } : {}),
    ...(expected === undefined ? {} : { expected: oneLine(expected) }),
    ...(fix === undefined ? {} : { fix: oneLine(fix) }),
  };
}

function valueOfField(item: unknown, field: string): unknown {
  let value = item;
  for (const step of fieldSteps(field)) {
    if (typeof value !== 'object' || value === null) return undefined;
    value = Object.getOwnPropertyDescriptor(value, step)?.value;
  }
  return value;
}

/** A runtime SyntaxError quotes the input of JSON.parse, RegExp or BigInt, which may come from a Secret. */
function withoutValue(error: Error): string {
  return error.name === 'SyntaxError'
    ? 'invalid JSON, regular expression or number (the text is hidden because it may come from a Secret)'
    : error.message;
}

function ofTemplateFault(
  error: TemplateFault,
  compiled: CompiledTemplate | undefined,
  instance: InstanceId | undefined,
  item: unknown,
  isPrivate: boolean,
): RenderFault {
  const tag = error.tag === undefined ? undefined : compiled?.tags[error.tag];
  const place = tag ?? error.place ?? (compiled === undefined ? undefined : placeInStack(error, compiled));
  const field = error.field ?? (error.value === undefined ? undefined : fieldWithValue(item, error.value, tag?.code));
  const expression =
    tag !== undefined && field === undefined && tag.code !== '' ? `<%= ${oneLine(tag.code).slice(0, 80)} %>: ` : '';
  const hides = isPrivate && error.value !== undefined && field === undefined;
  const reason = hides ? error.reason.replace(shown(error.value), '(not shown)') : error.reason;
  return {
    instance,
    reason: oneLine(expression + reason),
    ...(field === undefined ? {} : { field }),
    ...placedAt(error.place?.source ?? compiled?.source, place),
  };
}

/** The position and excerpt of a fault. `place` is relative to the template, not to its file. */
export function placedAt(
  source: TemplateSource | undefined,
  place: { line: number; column: number } | undefined,
): Partial<RenderFault> {
  if (source === undefined || place === undefined) return {};
  return {
    place: { template: source.name, file: source.file, line: place.line + source.firstLine - 1, column: place.column },
    excerpt: excerptOf(source.text, place.line, source.firstLine),
  };
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ').trim().slice(0, 400);
}

/** Identifies a fault by object, template line and text, so that the id stays the same when output lines move. */
export function faultId(fault: RenderFault): string {
  const { instance, place, reason, field } = fault;
  const object = instance === undefined ? '' : objectLabel(instance.source, instance.namespace, instance.name);
  const id = `${object} ${place?.template ?? ''}:${place?.line ?? ''} ${field ?? ''} ${reason}`;
  const value = separateValue(fault);
  return value === undefined ? id : `${id} ${value}`;
}

/** The value, if the fault is described in parts. A reason without `expected` or `fix` is complete by itself. */
export function separateValue({ value, expected, fix }: RenderFault): string | undefined {
  return expected === undefined && fix === undefined ? undefined : value;
}
