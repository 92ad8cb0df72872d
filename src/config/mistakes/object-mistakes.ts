import type { ConfigDiagnostic } from '../render-config.js';

/** One screen has about 24 lines, of which the frame of a message needs some. */
const MAX_LINES = 16;
const MAX_CHARACTERS = 1_400;

/**
 * Mistakes of a RenderConfig object, for a message that is read on one screen: the field, in templates with the line, what
 * is wrong, and the lines of the template. What does not fit is counted.
 */
export function objectMistakes(diagnostics: readonly ConfigDiagnostic[]): readonly string[] {
  const lines: string[] = [];
  for (const [at, diagnostic] of diagnostics.entries()) {
    const [first = '', ...excerpt] = diagnostic.message.split('\n');
    const next = [`${placeOf(diagnostic)}${first}`, ...excerpt];
    const characters = [...lines, ...next].join('\n').length;
    if (at > 0 && (lines.length + next.length > MAX_LINES || characters > MAX_CHARACTERS))
      return [...lines, `and ${diagnostics.length - at} more`];
    lines.push(...next);
  }
  return lines;
}

function placeOf({ file, field, line, column }: ConfigDiagnostic): string {
  if (field === '') return '';
  return file === '' ? `${field}: ` : `${field}, line ${line}, column ${column}: `;
}
