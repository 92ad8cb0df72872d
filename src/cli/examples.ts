import { basename } from 'node:path';

export const isPlugin = basename(process.argv[1] ?? '') === 'kubectl-rendergate';

/** Formats the "Examples" section of a command's help from pairs of purpose and arguments. */
export function examples(...entries: readonly (readonly [purpose: string, args: string])[]): string {
  const name = isPlugin ? 'kubectl rendergate' : 'rendergate';
  return `\nExamples:\n${entries.map(([purpose, args]) => `  # ${purpose}\n  ${name} ${args}`).join('\n\n')}`;
}
