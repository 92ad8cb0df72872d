import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { captures, codeBlocks, read } from './pages.js';

/** Runs bash with these arguments in the reader's directory. */
export type Bash = (args: string[]) => Promise<{ status: number | null; output: string }>;

const ALIASES = captures(read('README.md'), /^\$ (alias .+)/gm);

export function save(directory: string, name: string, text: string): void {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/**
 * Does what the reader of a page does: saves the blocks that have a title, and runs each `$` line of the `console` blocks.
 * A command's output must contain the lines below it, where `...` stands for omitted lines.
 * Each command gets a new shell, so `definitions` has the aliases and collects the variables. Share it to continue a page.
 */
export async function followPage(
  page: string,
  directory: string,
  bash: Bash,
  definitions = [...ALIASES],
): Promise<void> {
  for (const { language, title, text } of codeBlocks(page)) {
    if (title !== undefined) save(directory, title, text);
    if (language !== 'console') continue;
    for (const step of text.split(/^\$ /m).slice(1)) {
      const [command = '', ...shown] = step.split('\n');
      // A variable keeps its value, as in the reader's shell, so the command that computes it runs only once.
      const [variable] = captures(command, /^export (\w+)=/g);
      const script = [...definitions, command, ...(variable === undefined ? [] : [`declare -p ${variable}`])];
      const { status, output } = await bash(['-O', 'expand_aliases', '-c', script.join('\n')]);
      const expected = Number(/# exits with (\d)/.exec(command)?.[1] ?? 0);
      if (status !== expected) throw new Error(`${command}\nexited with ${status}:\n${output}`);
      for (const part of shown.join('\n').split(/^\.\.\.\n/m))
        assert.ok(output.includes(part), `${command}\ndoes not print:\n${part}\nbut:\n${output}`);
      if (variable !== undefined) definitions.push(...captures(output, /^(declare -x .+)/gm));
    }
  }
}
