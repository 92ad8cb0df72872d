// Asks Jest which files the steps of the CI scripts select.
import { execFileSync } from 'node:child_process';
import { relative } from 'node:path';
import { expect, it } from '@jest/globals';
import { read } from '../docs/pages.js';
import { PROJECT_ROOT } from '../support/project.js';
import { dryRun } from './dry-run.js';

const { scripts } = JSON.parse(read('package.json'));
const JEST_STEP = /npm (?:(test) --silent|run --silent (test:integration|e2e)(?: --(?: (.+))?)?)$/;

function linesOf(program: string, args: string[]): string[] {
  const env = { PATH: process.env['PATH'] };
  return execFileSync(program, args, { cwd: PROJECT_ROOT, env, encoding: 'utf8' }).split('\n').filter(Boolean);
}

function filesOfStep(command: string): string[] {
  const [, unit, script = unit, args] = JEST_STEP.exec(command) ?? [];
  if (script === undefined) return [];
  const jest = scripts[script].replace('node scripts/setup.mjs && ', '');
  const paths = linesOf('sh', ['-c', `${jest} --listTests "$@"`, 'sh', ...(args?.split(' ') ?? [])]);
  return paths.map((path) => relative(PROJECT_ROOT, path));
}

function filesOf(script: string, ...names: string[]): string[] {
  return Object.values(dryRun(script, names).commands).flatMap(filesOfStep);
}

it('each test file runs once, in .ci/run or in .ci/long tests', () => {
  // The tests of `rendergate validate` run the YAML files.
  const patterns = ['*.test.*', '*.spec.*', ':!*.yaml', ':!*.yaml.snap'];
  const inRepository = linesOf('git', ['ls-files', '--cached', '--others', '--exclude-standard', ...patterns]);
  const inRun = filesOf('.ci/run');

  expect([...inRun, ...filesOf('.ci/long', 'tests')].sort()).toEqual(inRepository.sort());
  expect(inRun).toContain('test/e2e/upgrade.test.ts');
});
