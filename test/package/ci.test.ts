import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { captures, read } from '../docs/pages.js';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';

// Every step runs its command through `timeout`. This one runs nothing, and fails if the command has $FAILING.
const bin = makeScratch('rg-ci-').folder('bin');
writeFileSync(join(bin, 'timeout'), '#!/bin/sh\ncase "$*" in *"$FAILING"*) exit 1 ;; esac\n', { mode: 0o755 });

function run(script: string, names: string[] = [], failing = 'no command') {
  const env = { PATH: `${bin}:${process.env['PATH']}`, FAILING: failing };
  const { status, stdout, stderr } = spawnSync(script, names, { cwd: PROJECT_ROOT, env, encoding: 'utf8' });
  const commands = Object.fromEntries([...stdout.matchAll(/^=== (\S+): (.+)/gm)].map((match) => match.slice(1)));
  const summary = stdout.slice(stdout.lastIndexOf('\n\n'));
  const steps = captures(summary, /^(\S+): (?:passed in|FAILED after) \d+s$/gm).sort();
  return { status, stderr, commands, steps, lastLine: stdout.trimEnd().split('\n').at(-1) };
}

function namesOf(script: string): string[] {
  return captures(read(script), /^all=\((.+)\)$/gm)[0].split(' ');
}

describe('.ci/run', () => {
  const full = run('.ci/run');

  it('installs and runs every step once by default', () => {
    expect(full.steps).toEqual(['build', 'install', 'fuzz-shipped', 'releases', ...namesOf('.ci/run')].sort());
    expect(full).toMatchObject({ status: 0, stderr: '', lastLine: `${full.steps.length} passed, 0 failed` });
  });

  it("runs the README's commands on the machine's Node.js, and the suites on the versions of the image", () => {
    const { demo, test, integration, e2e } = full.commands;
    expect(demo + test).not.toContain('node-24');
    for (const command of [integration, e2e]) expect(command).toMatch(/node-24.* scripts\/with-haproxy-3.4.sh /);
  });

  it('runs in the step "rate" what the step "e2e" leaves out', () => {
    const [leftOut] = captures(full.commands.e2e, /--testPathIgnorePatterns=(\S+)$/g);
    expect(full.commands.rate).toContain(`e2e -- --maxWorkers=1 ${leftOut}`);
  });

  it.each([
    [['lint'], ['build', 'lint']],
    [
      ['rate', 'package'],
      ['build', 'install', 'package', 'rate'],
    ],
  ])('runs only %j and what that needs', (names, steps) => {
    expect(run('.ci/run', names)).toMatchObject({ status: 0, steps });
  });

  it('runs no test after a lint error', () => {
    const steps = ['build', 'format', 'install', 'lint', 'types'];
    expect(run('.ci/run', [], 'eslint')).toMatchObject({ status: 1, steps, lastLine: '4 passed, 1 failed' });
  });

  it.each(['npm test', 'conformance:gateway'])('goes on after "%s" fails, and fails in the end', (failing) => {
    const lastLine = `${full.steps.length - 1} passed, 1 failed`;
    expect(run('.ci/run', [], failing)).toMatchObject({ status: 1, steps: full.steps, lastLine });
  });

  it('has each step in one job of the workflow', () => {
    const { names } = parse(read('.github/workflows/ci.yml')).jobs.steps.strategy.matrix;
    expect(names.join(' ').split(' ').sort()).toEqual(namesOf('.ci/run').sort());
  });
});

describe('.ci/long', () => {
  it('lists only existing tests for HAProxy 2.6', () => {
    const listed = read('.ci/haproxy-2.6-tests.txt').trimEnd().split('\n');
    expect(listed.filter((path) => !existsSync(join(PROJECT_ROOT, path)))).toEqual([]);
  });

  it('runs the named steps, or all', () => {
    expect(run('.ci/long', ['soak'])).toMatchObject({ status: 0, steps: ['install', 'soak'] });
    expect(run('.ci/long')).toMatchObject({ status: 0, stderr: '', steps: expect.arrayContaining(['soak', 'bench']) });
  });

  it('has each step in one job of the workflow', () => {
    const { long, ...own } = parse(read('.github/workflows/long.yml')).jobs;
    expect([...long.strategy.matrix.name, ...Object.keys(own)].sort()).toEqual(namesOf('.ci/long').sort());
  });
});

it.each(['.ci/run', '.ci/long'])('%s runs nothing for an unknown name', (script) => {
  expect(run(script, ['lint', 'typo'])).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/^usage/),
    steps: [],
  });
});
