import { refKey } from '../../render/protocol/keys.js';
import type { TracedFault } from '../../render/protocol/messages.js';
import type { Diagnostic, Position } from './api.js';
import { type EditorObject, fieldPosition } from './manifests.js';

export function filePosition({ file, line, column }: { file: string; line: number; column?: number }): Position {
  return { editor: 'files', file, line, ...(column !== undefined && { column }) };
}

export function errorAt(position: Position | undefined, message: string): Diagnostic {
  return { severity: 'error', message, ...(position !== undefined && { position }) };
}

export function hasErrors(diagnostics: readonly Diagnostic[]): boolean {
  return diagnostics.some(({ severity }) => severity === 'error');
}

/** Marks the object's field and the template line, because either can be the mistake. */
export function faultDiagnostics(fault: TracedFault, byRef: ReadonlyMap<string, EditorObject>): Diagnostic[] {
  const object = fault.object && byRef.get(refKey(fault.object));
  const message = fault.text || 'the checker refuses a file with Secret data';
  const inTemplate = errorAt(fault.template && filePosition(fault.template), message);
  if (object === undefined) return [inTemplate];
  const inObject = errorAt(fieldPosition(object, fault.field), `${object.range.label}: ${message}`);
  if (fault.template === undefined) return [inObject];
  // A fault without a rendered line but with a field comes from fail(): the template works as intended.
  if (fault.field !== undefined && fault.rendered === undefined) return [inObject];
  return object.range.editor === 'change'
    ? [inObject, { ...inTemplate, severity: 'warning' }]
    : [inTemplate, { ...inObject, severity: 'warning' }];
}

/** A mistake in a component is found once for each object. */
export function distinct(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  return [...new Map(diagnostics.map((diagnostic) => [JSON.stringify(diagnostic), diagnostic])).values()];
}
