import { describe, expect, it } from '@jest/globals';

import { program } from '../../src/cli/program.js';

const allCommands = (root = program()) => root.commands.flatMap((command) => [command, ...command.commands]);

it('-o works wherever --output is a format', () => {
  const formats = allCommands().flatMap(({ options }) =>
    options.filter(({ flags }) => flags.includes('--output <format>')),
  );
  expect(formats.length).toBeGreaterThan(5);
  expect(formats.filter(({ short }) => short !== '-o')).toEqual([]);
});

describe('--help', () => {
  it.each(allCommands())('shows examples that parse (command %#)', (command) => {
    let help = '';
    command.configureOutput({ writeOut: (text) => void (help += text) }).outputHelp();
    const examples = help.match(/(?<=^ {2}rendergate )[^|>\n]+/gm) ?? [];
    expect(examples).not.toEqual([]);
    for (const example of examples) {
      const root = program();
      const called: string[] = [];
      for (const sub of allCommands(root)) sub.action(() => void called.push(sub.name()));
      root.parse(example.trim().split(' '), { from: 'user' });
      expect(called).toEqual([command.name()]);
    }
  });
});
