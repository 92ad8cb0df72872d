import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { captures } from '../docs/pages.js';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

// Every step runs its command through `timeout`. This one runs nothing, and fails if the command has $FAILING.
const bin = makeScratch('rg-ci-').folder('bin');
const TIMEOUT = `#!/bin/sh
printf %s "$COSTS" >"$RENDERGATE_CPU_LOG"
case "$*" in *"$FAILING"*) exit 1 ;; esac
`;
writeFileSync(join(bin, 'timeout'), TIMEOUT, { mode: 0o755 });

/** Runs a CI script without the commands of its steps. */
export function dryRun(script: string, names: string[] = [], failing = 'no command', costs: string[] = []) {
  const env = { PATH: `${bin}:${process.env['PATH']}`, FAILING: failing, COSTS: costs.join('\n') };
  const { status, stdout, stderr } = spawnSync(script, names, { cwd: PROJECT_ROOT, env, encoding: 'utf8' });
  const commands = Object.fromEntries([...stdout.matchAll(/^=== (\S+): (.+)/gm)].map((match) => match.slice(1)));
  const summary = stdout.slice(stdout.lastIndexOf('\n\n'));
  const steps = captures(summary, /^(\S+): (?:passed in|FAILED after) \d+s$/gm).sort();
  return { status, stdout, stderr, commands, steps, lastLine: stdout.trimEnd().split('\n').at(-1) };
}
