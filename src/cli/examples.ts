/** Formats the "Examples" section of a command's help from pairs of purpose and arguments. */
export function examples(...entries: readonly (readonly [purpose: string, args: string])[]): string {
  return `\nExamples:\n${entries.map(([purpose, args]) => `  # ${purpose}\n  rendergate ${args}`).join('\n\n')}`;
}
