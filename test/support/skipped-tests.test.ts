import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PROJECT_ROOT } from './project.js';
import { makeScratch } from './scratch.js';

const scratch = makeScratch('rg-skipped-');

function runJest(noSkips: string) {
  writeFileSync(join(scratch.path, 'a.test.js'), `it('runs', () => {}); it.skip('needs a program', () => {});`);
  const reporters = [join(PROJECT_ROOT, 'test/support/skipped-tests.mjs')];
  const config = JSON.stringify({ rootDir: scratch.path, reporters, transform: {} });
  const args = [join(PROJECT_ROOT, 'node_modules/jest/bin/jest.js'), '--config', config];
  const env = { ...process.env, RENDERGATE_NO_SKIPS: noSkips };
  return spawnSync(process.execPath, args, { cwd: scratch.path, env, encoding: 'utf8' });
}

it('a skipped test fails the run only with RENDERGATE_NO_SKIPS=1', () => {
  expect(runJest('1')).toMatchObject({ status: 1, stderr: expect.stringContaining('a.test.js: needs a program') });
  expect(runJest('').status).toBe(0);
});
