import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { captures, read } from '../docs/pages.js';
import { PROJECT_ROOT } from '../support/project.js';
import { dryRun } from './dry-run.js';

function namesOf(script: string): string[] {
  return captures(read(script), /^all=\((.+)\)$/gm)[0].split(' ');
}

describe('.ci/run', () => {
  const full = dryRun('.ci/run');

  it('installs and runs every step once by default', () => {
    expect(full.steps).toEqual(['build', 'install', 'latest-release', ...namesOf('.ci/run')].sort());
    expect(full).toMatchObject({ status: 0, stderr: '', lastLine: `${full.steps.length} passed, 0 failed` });
  });

  it("runs the README's commands without the HAProxy of the image, and the suites with it", () => {
    const { demo, test, integration, e2e } = full.commands;
    expect(demo + test).not.toContain('haproxy-3.4');
    for (const command of [integration, e2e]) expect(command).toContain('scripts/with-haproxy-3.4.sh ');
  });

  it('runs in the step "rate" what the step "e2e" leaves out', () => {
    const [leftOut] = captures(full.commands.e2e, /--testPathIgnorePatterns=([^|]+)/g);
    expect(full.commands.rate).toContain(`e2e -- --maxWorkers=1 ${leftOut}`);
  });

  it.each([
    [['lint'], ['build', 'lint']],
    [
      ['rate', 'access'],
      ['access', 'build', 'install', 'rate'],
    ],
  ])('runs only %j and what that needs', (names, steps) => {
    expect(dryRun('.ci/run', names)).toMatchObject({ status: 0, steps });
  });

  it('runs no test after a lint error', () => {
    const steps = ['build', 'format', 'install', 'lint', 'types'];
    expect(dryRun('.ci/run', [], 'eslint')).toMatchObject({ status: 1, steps, lastLine: '4 passed, 1 failed' });
  });

  it.each(['npm test', '--scenario access'])('goes on after "%s" fails, and fails in the end', (failing) => {
    const lastLine = `${full.steps.length - 1} passed, 1 failed`;
    expect(dryRun('.ci/run', [], failing)).toMatchObject({ status: 1, steps: full.steps, lastLine });
  });

  it('has each step in one job of the workflow', () => {
    const { names } = parse(read('.github/workflows/ci.yml')).jobs.steps.strategy.matrix;
    expect(names.join(' ').split(' ').sort()).toEqual(namesOf('.ci/run').sort());
  });
});

describe('.ci/long', () => {
  it.each(['.ci/haproxy-2.6-tests.txt', '.ci/long-tests.txt'])('has only existing tests in %s', (list) => {
    const listed = read(list).trimEnd().split('\n');
    expect(listed.filter((path) => !existsSync(join(PROJECT_ROOT, path)))).toEqual([]);
  });

  it('runs the named steps, or all', () => {
    expect(dryRun('.ci/long', ['soak'])).toMatchObject({ status: 0, steps: ['install', 'soak'] });
    expect(dryRun('.ci/long')).toMatchObject({
      status: 0,
      stderr: '',
      steps: expect.arrayContaining(['soak', 'bench']),
    });
  });

  it('has each step in one job of the workflow', () => {
    const { long, ...own } = parse(read('.github/workflows/long.yml')).jobs;
    // The audit asks a registry for advisories, so its result is not that of a test.
    const jobs = [...long.strategy.matrix.name, ...Object.keys(own)].filter((name) => name !== 'audit');
    expect(jobs.sort()).toEqual(namesOf('.ci/long').sort());
  });
});

it('ends with the 20 most expensive test files, before the summary', () => {
  const costs = Array.from({ length: 30 }, (_, at) => `${at}.5  test/${at}.test.ts`);
  const { stdout } = dryRun('.ci/run', ['test'], undefined, costs);

  expect(stdout.match(/^[\d.]+ {2}test\/.*/gm)).toEqual(costs.slice(10).reverse());
});

it.each(['.ci/run', '.ci/long'])('%s runs nothing for an unknown name', (script) => {
  expect(dryRun(script, ['lint', 'typo'])).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/^usage/),
    steps: [],
  });
});
