import { type OutputSpec, type TemplateSource } from '../../config/render-config.js';
import { TemplateFault } from '../../template/faults.js';
import type { TracePiece } from '../../template/template-io.js';
import { outputCall, OutputIo } from './output-io.js';
import type { ReadableRender } from '../session/tracked-reads.js';
import type { InstanceResult } from '../stages/instance-result.js';
import type { PlannedInstance } from '../stages/planned-instance.js';
import type { RenderContext } from '../session/render-context.js';
import { readDocuments, ResourceFault } from './resource-documents.js';
import { blamedPiece, ownPiecesOfLine, piecesOfLine, tracedInstance } from './tracer.js';

const NO_READER = { input: () => undefined };

/**
 * Validates the documents of an instance of kind `resources` right after it runs. An invalid document is then a fault
 * of its object, which is denied or quarantined. Throws TemplateFault with the template's line.
 */
export function checkInstanceResources(
  context: RenderContext,
  render: ReadableRender,
  instance: PlannedInstance,
  result: InstanceResult,
): void {
  for (const { text } of result.uniques) {
    const fault = faultIn(text, context);
    if (fault !== undefined) throw new TemplateFault(fault.reason, undefined, fault.value);
  }
  const fault = faultIn(result.text, context);
  if (fault === undefined) return;
  const pieces = piecesOfLine(tracedInstance(context, render, instance).trace.pieces, fault.line);
  throw placed(fault, instance.spec.template, pieces, `line ${fault.line + 1} of its resources`);
}

/** Validates an output's own text. `line` is where the text starts in the template's own output, counted from 0. */
export function checkOutputResources(
  context: RenderContext,
  render: ReadableRender,
  output: OutputSpec,
  template: TemplateSource,
  text: string,
  line: number,
): void {
  const fault = faultIn(text, context);
  if (fault === undefined) return;
  const { name, kind } = output;
  const io = new OutputIo(render, NO_READER, context.plan, kind);
  const pieces = ownPiecesOfLine(context.host.trace(template, kind, outputCall(output), io).pieces, line + fault.line);
  throw placed(fault, template, pieces, `output ${name}, line ${line + fault.line + 1} of its own text`);
}

function faultIn(text: string, { plan }: RenderContext): ResourceFault | undefined {
  try {
    readDocuments(text, plan.config.apply);
    return undefined;
  } catch (error) {
    if (error instanceof ResourceFault) return error;
    throw error;
  }
}

function placed(
  fault: ResourceFault,
  template: TemplateSource,
  pieces: readonly TracePiece[],
  where: string,
): TemplateFault {
  const { source, line, column } = blamedPiece(pieces) ?? { source: template, line: template.firstLine, column: 1 };
  const place = { source, line: line - source.firstLine + 1, column };
  return new TemplateFault(`${fault.reason} (${where})`, undefined, fault.value, undefined, place);
}
